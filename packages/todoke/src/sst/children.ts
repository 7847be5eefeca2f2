// Changes the resources that SST creates inside the component's functions. SST has no transform for them.
import { noteAliases } from "./identity.ts";

/**
 * For the component's `transformations`, which its children inherit. Do not give it to one of SST's
 * components: there it would replace the transformations that choose the resources' names.
 */
export function createChildTransformation(): $util.ResourceTransformation {
  /** By function. SST declares a URL before its permissions. */
  const urls = new Map<$util.Resource | undefined, $util.Resource>();

  return ({ resource, type, props, opts }) => {
    if (type === "sst:aws:Queue" || type === "sst:aws:Dynamo") noteAliases(resource, opts);
    if (type === "aws:lambda/functionUrl:FunctionUrl") urls.set(opts.parent, resource);
    const url = urls.get(opts.parent);
    // Creating a URL also changes the function's policy, and Lambda answers 409 to two changes at once.
    // https://github.com/anomalyco/sst/issues/6923
    if (type === "aws:lambda/permission:Permission" && url) {
      return { props, opts: $util.mergeOptions(opts, { dependsOn: url }) };
    }
    // New code replaces a function's archive and source map. If they inherited `protect`, every
    // change of the code would fail.
    if (type === "aws:s3/bucketObjectv2:BucketObjectv2") {
      return { props, opts: { ...opts, protect: false } };
    }
    return undefined;
  };
}
