// The properties that each component of SST 4.17 has in `Resource`.

const DATABASE = ["host", "port", "username", "password", "database"];
const WITH_URL = [
  ...["Alb", "ApiGatewayV1", "ApiGatewayV2", "AppSync", "Auth", "Queue", "Router", "StaticSite"],
  ...["Analog", "Astro", "Nextjs", "Nuxt", "React", "Remix", "SolidStart", "SvelteKit"],
  "TanStackStart",
];

/** By the name in `sst.aws`. `port` is a number, and all others are texts. */
const AWS: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(WITH_URL.map((kind) => [kind, ["url"]])),
  ApiGatewayWebSocket: ["url", "managementEndpoint"],
  Aurora: [...DATABASE, "clusterArn", "secretArn", "reader"],
  Bucket: ["name"],
  Bus: ["name", "arn"],
  CognitoIdentityPool: ["id"],
  CognitoUserPool: ["id"],
  Dsql: ["region", "endpoint"],
  Dynamo: ["name"],
  Email: ["sender", "configSet"],
  Function: ["name", "url"],
  KinesisStream: ["name"],
  Mysql: DATABASE,
  OpenSearch: ["username", "password", "url"],
  Postgres: DATABASE,
  Realtime: ["endpoint", "authorizer"],
  Redis: ["host", "port", "username", "password"],
  Service: ["url", "service"],
  SnsTopic: ["arn"],
  StepFunctions: ["arn"],
  Workflow: ["name", "qualifier"],
};

const byType = new Map<string, readonly string[]>([
  ...Object.entries(AWS).map(([kind, names]) => [`sst.aws.${kind}`, names] as const),
  ["sst.sst.Secret", ["value"]],
  [
    "todoke.index.Todoke",
    [
      ...["queue", "deadLetterQueue", "undelivered", "topic", "inbox", "ops"],
      ...["deadLetters", "consumer", "sweeper", "api", "url"],
    ],
  ],
]);

/** @returns the names of the properties, or undefined for a component that is not listed here */
export const findLinkProperties = (type: string): readonly string[] | undefined => byType.get(type);
