// A known problem of etcd: members are replaced by new ones with a 3.5 release that has the fix of #19557, and then by 3.6.
// 3.5.1 to 3.5.19 never write the name of a member that joined to the backend, and 3.5 does not read it there. A new member receives its
// database from the leader, so it inherits the gap although its own release is fixed. 3.6 reads the backend: there the member has no name,
// which means "not started", and etcd adds no members while too few are started. Confirmed with real 3.5.16, 3.5.33 and 3.6.14.

import * as fc from 'fast-check';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {newestOf} from '../../server-core/release/released.ts';
import type {LifeDraw, LifeParts} from '../operations/draw-life.ts';
import {lifeArbitrary} from '../operations/draw-life.ts';
import {checkReplaceThenUpgradePath} from '../operations/paths.ts';
import type {DrawChoice} from '../scenario.ts';
import {scenario} from '../scenario.ts';

/** More entries than the snapshot count, so that the next new member needs a snapshot of the leader's database. */
const SNAPSHOT_COUNT = 200;
const ENTRIES_BETWEEN = 400;
/** --strict-reconfig-check wants members that have been connected for 5 s. etcd: HealthInterval. */
const CONNECTED_US = 8_000_000;

/** Replaces all members, then one of them by the newest release, and adds another member through that one. */
function stepsOf({path, rolling, newName}: LifeDraw, restartsBefore: boolean): Step[] {
  const [, fixed = '', newest = ''] = path;
  const old = rolling.order;
  const lastOld = old.at(-1) ?? '';
  const replacements = old.map((_, index) => newName(index));
  const [first = '', lastFixed = ''] = [replacements[0], replacements.at(-1)];
  const settle: Step[] = [{kind: 'wait-healthy'}, {kind: 'spend-revisions', count: ENTRIES_BETWEEN}];
  const replacing = old.flatMap((member, index): Step[] => [
    // An old member leads until it is the last one: its database is what the others receive.
    ...(member === lastOld ? [{kind: 'move-leader', to: replacements[index - 1] ?? first} as const] : []),
    {kind: 'replace-member', member, by: replacements[index] ?? '', release: fixed},
    ...settle,
  ]);
  const restarts = replacements.flatMap((member): Step[] => [{kind: 'restart', member}, {kind: 'wait-healthy'}]);
  const upgraded = newName(old.length);
  return [
    {kind: 'move-leader', to: lastOld},
    ...replacing,
    ...(restartsBefore ? restarts : []),
    {kind: 'replace-member', member: lastFixed, by: upgraded, release: newest},
    {kind: 'wait', us: CONNECTED_US},
    {kind: 'add', member: newName(old.length + 1), release: newest, learner: false, through: upgraded},
    {kind: 'start', member: newName(old.length + 1)},
    {kind: 'wait-healthy'},
  ];
}

const partsOf = (name: string, restartsBefore: boolean): LifeParts => ({
  scenario: name,
  paths: fc.constant(['3.5.16', newestOf('3.5'), newestOf('3.6')]),
  checkPath: checkReplaceThenUpgradePath,
  memberCounts: [3],
  isCalm: () => true,
  steps: (draw) => stepsOf(draw, restartsBefore),
});

const plansOf = (name: string, restartsBefore: boolean) => (given: DrawChoice) =>
  lifeArbitrary(partsOf(name, restartsBefore), given).map((plan) => ({
    ...plan,
    cluster: {...plan.cluster, snapshotCount: SNAPSHOT_COUNT, snapshotCatchUpEntries: 20},
  }));

const REPLACE_THEN_UPGRADE = 'replace-then-upgrade';
const REPLACE_RESTART_UPGRADE = 'replace-restart-upgrade';

export const replaceThenUpgrade = scenario({
  name: REPLACE_THEN_UPGRADE,
  summary: 'members of 3.5.19 or older are replaced by new 3.5 members, and then by 3.6 members',
  promise: 'a member can be added through the first 3.6 member',
  hasPlainTraffic: true,
  plansFor: plansOf(REPLACE_THEN_UPGRADE, false),
  knownProblem: {
    problem:
      'the 3.6 member lists a healthy member without a name, and rejects new members: "re-configuration failed due to not enough started members"',
    workaround: 'restart every 3.5 member once more before the first 3.6 member joins',
    workaroundScenario: REPLACE_RESTART_UPGRADE,
  },
});

export const replaceRestartUpgrade = scenario({
  name: REPLACE_RESTART_UPGRADE,
  summary: `the workaround for ${REPLACE_THEN_UPGRADE}: the same steps, but every new 3.5 member is restarted before the upgrade to 3.6`,
  promise: 'a member can be added through the first 3.6 member',
  hasPlainTraffic: true,
  plansFor: plansOf(REPLACE_RESTART_UPGRADE, true),
});
