packages:
  - packages/*

# The versions that the workspace packages use. They refer to them with "catalog:".
catalog:
  "@aws-lambda-powertools/batch": 2.35.0
  "@aws-lambda-powertools/idempotency": 2.35.0
  "@aws-sdk/client-cloudwatch": 3.1183.0
  "@aws-sdk/client-cloudwatch-logs": 3.1189.0
  "@aws-sdk/client-dynamodb": 3.1196.0
  "@aws-sdk/client-lambda": 3.1198.0
  "@aws-sdk/client-s3": 3.1200.0
  "@aws-sdk/client-sns": 3.1183.0
  "@aws-sdk/client-sqs": 3.1196.0
  "@aws-sdk/client-sts": 3.1200.0
  "@aws-sdk/lib-dynamodb": 3.1186.0
  "@aws-sdk/util-dynamodb": 3.996.11
  "@biomejs/biome": 2.6.12
  "@cloud-copilot/iam-simulate": 0.1.173
  "@dynoxide/linux-x64": 1.2.1
  "@electric-sql/pglite": 0.6.4
  "@exodus/bytes": 1.16.0
  "@hono/node-server": 2.2.0
  "@hono/zod-openapi": 1.8.1
  "@line/bot-sdk": 11.3.0
  "@octokit/webhooks-methods": 6.0.0
  "@opentelemetry/api": 1.10.0
  "@opentelemetry/core": 3.2.0
  "@shopify/shopify-api": 15.0.0
  "@slack/bolt": 5.2.0
  "@solidjs/router": 2.0.1
  "@solidjs/vite-plugin": 3.0.1
  "@solidjs/web": 2.0.5
  "@standard-schema/spec": 1.1.0
  "@streamparser/json": 0.0.26
  "@types/aws-lambda": 8.10.166
  "@types/node": 26.6.13
  "@types/pg": 8.23.1
  axe-core: 4.14.2
  canonicalize: 5.1.0
  cross-spawn: 8.0.0
  csv-parse: 7.0.3
  diff: 10.0.1
  drizzle-orm: 0.45.4
  drizzle-orm1: npm:drizzle-orm@1.0.0-rc.6
  electrodb: 3.9.3
  esbuild: 0.28.2
  express: 5.3.0
  fast-check: 5.0.1
  fauxqs: 2.8.0
  hono: 4.13.28
  hono5: npm:hono@5.0.9
  jose: 6.3.3
  kysely: 0.29.10
  leven: 4.1.0
  p-map: 7.1.2
  pg: 8.23.1
  playwright-core: 1.66.1
  postgres: 4.4.0
  postgres3: npm:postgres@3.4.13
  resend: 6.45.0
  solid-js: 2.0.6
  sst: 4.17.2
  standardwebhooks: 1.4.2
  stripe: 23.4.0
  tsdown: 0.23.13
  typescript: 7.1.2
  undici: 8.14.1
  uuid: 14.0.3
  vite: 8.4.6
  vitest: 5.1.2
  zod: 4.7.3

# The Postgres clients are optional peers of the package. The repository does not need them all.
autoInstallPeers: false

# The cycles come only from tests, which may import any package. The linter checks the sources.
ignoreWorkspaceCycles: true

allowBuilds:
  esbuild: true

# The root manifest is the package that apps install from a git URL. npm reads it, and npm knows
# neither "catalog:" nor "workspace:". So the tools are listed in packages/tools and linked here.
publicHoistPattern:
  - "@biomejs/biome"
  - "@todoke/*"
  - "@types/node"
  - todoke
  - typescript
  - vite
  - vitest

minimumReleaseAgeExclude:
  - zod@4.7.3
