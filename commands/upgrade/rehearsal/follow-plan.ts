// commands/upgrade/rehearsal/follow-plan.ts: executes the steps of an upgrade (steps.ts) on copies. Until the last step is done, it adds no write and no restart.
import {setTimeout as sleepMs} from 'node:timers/promises';
import {must, unreachable} from '../../../base/assert.ts';
import {fromUtf8Text} from '../../../base/byte-string.ts';
import type {MemberId} from '../../../base/ids.ts';
import {CallRejected, call, requestJson} from '../../../cluster/real/endpoint.ts';
import type {MemberMessage, MembersResponse} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import type {AlarmResponse, StatusResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {isReleased} from '../../../server-core/release/released.ts';
import type {AddedFlag, ClusterStep, EachMember, MemberStep, Section, UpgradeStep} from '../steps.ts';
import type {CopyCluster, CopyMember} from './copy-cluster.ts';
import {RehearsalFailed} from './copy-cluster.ts';
import {changedFlags} from './copy-flags.ts';
import type {RehearsalFailure} from './job.ts';

/** One member's turn. `member` is the same, or the new machine that takes its place. */
interface Turn {
  readonly old: CopyMember;
  member: CopyMember;
  others?: readonly MemberMessage[];
}

/** An added flag is for one minor. */
const keyOf = ({minor, name}: AddedFlag): string => `${minor}:${name}`;

const hasUrlOf = (listed: readonly string[], {peerUrls}: CopyMember): boolean =>
  peerUrls.some((url) => listed.includes(fromUtf8Text(url)));

const isStart = ({kind}: MemberStep | ClusterStep): boolean => kind === 'start' || kind === 'restart';

/** Is the first change of the plan a restart of each member? A downgrade job or a new member needs a running cluster. */
export function canStartDirectly(sections: readonly Section[]): boolean {
  const first = sections[1]?.steps[0];
  return first?.kind === 'each-member' && first.steps.some(isStart);
}

/** Undefined: nothing went wrong. */
export async function followPlan(
  cluster: CopyCluster,
  sections: readonly Section[],
  isDirect: boolean,
): Promise<RehearsalFailure | undefined> {
  const operator = new Operator(cluster);
  let section = 0;
  try {
    if (!isDirect) await operator.startAll([{kind: 'start'}]);
    for (const {steps} of sections) {
      // The first section only looks at the running cluster.
      for (const [i, step] of (isDirect && section === 0 ? [] : steps).entries()) {
        const isFirst = i === 0 && section === (isDirect ? 1 : 0);
        await operator.execute(step, isDirect && isFirst);
        if (isFirst) await operator.removeLearners();
      }
      section++;
    }
    await operator.examine();
    return undefined;
  } catch (error) {
    if (!(error instanceof RehearsalFailed)) throw error;
    const {message, facts} = error;
    if (section > 0) return {message, section, ...facts};
    return {message: `before the upgrade, ${message}`, section, ...facts, isUndecided: true};
  }
}

class Operator {
  private readonly cluster: CopyCluster;

  constructor(cluster: CopyCluster) {
    this.cluster = cluster;
  }

  /** `isFirstStart`: no member runs yet. */
  async execute(step: UpgradeStep, isFirstStart: boolean): Promise<void> {
    if (step.kind !== 'each-member') return this.onCluster(step);
    const {members} = this.cluster;
    if (!isFirstStart) {
      const leader = step.order === 'leader-last' ? await this.leader() : undefined;
      const inOrder = [...members].sort((a, b) => Number(a === leader) - Number(b === leader));
      return this.forEach(inOrder, step.steps);
    }
    // One member alone has no quorum, so the checks wait until all have started.
    const end = step.steps.findIndex(isStart) + 1;
    await this.startAll(step.steps.slice(0, end));
    await this.forEach(members, step.steps.slice(end));
  }

  /**
   * `steps` end with the first start of a member. Copies of running members are of different moments, and a leader with an older log would lose
   * entries that another member has applied. So a bare majority of the newest ones starts first: only the newest can get all its votes.
   */
  async startAll(steps: EachMember['steps']): Promise<void> {
    const {members} = this.cluster;
    const quorum = Math.floor(members.length / 2) + 1;
    await this.forEach(members.slice(0, quorum), steps);
    await this.leader();
    await this.forEach(members.slice(quorum), steps);
  }

  /** The answer is for the cluster without them. They have no copy, and the cluster version waits for every member. */
  async removeLearners(): Promise<void> {
    const {members} = this.cluster;
    const through = must(members[0], 'a cluster has a member');
    const hasCopy = ({peerUrls}: MemberMessage): boolean => members.some((one) => hasUrlOf(peerUrls, one));
    await this.cluster.until('the learners are not removed', async () => {
      const listed = await call<MembersResponse>(through.endpoint, '/etcdserverpb.Cluster/MemberList');
      for (const {id} of listed.members.filter((one) => one.isLearner && !hasCopy(one)))
        await call(through.endpoint, '/etcdserverpb.Cluster/MemberRemove', {id});
    });
  }

  /** After the plan, as in the simulation: a restart reads what the upgrade has left on the disks. */
  async examine(): Promise<void> {
    const write = {kind: 'write', api: 'v3', key: 'etcdsim-rehearsal', count: 1} as const;
    await this.onCluster(write);
    await this.forEach(this.cluster.members, [{kind: 'restart'}, {kind: 'check-endpoints', api: 'v3'}]);
    await this.forEach(this.cluster.members.slice(0, 1), [{kind: 'check-members', api: 'v3'}, write]);
    this.cluster.requireNoExit();
  }

  private async forEach(members: readonly CopyMember[], steps: EachMember['steps']): Promise<void> {
    for (const old of members) {
      const turn: Turn = {old, member: old};
      for (const step of steps) await this.onMember(step, turn);
    }
  }

  private async onMember(step: MemberStep | ClusterStep, turn: Turn): Promise<void> {
    const {cluster} = this;
    const {old, member} = turn;
    switch (step.kind) {
      case 'stop':
        return cluster.stop(member);
      case 'start':
        return cluster.start(member);
      case 'restart':
        await cluster.stop(member);
        return cluster.start(member);
      case 'replace-binary':
        member.release = step.release;
        return;
      case 'change-flags':
        member.flags = changedFlags(member.flags, step.change);
        return;
      case 'add-flag':
        member.added = {...member.added, [keyOf(step.flag)]: step.flag.value};
        return;
      case 'remove-flag':
        member.added = Object.fromEntries(Object.entries(member.added).filter(([key]) => key !== keyOf(step.flag)));
        return;
      case 'add-member': {
        turn.member = cluster.newMachine(old, step.release);
        const {peerUrls} = turn.member;
        const {members} = await this.request<MembersResponse>(old, '/etcdserverpb.Cluster/MemberAdd', {peerUrls});
        turn.others = members.filter((one) => one.peerUrls[0] !== peerUrls[0]);
        return;
      }
      case 'start-new-member':
        cluster.members = [...cluster.members, member];
        return cluster.start(member, turn.others);
      case 'move-leader':
        if ((await this.leader()) === old)
          await this.request(old, '/etcdserverpb.Maintenance/MoveLeader', {targetId: await this.idOf(member)});
        return;
      case 'remove-member':
        return this.remove(old, member);
      case 'update-peer-url':
        return this.request(member, '/etcdserverpb.Cluster/MemberUpdate', {
          id: await this.idOf(member),
          peerUrls: member.peerUrls,
        });
      default:
        return this.onCluster(step);
    }
  }

  private async onCluster(step: ClusterStep): Promise<void> {
    const first = must(this.cluster.members[0], 'a cluster has a member');
    switch (step.kind) {
      case 'check-endpoints':
        return this.untilEach('is not healthy', async ({endpoint, release}) => {
          // What `etcdctl endpoint health` reads.
          await call(endpoint, '/etcdserverpb.KV/Range', {key: 'health', countOnly: true});
          const {version} = await call<StatusResponse>(endpoint, '/etcdserverpb.Maintenance/Status');
          // A build from etcd's source can stand for a release.
          return version === release || !isReleased(version) ? undefined : `it runs ${version}`;
        });
      case 'check-alarms': {
        const [alarm] = (await this.request<AlarmResponse>(first, '/etcdserverpb.Maintenance/Alarm')).alarms;
        if (alarm !== undefined) throw new RehearsalFailed(`the alarm ${String(alarm.alarm).toUpperCase()} is set`);
        return;
      }
      case 'check-members':
        return this.untilEach('does not list the members as they are', async ({endpoint}) =>
          this.wrongIn((await call<MembersResponse>(endpoint, '/etcdserverpb.Cluster/MemberList')).members),
        );
      case 'check-cluster-version':
        return this.untilEach(`does not report the cluster version ${step.version}`, async ({endpoint}) => {
          const {etcdcluster} = await requestJson<{etcdcluster: string}>(endpoint, 'GET', '/version');
          return etcdcluster === step.version ? undefined : `it reports ${etcdcluster}`;
        });
      case 'downgrade':
        return this.request(first, '/etcdserverpb.Maintenance/Downgrade', {action: step.action, version: step.target});
      case 'check-storage-version':
        return this.untilEach(`does not report the storage version ${step.target}`, async ({endpoint}) => {
          const {storageVersion} = await call<StatusResponse>(endpoint, '/etcdserverpb.Maintenance/Status');
          return storageVersion === `${step.target}.0` ? undefined : `it reports ${storageVersion}`;
        });
      case 'wait':
        return sleepMs(step.seconds * 1000);
      case 'write':
        for (let i = 1; i <= step.count; i++)
          await this.request(first, '/etcdserverpb.KV/Put', {key: step.key, value: `${i}`});
        return;
      case 'delete':
        return this.request(first, '/etcdserverpb.KV/DeleteRange', {key: step.key});
      case 'delete-v2-keys':
        return this.cluster.until('the keys of the v2 API are not removed', async () => {
          type Listing = {readonly node: {readonly nodes?: readonly {readonly key: string}[]}};
          const {node} = await requestJson<Listing>(first.endpoint, 'GET', '/v2/keys/?quorum=true');
          for (const {key} of node.nodes ?? [])
            await requestJson(first.endpoint, 'DELETE', `/v2/keys/${encodeURIComponent(key.slice(1))}?recursive=true`);
        });
      default:
        return unreachable(step);
    }
  }

  private async remove(old: CopyMember, through: CopyMember): Promise<void> {
    const {cluster} = this;
    const id = await this.idOf(old);
    old.mayEnd = true;
    await cluster.until(`${old.name} is not removed`, async () => {
      // An attempt without an answer may have taken effect.
      const {members} = await call<MembersResponse>(through.endpoint, '/etcdserverpb.Cluster/MemberList');
      if (members.some((one) => one.id === id))
        await call(through.endpoint, '/etcdserverpb.Cluster/MemberRemove', {id});
    });
    cluster.members = cluster.members.filter((one) => one !== old);
    await cluster.stop(old);
  }

  private wrongIn(listed: readonly MemberMessage[]): string | undefined {
    const {members} = this.cluster;
    for (const member of members) {
      const {name} = member;
      const entry = listed.find(({peerUrls}) => hasUrlOf(peerUrls, member));
      if (entry === undefined || entry.name === '') return `${name} is missing, or has not started`;
      if (entry.isLearner) return `${name} is a learner`;
    }
    return listed.length === members.length ? undefined : `it lists ${listed.length} members`;
  }

  /** `wrongWith` returns what is not yet as it should be. */
  private async untilEach(what: string, wrongWith: (member: CopyMember) => Promise<string | undefined>): Promise<void> {
    for (const member of this.cluster.members)
      await this.cluster.until(`${member.name} on ${member.release} ${what}`, async () => {
        const wrong = await wrongWith(member);
        if (wrong !== undefined) throw new CallRejected(wrong);
      });
  }

  private request<T>({name, release, endpoint}: CopyMember, method: Method, fields: object = {}): Promise<T> {
    // etcd's own limit for a request is 7 s. An earlier end would repeat changes that are still under way.
    const patient = {...endpoint, commandMs: 10_000};
    const what = `${name} on ${release} does not accept ${method.split('/').at(-1)}`;
    return this.cluster.until(what, () => call<T>(patient, method, fields));
  }

  private async idOf(member: CopyMember): Promise<MemberId | undefined> {
    return (await this.request<StatusResponse>(member, '/etcdserverpb.Maintenance/Status')).header?.memberId;
  }

  private leader(): Promise<CopyMember> {
    return this.cluster.until('no member becomes the leader', async () => {
      for (const member of this.cluster.members) {
        const {header, leader} = await call<StatusResponse>(member.endpoint, '/etcdserverpb.Maintenance/Status');
        if (header?.memberId === leader) return member;
      }
      throw new CallRejected('each reports another one, or none');
    });
  }
}
