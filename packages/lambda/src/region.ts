// A linked resource can be in another region than the function. AWS looks for a queue or a topic only
// in the region that the request was sent to.

/** @returns undefined for a URL that is not AWS's, such as that of the local system */
export const parseQueueRegion = (url: string): string | undefined =>
  /^https:\/\/sqs\.([\w-]+)\.amazonaws\./.exec(url)?.[1];

/**
 * @returns the ARN's region, as a part of a client's configuration. It is empty if the text is no
 * ARN.
 */
export function toRegionConfig(arn: string): { region?: string } {
  const region = arn.split(":")[3];
  return region ? { region } : {};
}
