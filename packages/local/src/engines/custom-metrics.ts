import { parseJson } from "@todoke/core/base/json";
import { asObject } from "@todoke/core/base/object";
import type { Clock } from "@todoke/core/base/time";

type Dimensions = Readonly<Record<string, unknown>>;

interface Series {
  readonly namespace: unknown;
  readonly name: unknown;
  readonly dimensions: Dimensions;
  /** By epoch seconds. */
  readonly sums: Map<number, number>;
}

const asArray = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/**
 * Sums up lines in CloudWatch's embedded metric format, in memory. It sums by second, where AWS sums
 * by minute: on a laptop, a refused webhook request and its fix are often in the same minute.
 *
 * @param now the local system's clock, which can be moved. A line gets this time and not its own,
 * because a server that `todoke exec` runs does not have that clock.
 */
export function createCustomMetrics(now: Clock) {
  const seriesByKey = new Map<string, Series>();
  function addLine(line: Dimensions, second: number): void {
    for (const metric of asArray(asObject(line._aws).CloudWatchMetrics).map(asObject)) {
      const names = asArray(asArray(metric.Dimensions)[0]).map(String);
      const dimensions = Object.fromEntries(names.map((name) => [name, line[name]]));
      for (const { Name: name } of asArray(metric.Metrics).map(asObject)) {
        const identity = { namespace: metric.Namespace, name, dimensions };
        const key = JSON.stringify(identity);
        const series: Series = seriesByKey.get(key) ?? { ...identity, sums: new Map() };
        series.sums.set(second, (series.sums.get(second) ?? 0) + Number(line[String(name)]));
        seriesByKey.set(key, series);
      }
    }
  }
  return {
    add(lines: string): void {
      const second = Math.floor(now() / 1_000);
      for (const line of lines.split("\n")) addLine(asObject(parseJson(line)), second);
    },
    /** @returns each series of a metric with its points. Times are epoch seconds. */
    read: (namespace: unknown, name: unknown, from: number, to: number) =>
      [...seriesByKey.values()]
        .filter((series) => series.namespace === namespace && series.name === name)
        .map(({ dimensions, sums }) => ({
          dimensions,
          points: [...sums].filter(([at]) => from <= at && at < to),
        })),
    forget: (): void => seriesByKey.clear(),
  };
}
