// tools/upgrade-truth/report.ts: the line of each real cluster, and the counts of all.
import {tableLines} from '../../cli/table.ts';
import {causeOf, DISAGREEMENTS, OUTDATED_LIST} from './judge.ts';
import {presentRelease} from './past.ts';
import type {Measured, Result} from './trial.ts';

export function resultLine(result: Result): string {
  const start = `${result.judgement}; ${[presentRelease(result.past), ...result.past.route].join(' -> ')}`;
  if (!('truth' in result)) return `${start}; ${result.why}`;
  const {answer, truth, plan, judgement} = result;
  const said = [answer.safety ?? answer.error, ...answer.states.map(({kind}) => kind)];
  if (judgement !== 'right') said.push(...answer.problems);
  const real = [truth.plain === 'passes' ? 'passes' : causeOf(truth.plain), ...truth.alarms];
  return `${start}; answer: ${said.join(', ')}; real: ${real.join(', ')}; plan: ${typeof plan === 'object' ? plan.message : plan}`;
}

export function countLines(results: readonly Result[]): string[] {
  const measured = results.filter((one) => 'truth' in one);
  const causes = measured.flatMap(({truth: {plain}}) => (plain === 'passes' ? [] : [causeOf(plain)]));
  const count = (has: (one: Measured) => boolean): number => measured.filter(has).length;
  const rows = [
    ...['right', OUTDATED_LIST, ...DISAGREEMENTS, 'the past fails', 'the tool fails'].map((name) => [
      name,
      results.filter(({judgement}) => judgement === name).length,
    ]),
    ['really pass', measured.length - causes.length],
    ['really fail', causes.length],
    ...[...new Set(causes)].sort().map((cause) => [`  ${cause}`, causes.filter((one) => one === cause).length]),
    ['have an alarm', count(({truth}) => truth.alarms.length > 0)],
    ['plans that pass', count(({plan}) => plan === 'passes')],
    ['  with a workaround', count(({plan, truth}) => plan === 'passes' && truth.plain !== 'passes')],
    ['plans with a release that is not here', count(({plan}) => plan === 'missing-release')],
    ['no plan', count(({plan, truth}) => plan === 'none' && truth.alarms.length === 0)],
  ];
  return tableLines(
    ['real clusters', `${results.length}`],
    rows.map((row) => row.map(String)),
  );
}
