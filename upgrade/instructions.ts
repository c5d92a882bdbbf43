// upgrade/instructions.ts: the steps of an upgrade (steps.ts) with the commands to copy, and the way back from each move. It adds no step of its own.
import {unreachable} from '../base/assert.ts';
import {isSince, minorOf} from '../server-core/release/release.ts';
import type {
  AddedFlag,
  Api,
  ClusterStep,
  MemberStep,
  Move,
  Precaution,
  Section,
  UpgradeStep,
  WayBack,
} from './steps.ts';
import {apiOf} from './steps.ts';
import {flagChange} from './words.ts';

/** The plan as text. Lines of a shell are indented by four spaces. */
export const planLines = (sections: readonly Section[]): string[] =>
  sections.flatMap((section, i) => [
    ...(i === 0 ? [] : ['']),
    `${i}. ${titleOf(section)}`,
    ...(i === 0 && sections.some(needsApiVariable)
      ? [prose('The etcdctl of 3.3 and older needs ETCDCTL_API=3 in its environment for the v3 API.')]
      : []),
    ...section.steps.flatMap((step, at) => stepLines(step, section.steps[at - 1])),
    ...(section.purpose === 'before' ? section.precautions.flatMap(precautionLines) : []),
    ...(section.purpose === 'move' ? section.waysBack.flatMap((way) => wayBackText(way, section)).map(prose) : []),
  ]);

const prose = (text: string): string => `   ${text}`;
const shell = (line: string): string => `    ${line}`;

const needsApiVariable = ({release}: Section): boolean => apiOf(release) === 'v3' && !isSince(release, '3.4.0');

function titleOf(section: Section): string {
  const {release} = section;
  switch (section.purpose) {
    case 'before':
      return 'Before you start: every member is healthy, no alarm is set, and you have a backup';
    case 'move': {
      const isRolling = section.steps.some((step) => step.kind === 'each-member' && step.order === 'leader-last');
      return `${section.from} -> ${release}, ${isRolling ? 'one member after the other, the leader last' : 'all members at once'}`;
    }
    case 'restart':
      return `On ${release}: restart every member once more`;
    case 'empty-v2':
      return `On ${release}: no key of the v2 API is left`;
    case 'snapshots':
      return `On ${release}: every member takes a snapshot`;
    case 'peer-urls':
      return `On ${release}: write the addresses of all members again`;
  }
}

function stepLines(step: UpgradeStep, before: UpgradeStep | undefined): string[] {
  if (step.kind === 'each-member') return [prose('For each member:'), ...step.steps.flatMap(commandsOf).map(shell)];
  return [...(before?.kind === 'each-member' ? [prose('After the last member:')] : []), ...commandsOf(step).map(shell)];
}

const typed = ({name, value}: AddedFlag): string => (value === 'true' ? `--${name}` : `--${name}=${value}`);

const HEALTH: Readonly<Record<Api, readonly string[]>> = {
  v0: ['curl http://MEMBER:4001/v2/leader   # of each member, until it names a leader'],
  v2: [
    'curl http://MEMBER:2379/health   # of each member, until it is true',
    'curl http://MEMBER:2379/version   # the release that it was started with',
  ],
  v3: [
    'etcdctl endpoint health --cluster   # until all are healthy',
    'etcdctl endpoint status --cluster -w table   # VERSION is the release that each was started with',
  ],
};

