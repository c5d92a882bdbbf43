// history/findings/excuse.ts: a finding with an excuse proves nothing about etcd, so it is `unknown`.
import {EXCUSES, type ExcuseName} from './excuses.ts';
import type {Finding} from './finding.ts';

/** The name of an excuse, and the facts that show that it applies. */
export type Excuse = {
  readonly [Name in ExcuseName]: {readonly name: Name} & Parameters<(typeof EXCUSES)[Name]>[0];
}[ExcuseName];

/** The finding as `unknown`, with the excuse; unchanged if there is none, or if it is no violation. */
export function excused(finding: Finding, excuse: Excuse | undefined): Finding {
  if (excuse === undefined || finding.kind !== 'violation') return finding;
  const say = EXCUSES[excuse.name] as (facts: Excuse) => string;
  return {...finding, kind: 'unknown', excuse: excuse.name, message: `${finding.message}; ${say(excuse)}`};
}
