// One member has a damaged value in its database. etcd reads it as it is, because bbolt has no checksums for its pages: only members that compare their
// hashes notice it. Then the member is replaced. Source: https://etcd.io/docs/latest/op-guide/data_corruption/
import {InputError} from '../../base/input-error.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {SINGLE_RELEASES} from '../operations/default-paths.ts';
import type {LifeDraw} from '../operations/draw-life.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {scenario} from '../scenario.ts';
import {forReleases} from '../search/draw-flags.ts';

/** Members compare their data from this release on. */
const FIRST = '3.3.0';
/** CompactHashCheck. */
const FIRST_AFTER_COMPACTIONS = '3.5.5';

const comparesData = (release: string): boolean => isSince(release, FIRST);

/**
 * Reached before the damage. Up to 3.5, a member reads the member list from its last snapshot, so before the first one its check at a start compares its
 * data with no other member. membership/cluster.go: Recover; etcdserver/corrupt.go: getPeerHashKVs.
 */
const SNAPSHOT_COUNT = 10;

/** A member compares its data only with those that have the same compaction, and has no hash of a revision that is compacted. etcd: corrupt.go. */
const BY_HAND = {'auto-compaction-retention': '0'};

/** How the damage is found, with names of 3.6. The check at a start would keep the member from reaching the others. */
const CHECKS = {
  start: {'gate:InitialCorruptCheck': 'true'},
  periodic: {'gate:InitialCorruptCheck': 'false', 'corrupt-check-time': '1s'},
  compaction: {
    'gate:InitialCorruptCheck': 'false',
    'gate:CompactHashCheck': 'true',
    'corrupt-check-time': '0s',
    'compact-hash-check-time': '1s',
  },
} as const satisfies Record<string, Flags>;

function stepsOf({path: [release = ''], lot, newName}: LifeDraw): Step[] {
  const damage: Step = {kind: 'damage-value', member: lot % 3 === 0 ? 'leader' : 'follower'};
  const replace: Step = {kind: 'replace-member', member: 'same', by: newName(0), release};
  const healthy: Step = {kind: 'wait-healthy'};
  // What the damaged member answers is wrong until its damage is found.
  const pause: Step = {kind: 'traffic', flow: 'pause'};
  const resume: Step = {kind: 'traffic', flow: 'resume'};
  if (lot < 25) {
    const refused = 'found data inconsistency with peers';
    return [pause, damage, {kind: 'start', member: 'same', refused}, replace, resume, healthy];
  }
  const isCompacted = lot < 60 && isSince(release, FIRST_AFTER_COMPACTIONS);
  return [
    pause,
    damage,
    {kind: 'start', member: 'same'},
    ...(isCompacted ? [{kind: 'wait', us: 2_000_000} as const, {kind: 'compact', physical: true} as const] : []),
    {kind: 'wait-corrupt-alarm'},
    replace,
    {kind: 'disarm-alarms'},
    resume,
    healthy,
  ];
}

/** The flags of the check that the steps expect. */
function withCheck(plan: Plan): Plan {
  const {cluster, steps} = plan;
  const isAtStart = !steps.some(({kind}) => kind === 'wait-corrupt-alarm');
  const check = isAtStart ? 'start' : steps.some(({kind}) => kind === 'compact') ? 'compaction' : 'periodic';
  const flags = forReleases([cluster.release], [{...CHECKS[check], ...BY_HAND}], {});
  return {...plan, cluster: {...cluster, flags, snapshotCount: SNAPSHOT_COUNT}};
}

const life = lifeScenario({
  name: 'damaged-database',
  summary: 'a bit changes in the database of one member; the members compare their data, and the member is replaced',
  promise: 'the damage is found, and no data is lost or wrong after the member was replaced',
  paths: SINGLE_RELEASES.filter(comparesData).map((release) => [release]),
  takesOneRelease: true,
  checkPath: (name, [release = '', ...others]) => {
    if (others.length === 0 && comparesData(release)) return;
    throw new InputError(`${name} takes one release from 3.3 on: older members do not compare their data`);
  },
  memberCounts: [3, 3, 5],
  isCalm: () => true,
  steps: stepsOf,
});

export const damagedDatabase = scenario({...life, plansFor: (choice) => life.plansFor(choice).map(withCheck)});