function commandsOf(step: MemberStep | ClusterStep): readonly string[] {
  switch (step.kind) {
    case 'stop':
    case 'start':
    case 'restart':
      return [`systemctl ${step.kind} etcd`];
    case 'replace-binary':
      return [`# replace the binary by etcd ${step.release}`];
    case 'change-flags':
      return [`# change its flags: ${flagChange(step.change)}`];
    case 'add-flag':
      return [`# add ${typed(step.flag)} to its flags`];
    case 'remove-flag':
      return [`# remove ${typed(step.flag)} from its flags, for its next start`];
    case 'add-member':
      return [
        `# prepare a new machine with etcd ${step.release} and an empty data directory`,
        apiOf(step.release) === 'v3'
          ? 'etcdctl member add NEW --peer-urls=https://NEW:2380'
          : 'etcdctl member add NEW https://NEW:2380',
      ];
    case 'start-new-member':
      return ['# start etcd there with --initial-cluster-state=existing and the printed --initial-cluster'];
    case 'move-leader':
      return ['etcdctl move-leader ID-OF-NEW --endpoints=LEADER   # if the old member leads'];
    case 'remove-member':
      return ['etcdctl member remove ID-OF-OLD'];
    case 'update-peer-url':
      return ['etcdctl member update ID --peer-urls=URL   # the peer URL that it has now'];
    case 'check-endpoints':
      return HEALTH[step.api];
    case 'check-alarms':
      return ['etcdctl alarm list   # prints nothing'];
    case 'check-members': {
      const list =
        step.api === 'v0' ? 'curl http://MEMBER:4001/v2/keys/_etcd/machines' : 'etcdctl --endpoints=MEMBER member list';
      return [`${list}   # of each member, until it lists all as started voters, and no others`];
    }
    case 'check-cluster-version':
      return [`curl http://MEMBER:2379/version   # of each member, until etcdcluster is ${step.version}`];
    case 'downgrade':
      return [`etcdctl downgrade ${step.action} ${step.target}`];
    case 'check-storage-version':
      return [
        `etcdctl endpoint status --cluster -w json   # until storageVersion is ${step.target}.0 for every member`,
        '# A member that is replaced earlier does not start.',
      ];
    case 'wait':
      return [`sleep ${step.seconds}`];
    case 'write':
      return [`for i in $(seq ${step.count}); do etcdctl ${step.api === 'v3' ? 'put' : 'set'} ${step.key} $i; done`];
    case 'delete':
      return [`etcdctl ${step.api === 'v3' ? 'del' : 'rm'} ${step.key}`];
    case 'delete-v2-keys':
      return [
        'ETCDCTL_API=2 etcdctl ls /   # copy the keys that you need to the v3 API',
        'ETCDCTL_API=2 etcdctl rm --recursive KEY   # each directory and key of the list',
      ];
    default:
      return unreachable(step);
  }
}

function precautionLines(precaution: Precaution): string[] {
  switch (precaution.kind) {
    case 'backup': {
      const {release} = precaution;
      const commands = {
        v0: ['cp -a DIR BACKUP'],
        v2: ['etcdctl backup --data-dir DIR --backup-dir BACKUP'],
        v3: [
          'etcdctl snapshot save backup.db',
          `${isSince(release, '3.5.0') ? 'etcdutl' : 'etcdctl'} snapshot status backup.db -w table`,
        ],
      }[apiOf(release)];
      return [prose('Not simulated, because it only reads: the backup.'), ...commands.map(shell)];
    }
    case 'check-v2-store':
      return [
        prose('Not simulated, because it only reads: 3.6 rejects data of the v2 API.'),
        prose(`On each member, while it is stopped, with the etcdutl of ${precaution.tool} (older ones cannot do it):`),
        shell('etcdutl check v2store --data-dir DIR'),
      ];
  }
}

function wayBackText(way: WayBack, {from, release: to, changesFlags, waysBack}: Move): string[] {
  const start = `start etcd ${from}${changesFlags ? ' with its old flags' : ''}`;
  const noReturn =
    waysBack.length === 1
      ? `Point of no return: the first start of ${to}.`
      : `Point of no return: when the last member runs ${to}, the cluster version becomes ${minorOf(to)}, and ${from} no longer starts.`;
  switch (way.kind) {
    case 'old-binary':
      return [
        `Way back, ${way.until === 'any-time' ? 'at any time' : `until the last member runs ${to}`}: ${start} on the same data.`,
      ];
    case 'cancel-downgrade':
      return [`Way back, until the last member runs ${to}: etcdctl downgrade cancel, then ${start} again.`];
    case 'upgrade-again':
      return ['Afterwards it is an ordinary upgrade.'];
    case 'downgrade-job':
      return [noReturn, `Afterwards: a downgrade, see etcdsim upgrade --from ${to} --to ${from} --plan`];
    case 'restore-backup': {
      const or = way.or === undefined ? '' : `, or ${way.or} and newer with --next-cluster-version-compatible`;
      return [noReturn, `Afterwards: restore the backup${or}.`];
    }
  }
}
