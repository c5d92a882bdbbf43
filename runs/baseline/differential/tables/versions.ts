// runs/baseline/differential/tables/versions.ts: rolling changes of version. The baseline makes the same steps, with itself in place of
// the build.
import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {call} from '../../../../scenarios/search/space/calls.ts';
import {HEAL, moveOfStep, pause, requests} from '../../../../scenarios/search/space/moves.ts';
import {type Action, callsOf, onAll, renamed} from '../../experiments/actions/action.ts';
import {bulkChanges} from '../../experiments/actions/bulk-changes.ts';
import {RAFT_SNAPSHOT} from '../../experiments/actions/events.ts';
import {ONE, type Site, THREE} from '../../experiments/draft.ts';
import type {OtherBinary} from '../../experiments/task.ts';
import type {Script} from '../script.ts';

/** The leader looks at the versions of the members every four seconds. etcd: monitorVersionInterval. */
const VERSION_US = 9_000_000;
const PROMOTED = 'm4';

const action = (name: string, moves: readonly Move[]): Action => ({
  name,
  kind: 'version',
  subjects: ['history', 'leases'],
  moves,
  rank: 0,
  usesUpCluster: true,
});

/** Undefined: the tested binary. Members of both versions serve a write and a read after each restart. */
export function rollingChange(members: readonly string[], to: OtherBinary | undefined, waitUs = VERSION_US): Action {
  const name = `a rolling change to the ${to ?? 'build'}`;
  const moves = members.flatMap((member) => [
    moveOfStep({kind: 'stop', member}),
    {...moveOfStep({kind: 'replace-binary', member, release: to ?? ''}), name: `the new binary of ${member}`},
    moveOfStep({kind: 'start', member}),
    HEAL,
    requests(`a put after the restart of ${member}`, call('KV/Put', {key: 'a', value: member})),
    onAll(requests(`a read after the restart of ${member}`, call('KV/Range', {key: 'a'}))),
  ]);
  const list = onAll(requests('the members', call('Cluster/MemberList')));
  return action(
    name,
    renamed([...moves, ...(waitUs > 0 ? [pause(waitUs)] : []), list], (own) => `${own}, in ${name}`),
  );
}

const promotion = (release: string): Action =>
  action('the promotion of a learner', [
    {...moveOfStep({kind: 'add', member: PROMOTED, release, learner: true}), name: `the addition of ${PROMOTED}`},
    moveOfStep({kind: 'start', member: PROMOTED}),
    moveOfStep({kind: 'promote', member: PROMOTED}),
    HEAL,
  ]);

/** The first binary makes data of every kind, and then a snapshot, so that the next one must read it from the database. */
export function scriptsOfVersions(other: OtherBinary): Script[] {
  const first = other === 'next minor' ? undefined : other;
  const route = {baseline: [undefined, other], 'previous minor': [undefined], 'next minor': [other]}[other];
  const changes = bulkChanges()
    .slice(0, 2)
    .map((change) => ({
      ...change,
      // An alarm would keep the members from serving the writes in between.
      moves: change.moves.filter((move) => callsOf({moves: [move]}).every(({rpc}) => rpc !== 'Maintenance/Alarm')),
    }));
  const scriptOf = (site: Site, before: readonly Action[], members: readonly string[]): Script => ({
    site: {...site, firstBinary: first},
    actions: [...before, RAFT_SNAPSHOT, ...route.map((to) => rollingChange(members, to))],
  });
  return [scriptOf(THREE, changes, ['m3', 'm2', 'm1']), scriptOf(ONE, [promotion(first ?? '')], [PROMOTED, 'm1'])];
}
