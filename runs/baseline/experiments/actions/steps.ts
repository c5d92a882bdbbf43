// runs/baseline/experiments/actions/steps.ts: the procedures of an operator as actions. The compiler keeps the table complete: each kind
// of step has an entry, or the reason why it has none.
import type {Move} from '../../../../cluster/experiments/experiment-schema.ts';
import type {Step, StepKind} from '../../../../cluster/steps/steps.ts';
import {describeStep} from '../../../../history/operator-step.ts';
import {minorOf} from '../../../../server-core/release/release.ts';
import type {Action} from './action.ts';
import {HEAL} from './events.ts';

interface Cluster {
  readonly release: string;
  readonly memberCount: number;
}

interface Procedure extends Pick<Action, 'name' | 'rank' | 'usesUpCluster'> {
  readonly steps: readonly Step[];
}

const NEW = 'm4';
const last = ({memberCount}: Cluster): string => `m${memberCount}`;
const once = (name: string, rank: Action['rank'], ...steps: Step[]): Procedure => ({
  name,
  rank,
  steps,
  usesUpCluster: true,
});
const withPeers = ({memberCount}: Cluster, ...procedures: Procedure[]): Procedure[] =>
  memberCount > 1 ? procedures : [];
export const minorBefore = (release: string): string =>
  minorOf(release).replace(/\d+$/, (minor) => `${Number(minor) - 1}`);

const AS_REQUEST = 'the request does the same';
const AS_PART = 'it is a part of other procedures';
const OF_V2 = 'only for data of the v2 API';

const PROCEDURES: Readonly<Record<StepKind, string | ((cluster: Cluster) => Procedure[])>> = {
  restart: ({memberCount}) =>
    ['m1', 'm2'].slice(0, memberCount).map((member) => ({
      name: `a restart of ${member}`,
      rank: 0,
      steps: [
        {kind: 'stop', member},
        {kind: 'start', member},
      ],
    })),
  promote: ({release}) => [
    once(
      'a new member that begins as a learner',
      1,
      {kind: 'add', member: NEW, release, learner: true},
      {kind: 'start', member: NEW},
      {kind: 'promote', member: NEW},
    ),
  ],
  add: ({release}) => [
    once('a new voter', 2, {kind: 'add', member: NEW, release, learner: false}, {kind: 'start', member: NEW}),
  ],
  remove: (cluster) =>
    withPeers(
      cluster,
      once('the removal of m3', 1, {kind: 'remove', member: 'm3'}),
      once('the removal of the leader', 2, {kind: 'remove', member: 'm1'}),
    ),
  'replace-member': (cluster) =>
    withPeers(
      cluster,
      once('the replacement of m3', 2, {kind: 'replace-member', member: 'm3', by: NEW, release: cluster.release}),
    ),
  'update-peer-url': (cluster) => [once('a new peer URL', 1, {kind: 'update-peer-url', member: last(cluster)})],
  downgrade: ({release}) => {
    const to = minorBefore(release);
    const enable: Step[] = [{kind: 'downgrade', action: 'enable', to}, {kind: 'wait-downgrade-ready'}];
    return [once('a downgrade that is cancelled', 2, ...enable, {kind: 'downgrade', action: 'cancel', to})];
  },
  'snapshot-restore': ({release}) => [
    once(
      'a restore from a backup',
      1,
      {kind: 'snapshot-save', member: 'm1'},
      {kind: 'snapshot-restore', members: [NEW], release, bumpRevision: 1_000, markCompacted: true},
    ),
  ],
  'force-new-cluster': () => [
    once('a forced new cluster', 2, {kind: 'stop', member: 'm1'}, {kind: 'force-new-cluster', member: 'm1'}),
  ],
  'damage-value': (cluster) =>
    withPeers(
      cluster,
      once(
        'a damaged value',
        2,
        {kind: 'damage-value', member: 'm3'},
        {kind: 'start', member: 'm3'},
        {kind: 'wait', us: 5_000_000},
      ),
    ),
  stop: AS_PART,
  start: AS_PART,
  wait: AS_PART,
  'snapshot-save': AS_PART,
  'wait-downgrade-ready': AS_PART,
  kill: 'the fault does the same',
  'move-leader': AS_REQUEST,
  defragment: AS_REQUEST,
  compact: AS_REQUEST,
  'spend-revisions': AS_REQUEST,
  'raise-alarm': AS_REQUEST,
  'disarm-alarms': AS_REQUEST,
  send: AS_REQUEST,
  migrate: OF_V2,
  'backup-save': OF_V2,
  'backup-restore': OF_V2,
  'replace-binary': 'the differential test has the changes of version',
  'wait-healthy': 'each experiment ends with that',
  'wait-corrupt-alarm': 'each experiment looks at the alarms',
  'read-history': 'each experiment looks at the history',
  traffic: 'an experiment has no other clients',
  audit: 'it is a search of its own',
};

export const moveOfStep = (step: Step): Move => ({do: 'step', name: `the step \`${describeStep(step)}\``, step});

export const stepActions = (cluster: Cluster): Action[] =>
  Object.entries(PROCEDURES).flatMap(([kind, entry]) =>
    (typeof entry === 'string' ? [] : entry(cluster)).map(({steps, ...procedure}) => ({
      ...procedure,
      kind,
      subjects: ['history', 'leases'],
      moves: [...steps.map(moveOfStep), HEAL],
    })),
  );
