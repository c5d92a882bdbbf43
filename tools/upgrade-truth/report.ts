// tools/upgrade-truth/report.ts: the line of each real cluster, and the counts of all.
import {tableLines} from '../../cli/output/table.ts';
import {causeOf, DISAGREEMENTS, type PlanResult} from './judge.ts';
import {byAge, presentRelease} from './past.ts';
import type {Measured, Result} from './trial.ts';

export function resultLine(result: Result): string {
  const {form, tls, by, route} = result.past;
  const cluster = [[presentRelease(result.past), ...route].join(' -> '), form, tls && 'TLS', by].filter(Boolean);
  const start = `${result.judgement}; ${cluster.join(', ')}`;
  if (!('truth' in result)) return `${start}; ${result.why}`;
  const {truth, withBinaries} = result;
  const real = [truth.plain === 'passes' ? 'passes' : causeOf(truth.plain), ...truth.alarms];
  return [
    start,
    `answer: ${saidIn(result)}`,
    `real: ${real.join(', ')}`,
    ...(['plan', 'rollback', 'restore'] as const).map((name) => `${name}: ${textOf(result[name])}`),
    ...(withBinaries === undefined ? [] : [`with --binary: ${withBinaries.judgement}, ${saidIn(withBinaries)}`]),
  ].join('; ');
}

const textOf = (result: PlanResult): string => (typeof result === 'object' ? result.message : result);

function saidIn({answer, judgement}: Pick<Measured, 'answer' | 'judgement'>): string {
  const {safety, error, states, problems} = answer;
  return [safety ?? error, ...states.map(({kind}) => kind), ...(judgement === 'right' ? [] : problems)].join(', ');
}

export function countLines(results: readonly Result[]): string[] {
  const measured = results.filter((one) => 'truth' in one);
  const causes = measured.flatMap(({truth: {plain}}) => (plain === 'passes' ? [] : [causeOf(plain)]));
  const count = (has: (one: Measured) => boolean): number => measured.filter(has).length;
  const passed = (name: 'plan' | 'rollback' | 'restore'): string =>
    `${count((one) => one[name] === 'passes')} of ${count((one) => one[name] === 'passes' || typeof one[name] === 'object')}`;
  const withBinaries = measured.flatMap((one) => one.withBinaries?.judgement ?? []);
  const rows = [
    ...['right', ...DISAGREEMENTS, 'the past fails', 'the tool fails'].map((name) => [
      name,
      results.filter(({judgement}) => judgement === name).length,
    ]),
    ['really pass', measured.length - causes.length],
    ['really fail', causes.length],
    ...[...new Set(causes)].sort().map((cause) => [`  ${cause}`, causes.filter((one) => one === cause).length]),
    ['have an alarm', count(({truth}) => truth.alarms.length > 0)],
    ['plans that pass', passed('plan')],
    ['  with a workaround', count(({plan, truth}) => plan === 'passes' && truth.plain !== 'passes')],
    ['plans with a release that is not here', count(({plan}) => plan === 'missing-release')],
    ['no plan', count(({plan, truth}) => plan === 'none' && truth.alarms.length === 0)],
    ['rollbacks that pass', passed('rollback')],
    ['restores that pass', passed('restore')],
    ['with TLS', count(({past}) => past.tls !== undefined)],
    ['downgrades', count(({past}) => byAge(past.route[0] ?? '', presentRelease(past)) < 0)],
    ['to new machines', count(({past}) => past.by !== undefined)],
    ...[...new Set(withBinaries)]
      .sort()
      .map((name) => [`with --binary: ${name}`, withBinaries.filter((one) => one === name).length]),
  ];
  return tableLines(
    ['real clusters', `${results.length}`],
    rows.map((row) => row.map(String)),
  );
}
