// The function URL of the app that `npm run prove` deploys. It passes each request to Todoke's
// `webhook`.
import type { APIGatewayProxyEventV2, APIGatewayProxyResultV2 } from "aws-lambda";
import { Resource } from "sst";
import { webhook } from "todoke/send";
import { WEBHOOK } from "./payload.ts";

const secret: string = Reflect.get(Resource, "WebhookSecret").value;
const receive = webhook(WEBHOOK, { provider: "standard", secret });

export async function handler(event: APIGatewayProxyEventV2): Promise<APIGatewayProxyResultV2> {
  const headers = new Headers();
  for (const [name, value = ""] of Object.entries(event.headers)) headers.set(name, value);
  const body = Buffer.from(event.body ?? "", event.isBase64Encoded ? "base64" : "utf8");
  const request = new Request("https://localhost/", { method: "POST", headers, body });
  const response = await receive(request);
  return { statusCode: response.status, body: await response.text() };
}
