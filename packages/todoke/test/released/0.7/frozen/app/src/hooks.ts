// Webhooks whose providers send a token.
import type { LambdaFunctionURLEvent, LambdaFunctionURLResult } from "aws-lambda";
import { type TokenProvider, type TokenWebhookOptions, webhook } from "todoke/send";

const token = "a-token-only-for-tests";
const provider: TokenProvider = { tokenHeader: "X-Depot-Token", read: (data) => [{ id: data.id, type: data.type, data }] };
const depot: TokenWebhookOptions = { provider, token: ["an-older-token-for-tests", token] };

const routes: Record<string, (request: Request) => Promise<Response>> = {
  payjp: webhook("payjp", { token }),
  gitlab: webhook("gitlab", { token }),
  depot: webhook("depot", depot),
};

export async function handler(event: LambdaFunctionURLEvent): Promise<LambdaFunctionURLResult> {
  const body = Buffer.from(event.body ?? "", event.isBase64Encoded ? "base64" : "utf8");
  const request = new Request("http://localhost/", { method: "POST", headers: event.headers as Record<string, string>, body });
  const response = await routes[event.rawPath.slice(1)]?.(request);
  return { statusCode: response?.status ?? 404 };
}
