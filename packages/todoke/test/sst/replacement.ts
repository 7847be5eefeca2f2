// What Pulumi does with a resource that the previous deploy has made.
import { isDeepStrictEqual } from "node:util";
import type { Resource } from "@todoke/testing/iam/resource";

/**
 * The inputs that have `ForceNew` in the Terraform provider, on which Pulumi's is built. Those for
 * Kafka and MQ are left out. Other types count as updated in place.
 *
 * @see https://github.com/hashicorp/terraform-provider-aws/tree/main/internal/service
 */
const REPLACING_INPUTS: Readonly<Record<string, readonly string[]>> = {
  "aws:dynamodb/table:Table": [
    ...["name", "hashKey", "rangeKey", "localSecondaryIndexes"],
    ...["restoreDateTime", "restoreSourceName", "restoreToLatestTime"],
  ],
  "aws:sqs/queue:Queue": ["name", "namePrefix", "fifoQueue"],
  "aws:sns/topic:Topic": ["name", "namePrefix", "fifoTopic"],
  "aws:sns/topicSubscription:TopicSubscription": ["topic", "protocol", "endpoint"],
  "aws:lambda/eventSourceMapping:EventSourceMapping": [
    ...["eventSourceArn", "startingPosition", "startingPositionTimestamp"],
  ],
  "aws:lambda/function:Function": ["name", "packageType"],
  "aws:lambda/functionUrl:FunctionUrl": ["functionName", "qualifier"],
  "aws:lambda/permission:Permission": ["function", "action", "principal", "sourceArn"],
  "aws:lambda/functionEventInvokeConfig:FunctionEventInvokeConfig": ["functionName", "qualifier"],
  "aws:iam/role:Role": ["name"],
  "aws:sqs/queuePolicy:QueuePolicy": ["queueUrl"],
  "aws:dynamodb/resourcePolicy:ResourcePolicy": ["resourceArn"],
  "aws:dynamodb/tableItem:TableItem": ["tableName", "hashKey", "rangeKey"],
  "aws:cloudwatch/logGroup:LogGroup": ["name"],
  "aws:cloudwatch/metricAlarm:MetricAlarm": ["name"],
  "aws:cloudwatch/dashboard:Dashboard": ["dashboardName"],
  "aws:scheduler/schedule:Schedule": ["name"],
  "aws:s3/bucketObjectv2:BucketObjectv2": ["bucket", "key"],
};

/** A function's archive or source map. Its key has a hash, so each change of the code replaces it. */
export const isCode = ({ type }: Resource): boolean =>
  type === "aws:s3/bucketObjectv2:BucketObjectv2";

/**
 * SST gives each name a new random suffix in every deploy, and has Pulumi ignore that change. A
 * replacement gets the new name.
 *
 * @param region that of its provider. Another one replaces the resource
 * @param replaceOnChanges the option of that name
 * @returns the inputs after an update in place, or undefined if the resource must be replaced
 * @see https://github.com/pulumi/pulumi/blob/master/pkg/resource/deploy/step_generator.go
 */
export function updatedInputs(
  old: Resource,
  wanted: Resource["inputs"],
  region: string,
  ignoreChanges: readonly string[],
  replaceOnChanges: readonly string[] = [],
): Resource["inputs"] | undefined {
  const kept = ignoreChanges.map((name) => [name, old.inputs[name]]);
  const inputs = { ...wanted, ...Object.fromEntries(kept) };
  const isSame = (name: string) => isDeepStrictEqual(inputs[name], old.inputs[name]);
  const isMoved = (old.outputs.region ?? region) !== region;
  const forced = replaceOnChanges.includes("*") ? Object.keys(inputs) : replaceOnChanges;
  const replacing = [...(REPLACING_INPUTS[old.type] ?? []), ...forced];
  return !isMoved && replacing.every(isSame) ? inputs : undefined;
}

/** The resources of the previous deploy that this one has removed or replaced. */
export const removedFrom = (before: readonly Resource[], now: readonly Resource[]): Resource[] =>
  before.filter(
    (old) =>
      old.id !== undefined &&
      !old.external &&
      !now.some(({ urn, created }) => urn === old.urn && created === old.created),
  );

/**
 * The options of the previous deploy count. Pulumi can unprotect and replace in one deploy, but not
 * a resource that depends on another replaced one. This file allows it only for code.
 *
 * @returns why the removal fails, or undefined
 */
export function refusalToRemove(old: Resource, replacement?: Resource): string | undefined {
  const { name, protect, retain, inputs } = old;
  const isUnprotected = isCode(old) && replacement?.protect === false;
  if (protect && !isUnprotected)
    return `${name} cannot be deleted or replaced, because it is protected`;
  if (retain || !inputs.deletionProtectionEnabled) return undefined;
  return `${name} cannot be deleted, because it has deletion protection`;
}
