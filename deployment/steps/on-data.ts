// deployment/steps/on-data.ts: how one simulated upgrade begins on copies of the user's data directories, and what these must still serve after each move.
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {finding} from '../../history/findings/finding.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {AlarmType} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Clients} from './clients.ts';
import {WRITE_COUNTS} from './clients.ts';
import type {Executor, StartAll} from './execute.ts';
import {UpgradeFailed} from './failure.ts';
import type {Stage} from './route.ts';
import {SNAPSHOT_SOON} from './route.ts';
import type {Setting} from './setting.ts';
import {startNewestFirst} from './start-order.ts';

/**
 * What happens to the data before and between the steps of the plan.
 * `as-it-is`: nothing; no start and no write that the plan does not contain.
 * `in-use`: the members continue with their present release, and clients write. For that the copies need a start, which can repair them.
 * `after-snapshot`: the same, and so much is written before the upgrade that each member takes a raft snapshot.
 */
export type DataLife = 'as-it-is' | 'in-use' | 'after-snapshot';

/** A setting, and what only runs on the user's data have. */
export interface DataSetting extends Setting {
  /** Default: `as-it-is`. */
  readonly life?: DataLife;
  /** The members take their turns in a fixed order, which ignores the leader and begins with the one at this index. Every other round has the opposite order. */
  readonly firstMember?: number;
  /** The run ends with the last step of the plan. */
  readonly skipsExamination?: true;
  /** The examination adds no member, which would need room for another database. */
  readonly skipsNewMember?: true;
}

export class OnData {
  readonly life: DataLife;
  private readonly executor: Executor;
  private readonly cluster: Cluster;
  private readonly clients: Clients;
  private readonly data: readonly MemberData[];
  private servedV2Keys = false;

  constructor(executor: Executor, clients: Clients, data: readonly MemberData[], {life = 'as-it-is'}: DataSetting) {
    this.life = life;
    this.executor = executor;
    this.cluster = executor.cluster;
    this.clients = clients;
    this.data = data;
  }

  /** Everything before the first step of the plan. */
  async begin(): Promise<void> {
    const {life, clients} = this;
    if (life === 'as-it-is') {
      this.executor.firstStart = this.startAll;
      return;
    }
    await this.startAll((member) => {
      const {flags, release} = member;
      const soon = {[`${release}:snapshot-count`]: SNAPSHOT_SOON.snapshotCount};
      member.launch(life === 'after-snapshot' ? {flags: soon} : {});
      member.flags = flags;
    });
    await clients.write(life === 'after-snapshot' ? SNAPSHOT_SOON.writeCount : WRITE_COUNTS.few);
    // The upgrade itself has the user's --snapshot-count.
    if (life === 'after-snapshot') for (const member of this.cluster.members) await member.restart();
    this.servedV2Keys = await this.listsV2Keys();
  }

  /** Clients that could read keys of the v2 API still can, unless these stages have removed them. */
  async checkV2Keys(before: readonly Stage[]): Promise<void> {
    if (!this.servedV2Keys || before.some(({emptiesV2}) => emptiesV2 === true)) return;
    for (const member of this.cluster.members) {
      const {status} = await member.http('/v2/keys/');
      if (status === 404) throw new UpgradeFailed(finding('v2-api-not-served', {member: member.name}));
    }
  }

  /** Without `quorum=true`, the request leaves nothing in the log. A member that rejects it has users of the v2 API. */
  private async listsV2Keys(): Promise<boolean> {
    const {status, body} = await this.cluster.members[0].http('/v2/keys/');
    if (status !== 200) return status === 401;
    return (JSON.parse(body) as {readonly node: {readonly nodes?: unknown}}).node.nodes !== undefined;
  }

  private readonly startAll: StartAll = async (launch) => {
    await startNewestFirst(this.cluster, this.data, launch);
    await this.endStates();
  };

  /** The answer is for a cluster without learners, and old files can have an alarm that it has no more. Without these, nothing is written. */
  private async endStates(): Promise<void> {
    const {cluster} = this;
    const client = this.clients.of();
    const {inside} = cluster.port;
    const alarms =
      inside === undefined
        ? (await cluster.eventually(() => client.alarm({action: 'get'}))).alarms
        : cluster.members.flatMap(({name}) => inside.server(name)?.applier.alarms.list('none') ?? []);
    for (const {memberId, alarm} of alarms)
      await cluster.eventually(() => client.alarm({action: 'deactivate', memberId, alarm: alarm as AlarmType}));
    const {members} = await cluster.eventually(() => client.memberList());
    const isSimulated = (urls: readonly string[]): boolean =>
      cluster.members.some(({peerUrl}) => urls.includes(peerUrl));
    for (const {id, isLearner, peerUrls} of members)
      if (isLearner && !isSimulated(peerUrls)) await cluster.eventually(() => client.memberRemove({id}));
  }
}
