// upgrade/instructions.ts: the steps of an upgrade with the commands to copy, the checks between them, and the way back from each one.

import {hopOf} from '../scenarios/operations/paths.ts';
import {minorOf, releaseOf} from '../server-core/release/release.ts';
import {newestOf} from '../server-core/release/released.ts';
import {flagStep} from './flags.ts';
import {canMoveLeader} from './operator.ts';
import type {Upgrade} from './runs.ts';
import type {Stage} from './walk.ts';
import {stagesFrom} from './walk.ts';
import {flagChange} from './words.ts';

const HEALTH = ['etcdctl endpoint health --cluster', 'etcdctl endpoint status --cluster -w table'];

interface PlanStep {
  readonly title: string;
  readonly lines: readonly string[];
}

/** The plan as text, from the release that the members run now. Lines with a command are indented by four spaces. */
export function planLines(whole: readonly Stage[], {by, flags, now}: Pick<Upgrade, 'by' | 'flags' | 'now'>): string[] {
  const route = stagesFrom(whole, now);
  const steps = [before(route), ...route.flatMap((stage, i) => stepsOf(route[i - 1], stage, {by, flags}))];
  return steps.flatMap(({title, lines}, i) => [...(i === 0 ? [] : ['']), `${i}. ${title}`, ...lines]);
}

const commands = (lines: readonly string[]): string[] => lines.map((line) => `    ${line}`);

function before(route: readonly Stage[]): PlanStep {
  const passes36 = route.some(
    ({release}, i) => i > 0 && minorOf(release) === '3.6' && minorOf(route[i - 1]?.release ?? release) === '3.5',
  );
  const needsApi = route.some(({release}) => releaseOf(release).minor <= 3);
  const check = [
    `   3.6 rejects data of the v2 API. On each member, while it is stopped, with the etcdutl of ${newestOf('3.5')} (older ones cannot do it):`,
    '    etcdutl check v2store --data-dir DIR',
  ];
  return {
    title: 'Before you start: every member is healthy, no alarm is set, and you have a backup',
    lines: [
      ...(needsApi ? ['   The etcdctl of 3.3 and older needs this:', ...commands(['export ETCDCTL_API=3'])] : []),
      ...commands([
        ...HEALTH,
        'etcdctl alarm list',
        'etcdctl snapshot save backup.db',
        'etcdutl snapshot status backup.db -w table',
      ]),
      ...(passes36 ? check : []),
    ],
  };
}

type Members = Pick<Upgrade, 'by' | 'flags'>;

function stepsOf(from: Stage | undefined, to: Stage, members: Members): PlanStep[] {
  const move = from === undefined ? [] : [moveStep(from.release, to.release, members)];
  return [...move, ...preparations(to)];
}

function moveStep(from: string, to: string, {by, flags}: Members): PlanStep {
  const step = flagStep(from, to, flags);
  const change = step === undefined ? [] : [`# change its flags: ${flagChange(step)}`];
  const start = hopOf(from, to) === 'down' ? downgradeStart(from, to) : [];
  return {
    title: `${from} -> ${to}, one member after the other, the leader last`,
    lines: [
      ...start,
      ...(by === 'replacing' ? replacing(from, to, change) : inPlace(to, change)),
      ...wayBack(from, to, `start etcd ${from}${step === undefined ? '' : ' with its old flags'}`),
    ],
  };
}

const inPlace = (to: string, change: readonly string[]): string[] => [
  '   For each member:',
  ...commands([
    'systemctl stop etcd',
    `# replace the binary by etcd ${to}`,
    ...change,
    'systemctl start etcd',
    ...HEALTH,
  ]),
  `   Continue with the next member when all are healthy, and the VERSION of this one is ${to}.`,
];

/** As Operator.replace(): the new member joins as a voter. A promoted learner is another upgrade, see #19557. */
const replacing = (from: string, to: string, change: readonly string[]): string[] => [
  `   For each member, prepare a new machine with etcd ${to} and an empty data directory:`,
  ...commands([
    'etcdctl member add NEW --peer-urls=https://NEW:2380',
    ...change,
    '# start etcd there with --initial-cluster-state=existing and the printed --initial-cluster',
    ...HEALTH,
  ]),
  ...(canMoveLeader(from, to)
    ? ['   If the old member leads:', ...commands(['etcdctl move-leader ID-OF-NEW --endpoints=LEADER'])]
    : []),
  '   Remove the old member:',
  ...commands(['etcdctl member remove ID-OF-OLD']),
  '   Continue with the next member when `etcdctl member list` shows every member as started.',
];

function downgradeStart(from: string, to: string): string[] {
  const target = minorOf(to);
  if (releaseOf(from).minor < 6) return [`   Add the flag --next-cluster-version-compatible to the members of ${to}.`];
  return [
    '   Announce the downgrade:',
    ...commands([
      `etcdctl downgrade validate ${target}`,
      `etcdctl downgrade enable ${target}`,
      'etcdctl endpoint status --cluster -w json',
    ]),
    `   Wait until storageVersion is ${target}.0 for every member. A member that is replaced earlier does not start.`,
  ];
}

/** `start`: how a member returns to the release before. */
function wayBack(from: string, to: string, start: string): string[] {
  if (minorOf(from) === minorOf(to)) return [`   Way back, at any time: ${start} on the same data.`];
  if (hopOf(from, to) === 'down') {
    return [
      `   Way back, until the last member runs ${to}: etcdctl downgrade cancel, then ${start} again.`,
      '   Afterwards it is an ordinary upgrade.',
    ];
  }
  const after =
    releaseOf(to).minor >= 6
      ? `   Afterwards: a downgrade, see etcdsim upgrade --from ${to} --to ${from} --plan`
      : `   Afterwards: restore the backup${minorOf(to) === '3.5' ? ', or 3.4.32 and newer with --next-cluster-version-compatible' : ''}.`;
  return [
    `   Way back, until the last member runs ${to}: ${start} on the same data.`,
    `   Point of no return: when the last member runs ${to}, the cluster version becomes ${minorOf(to)}, and ${from} no longer starts.`,
    after,
  ];
}

function preparations({release, again, snapshot, emptiesV2, urls}: Stage): PlanStep[] {
  const steps: PlanStep[] = [];
  if (again) {
    const lines = ['   For each member:', ...commands(['systemctl restart etcd', ...HEALTH])];
    steps.push({title: `On ${release}: restart every member once more`, lines});
  }
  if (emptiesV2) {
    const lines = [
      '   For each member, add --enable-v2 to its flags, and then:',
      ...commands(['systemctl restart etcd', ...HEALTH]),
      '   Copy the keys that you need to the v3 API, and remove each directory and key of the list:',
      ...commands(['ETCDCTL_API=2 etcdctl ls /', 'ETCDCTL_API=2 etcdctl rm --recursive KEY']),
      '   Remove the flag from each member.',
    ];
    steps.push({title: `On ${release}: no key of the v2 API is left`, lines});
  }
  if (snapshot || emptiesV2) {
    const lines = [
      '   For each member, add --snapshot-count=10 to its flags, and then:',
      ...commands(['systemctl restart etcd', 'for i in $(seq 15); do etcdctl put etcdsim-upgrade $i; done', ...HEALTH]),
      '   Remove the flag and the key afterwards.',
    ];
    steps.push({title: `On ${release}: every member takes a snapshot`, lines});
  }
  if (urls) {
    const lines = [
      '   For each member, with the peer URL that it has now:',
      ...commands(['etcdctl member update ID --peer-urls=URL']),
    ];
    steps.push({title: `On ${release}: write the addresses of all members again`, lines});
  }
  return steps;
}
