// cluster/probes/experiments/metrics.ts: reads the text of /metrics, in Prometheus's exposition format.
import {withoutDrawn} from './log-lines.ts';

export const METRICS_PATH = '/metrics';

export interface Metrics {
  /** The type and the description of each, by name. */
  readonly families: ReadonlyMap<string, string>;
  /** By name and labels, without those that are 0. */
  readonly counters: ReadonlyMap<string, number>;
  readonly gauges: ReadonlyMap<string, number>;
}

/** Those of Go and of the process depend on the collector, and sums and buckets on time. */
const UNSTEADY = /^(?:go_(?!goroutines)|process_|os_|promhttp_)|_bucket$|_seconds(?:_sum)?$|_sum$|_last$/;

export function metricsIn(text: string): Metrics {
  const families = new Map<string, string>();
  const [counters, gauges] = [new Map<string, number>(), new Map<string, number>()];
  let values = counters;
  for (const line of text.split('\n')) {
    if (line.startsWith('#')) {
      const [, kind, name = '', ...words] = line.split(' ');
      if (!name.startsWith('go_')) families.set(name, [...words, families.get(name) ?? []].flat().join(' '));
      if (kind === 'TYPE') values = words[0] === 'gauge' ? gauges : counters;
    } else if (line !== '' && !line.endsWith(' 0') && !UNSTEADY.test(line.slice(0, line.search(/[{ ]/)))) {
      const space = line.lastIndexOf(' ');
      const series = withoutDrawn(line.slice(0, space));
      values.set(series, (values.get(series) ?? 0) + Number(line.slice(space + 1)));
    }
  }
  return {families, counters, gauges};
}

/** The series that have changed, with the amount. */
export function changesBetween(before: ReadonlyMap<string, number>, after: typeof before): [string, number][] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((series): [string, number] => [series, (after.get(series) ?? 0) - (before.get(series) ?? 0)])
    .filter(([, amount]) => amount !== 0);
}
