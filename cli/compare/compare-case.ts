// cli/compare/compare-case.ts: `etcdsim run my.case.ts --real-time RELEASE=PATH --compare`: a case on real and on simulated members, call by call.

import type {CallDifference, CaseComparison} from '../../commands/fidelity/compare/compare-case.ts';
import {compareCase, endOf} from '../../commands/fidelity/compare/compare-case.ts';
import {show} from '../../commands/fidelity/compare/difference.ts';
import {conclude} from '../../history/conclusion.ts';
import {onRealMembers} from '../../history/engine.ts';
import type {Case} from '../../library/api/case.ts';
import {releaseOn} from '../../library/file/run-file.ts';
import {EXIT_ERROR, tellExitCode} from '../exit-code.ts';

export interface CompareCaseOptions {
  readonly release: string | undefined;
  readonly seed: number;
  readonly json: boolean;
}

/** Compares, prints, and returns the exit code: 1 if a response differs. */
export async function compareCases(
  cases: readonly Case[],
  etcd: Readonly<Record<string, string>>,
  {release, seed, json}: CompareCaseOptions,
): Promise<number> {
  const comparisons: CaseComparison[] = [];
  for (const one of cases) {
    const comparison = await compareCase(one, etcd, {seed, release: release ?? releaseOn(one, onRealMembers(etcd))});
    comparisons.push(comparison);
    if (!json) for (const line of comparisonLines(comparison)) console.log(line);
  }
  if (json) console.log(JSON.stringify(comparisons.map(jsonOf)));
  if (comparisons.some(({real, simulated}) => [real, simulated].some(({verdict}) => verdict === 'error')))
    return EXIT_ERROR;
  const isEqual = comparisons.every(({differences}) => differences.length === 0);
  const count = Math.min(...comparisons.map(({exactCount, toldCount}) => exactCount + toldCount));
  const ofCalls = {count, lack: 'a case has made no call that can be compared', advice: 'let it send a request'};
  return tellExitCode(conclude(isEqual ? 'ok' : 'violation', ofCalls));
}

/** The report of one case as text. */
function comparisonLines(comparison: CaseComparison): string[] {
  const {title, real, exactCount, toldCount, differences} = comparison;
  const releases = [...new Set(Object.values(real.releases))].join(', ');
  const racing = toldCount === 0 ? '' : `; of ${toldCount} racing writes, only the outcome`;
  return [
    `${title}: etcd ${releases} against the simulation`,
    ...differences.flatMap(differenceLines),
    ...(['real', 'simulated'] as const).map((world) => `${world}: the case ${endOf(comparison[world])}`),
    `${differences.length === 0 ? 'equal' : `different: ${differences.length}`}: ${exactCount} calls compared${racing}`,
  ];
}

const differenceLines = ({number, call, field, real, simulated}: CallDifference): string[] => [
  number === 0 ? `  ${call}` : `  call ${number}: ${call}`,
  `    ${field}`,
  `      real:      ${show(real)}`,
  `      simulated: ${show(simulated)}`,
];

const jsonOf = ({title, real, simulated, ...comparison}: CaseComparison): object => ({
  title,
  real: endOf(real),
  simulated: endOf(simulated),
  ...comparison,
});
