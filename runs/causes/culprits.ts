// runs/causes/culprits.ts: whether a cause is one of the members, of etcd's client or of a proxy. The time for replays and
// explanations is given out in that order, and pages have it too.

import {isIndependent, isSeenThrough} from '../../history/findings/independent.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {RANK_OF_PROXIES, rankOfProgram} from '../../history/through.ts';
import type {Group, KeptRun} from './found.ts';
import {nameOfFinding} from './names.ts';

type Named = Pick<KeptRun, 'finding' | 'findingName' | 'scenario'>;

/** The name that its finding has in a run without an intermediary. */
export const nameWithoutIntermediary = ({finding, findingName, scenario}: Named): string =>
  isSeenThrough(finding) ? nameOfFinding({...finding, program: undefined}, scenario) : findingName;

/** The run as it counts under the cause with this name. Its finding stays, because that selects it in the record. */
export const namedFor = (name: string, run: KeptRun): KeptRun =>
  name === nameWithoutIntermediary(run) ? {...run, findingName: name} : run;

/** Its finding, without the intermediary if the same rule has failed without that. */
export const blamedFinding = (run: Named): Identity =>
  isSeenThrough(run.finding) && run.findingName === nameWithoutIntermediary(run)
    ? {...run.finding, program: undefined}
    : run.finding;

export const rankOfCause = ({counts}: Group): number =>
  Math.min(RANK_OF_PROXIES, ...counts.map(({like}) => rankOfProgram(blamedFinding(like).program)));

/**
 * What --stop-after counts. The causes of one client or proxy count as one, and so do the members' findings that hide nothing
 * else. A build can have a dozen of those, and they waste no run.
 */
export function countedAs(group: Group): Group | string {
  const findings = group.counts.map(({like}) => blamedFinding(like));
  if (rankOfCause(group) > 0) return findings[0]?.program ?? group;
  return findings.length > 0 && findings.every(isIndependent) ? 'independent' : group;
}
