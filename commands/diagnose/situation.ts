// commands/diagnose/situation.ts: what the whole input says about each single line: the releases that can have written it, and
// the states that the examination has found.
import {type Examination, examine} from '../../deployment/examination/examine.ts';
import type {Sample} from '../../deployment/examination/logs/entry.ts';
import type {Evidence} from '../../deployment/examination/logs/evidence.ts';
import {divergedAmong, logFactsOf} from '../../deployment/examination/logs/logged-member.ts';
import {decidedMinor, minorIn} from '../../deployment/examination/member-releases.ts';
import type {ClusterState} from '../../deployment/examination/states/state.ts';
import {minorsBetween, releasesOf, SIMULATED} from '../../server-core/release/released.ts';

export type Condition =
  'diverged' | 'corrupt-alarm' | 'nospace-alarm' | 'skipped-minor' | 'mixed-minors' | 'downgrade' | 'changed-address';

export interface Situation extends Evidence {
  readonly clusterVersion: string | undefined;
  /** Those of the logs, or else all that the known minors allow. Empty: it can be any. */
  readonly possibleReleases: readonly string[];
  /** Each with the line that shows it. */
  readonly conditions: ReadonlyMap<Condition, {readonly state: Pick<ClusterState, 'what'>; readonly line: Sample}>;
}

function conditionOf(state: ClusterState, clusterVersion: string | undefined): Condition | undefined {
  switch (state.kind) {
    case 'diverged':
      return 'diverged';
    case 'alarm':
      return state.alarm === 'NOSPACE' ? 'nospace-alarm' : 'corrupt-alarm';
    case 'half-way':
      if (state.hasDowngradeJob) return 'downgrade';
      return minorIn(state.from) === minorIn(state.to) ? undefined : 'mixed-minors';
    case 'wrong-release': {
      // A binary that is too old says so itself, and an old rotated file would look the same.
      const isOlder =
        clusterVersion !== undefined && minorsBetween(`${clusterVersion}.0`, `${minorIn(state.release)}.0`) < 0;
      return isOlder ? undefined : 'skipped-minor';
    }
    default:
      return undefined;
  }
}

function lineOf(state: ClusterState, {members}: Evidence): Sample | undefined {
  if (state.kind === 'wrong-release') return members.find(({release}) => release === state.release)?.releaseLine;
  return state.kind === 'diverged' ? divergedAmong(members)[0]?.line : undefined;
}

function possibleReleasesOf({releases, members}: Evidence, clusterVersion: string | undefined): readonly string[] {
  if (releases.length > 0) return releases;
  const ofMinors = members.flatMap(({release = ''}) => releasesOf(release));
  if (ofMinors.length > 0 || clusterVersion === undefined) return ofMinors;
  return [...SIMULATED.values()].flat().filter((one) => [0, 1].includes(minorsBetween(`${clusterVersion}.0`, one)));
}

/** `--release` replaces what the logs show. */
export function withRelease(evidence: Evidence, release: string): Situation {
  const logs = {...logFactsOf(evidence.members), releases: [{member: 'The member', release}]};
  return situationOf({...evidence, releases: [release]}, examine({logs}));
}

/** An examination that has also read directories knows more than the logs. */
export function situationOf(
  evidence: Evidence,
  {facts, states}: Pick<Examination, 'facts' | 'states'> = examine({logs: logFactsOf(evidence.members)}),
): Situation {
  const clusterVersion = decidedMinor(facts?.clusterVersion);
  const conditions = states.toReversed().flatMap((state) => {
    const condition = conditionOf(state, clusterVersion);
    const inWords: Sample = {source: 'the cluster', number: 0, text: state.what, level: 'unknown', time: undefined};
    return condition === undefined ? [] : [[condition, {state, line: lineOf(state, evidence) ?? inWords}] as const];
  });
  const possibleReleases = possibleReleasesOf(evidence, clusterVersion);
  const moves = evidence.members
    .flatMap(({name, address}) => address.moveOf(name) ?? [])
    .map(({what, line}) => ['changed-address', {state: {what}, line}] as const);
  return {...evidence, clusterVersion, possibleReleases, conditions: new Map([...conditions, ...moves.slice(0, 1)])};
}

/** Of the process that has written the line. Undefined: it can be one of several. */
export function releaseAt({releases, stories}: Evidence, {source, number, member}: Sample): string | undefined {
  if (releases.length <= 1) return releases[0];
  const story = stories.find((one) => one.source === source && one.member === member);
  return story?.processes.findLast(({start}) => start !== undefined && start.number <= number)?.release;
}
