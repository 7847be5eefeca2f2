import { warn } from "./checks.ts";
import { readDeployed } from "./state.ts";

/**
 * AWS changes this list, so a region in it causes only a warning.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/urls-configuration.html
 */
const REGIONS_WITHOUT_URLS = [
  ...["ap-east-2", "ap-south-2", "ap-southeast-4", "ap-southeast-5", "ap-southeast-6"],
  ...["ap-southeast-7", "ca-west-1", "eu-central-2", "eu-south-2", "il-central-1", "me-central-1"],
];

/**
 * Warns at a deploy that the dashboard's function URL may fail in this region. Pulumi does not tell
 * the program why a resource has failed, so the cause is named beforehand.
 */
export function warnOfRegionWithoutUrls(name: string, component: $util.Resource): void {
  aws.getRegionOutput({}, { parent: component }).region.apply((region) => {
    if (!REGIONS_WITHOUT_URLS.includes(region)) return;
    if (readDeployed()?.some((resource) => resource.name === `${name}ApiUrl`)) return;
    warn(
      `${name}: the dashboard needs a function URL, and Lambda may have none in ${region}. If the deploy fails at ${name}ApiUrl, set dashboard: false, or use another region.`,
    );
  });
}
