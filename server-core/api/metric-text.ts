// server-core/api/metric-text.ts: metrics in Prometheus' text form.
import type {Histogram} from '../../base/histogram.ts';

/** One series, or all series of one histogram. */
export type Metric = {readonly name: string; readonly help: string; readonly labels?: string} & (
  | {readonly type: 'gauge' | 'counter'; readonly value: number}
  /** `bucketCount`: the release has only this many of the limits. */
  | {readonly type: 'histogram'; readonly value: Histogram; readonly bucketCount?: number}
);

export const gauge = (name: string, help: string, value: number, labels = ''): Metric => ({
  name,
  type: 'gauge',
  help,
  value,
  labels,
});
export const counter = (name: string, help: string, value: number, labels = ''): Metric => ({
  name,
  type: 'counter',
  help,
  value,
  labels,
});

const compare = (a = '', b = ''): number => (a === b ? 0 : a < b ? -1 : 1);

/** By name, then by labels. */
export function pageOf(metrics: readonly Metric[]): string {
  const sorted = [...metrics].sort((a, b) => compare(a.name, b.name) || compare(a.labels, b.labels));
  return sorted
    .map((metric, i) => {
      const {name, type, help} = metric;
      return (sorted[i - 1]?.name === name ? '' : `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`) + linesOf(metric);
    })
    .join('');
}

const line = (name: string, labels: string, value: number): string =>
  `${name}${labels === '' ? '' : `{${labels}}`} ${numberText(value)}\n`;

function linesOf(metric: Metric): string {
  const {name, labels = ''} = metric;
  if (metric.type !== 'histogram') return line(name, labels, metric.value);
  const {limitsUs, counts, sumUs} = metric.value;
  const bucket = (limit: string, count: number): string =>
    line(`${name}_bucket`, `${labels}${labels === '' ? '' : ','}le="${limit}"`, count);
  const upTo = (end: number): number => counts.slice(0, end).reduce((sum, count) => sum + count, 0);
  const total = upTo(counts.length);
  return [
    ...limitsUs.slice(0, metric.bucketCount).map((us, i) => bucket(numberText(us / 1e6), upTo(i + 1))),
    bucket('+Inf', total),
    line(`${name}_sum`, labels, sumUs / 1e6),
    line(`${name}_count`, labels, total),
  ].join('');
}

/** As Go's strconv prints a float64 in its shortest form: with an exponent from a million on, and below 0.0001. */
export function numberText(value: number): string {
  const size = Math.abs(value);
  if (size === 0 || (size >= 0.0001 && size < 1_000_000)) return String(value);
  return value.toExponential().replace(/e([+-])(\d)$/, (_, sign, digit) => `e${sign}0${digit}`);
}
