import { Resource } from "sst";

/**
 * Names this function's stage. It must never change, because it is part of each `idempotencyUuid`.
 * A function that SST has not deployed has no stage. Its account, region and inbox stand for one.
 */
export function findStage(functionArn: string | undefined, inbox: string): string {
  if ("App" in Resource) return `${Resource.App.name}/${Resource.App.stage}`;
  const [, , , region, account] = functionArn?.split(":") ?? [];
  return [account, region, inbox].join("/");
}
