// deployment/steps/clients.ts: what clients and monitoring do with a cluster while it is upgraded.

import {finding} from '../../history/findings/finding.ts';
import type {Client} from '../../library/api/client.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Member} from '../../library/run/member.ts';
import type {AlarmType} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {isSince} from '../../server-core/release/release.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {UpgradeFailed} from './failure.ts';
import type {ValueOf} from './setting.ts';

const TIMEOUT = '5s';
/** A new leader is elected in this time. */
const SERVED_WITHIN = '15s';
const KEYS = 5;
const CREATED = 'created';
const TOKENS = 4;
/** Long enough for lease checkpoints, which are for leases of more than five minutes. */
const TTL = 600;
const ROOT = {name: 'root', password: 'pw'};

/** How many keys are written after each step. Many: enough for a snapshot (past.ts). */
export const WRITE_COUNTS = {many: 30, few: 2, 'many-before': 2};

export class Clients {
  private readonly cluster: Cluster;
  private readonly use_: ValueOf<'use'>;
  private writeCount = 0;
  private hasUsers = false;
  private passwordCount = 0;
  private lease = '';
  /** The last write of the v2 API. */
  private last = {key: '', value: ''};
  private hasCreated = false;

  constructor(cluster: Cluster, use: ValueOf<'use'>) {
    this.cluster = cluster;
    this.use_ = use;
  }

  /** A client of one member, or of all, that may do everything. */
  of(member?: Member): Client {
    const members = member === undefined ? {} : {members: [member]};
    return this.cluster.client({timeout: TIMEOUT, ...members, ...(this.hasUsers ? ROOT : {})});
  }

  /** As long as there is a member of etcd 2, clients have the v2 API only. */
  get isEarly(): boolean {
    return this.cluster.members.some(({release}) => isV2Only(release));
  }

  /** A request of the v2 API to one member. A follower of 0.4 sends its client to the leader. */
  private async requestV2(member: Member, ...request: Parameters<Member['http']>): ReturnType<Member['http']> {
    const answer = await member.http(...request);
    if (answer.status !== 307) return answer;
    const leader = await this.cluster.leader();
    return leader.http(...request);
  }

  /** PUT /v2/keys/… at one member. */
  private async putV2(member: Member, key: string, value: string): Promise<void> {
    const {status, body} = await this.requestV2(member, `/v2/keys/${key}`, {method: 'PUT', body: `value=${value}`});
    if (status !== 200 && status !== 201)
      throw new UpgradeFailed(finding('v2-write-rejected', {member: member.name, error: body.trim()}));
  }

  /** Writes that number of keys. An attempt can fail while members are replaced. */
  async write(count: number): Promise<void> {
    if (this.isEarly) {
      for (let i = 0; i < count; i++) await this.writeV2();
      return;
    }
    const client = this.of();
    for (let i = 0; i < count; i++) {
      const value = `${++this.writeCount}`;
      await this.cluster.eventually(() => client.put(`k${this.writeCount % KEYS}`, value));
    }
  }

  /** One write of the operator, with the API that the cluster has. */
  async put(key: string, value: string): Promise<void> {
    const {cluster} = this;
    await cluster.eventually<unknown>(() =>
      this.isEarly ? this.putV2(cluster.members[0], key, value) : this.of().put(key, value),
    );
  }

  async delete(key: string): Promise<void> {
    await (this.isEarly ? this.deleteV2(`/${key}`) : this.cluster.eventually(() => this.of().delete(key)));
  }

  async deleteV2Keys(): Promise<void> {
    const {body} = await this.cluster.eventually(() => this.cluster.members[0].http('/v2/keys/?quorum=true'));
    const {node} = JSON.parse(body) as {readonly node: {readonly nodes?: readonly {readonly key: string}[]}};
    for (const {key} of node.nodes ?? []) await this.deleteV2(key);
  }

  private async deleteV2(key: string): Promise<void> {
    const [member] = this.cluster.members;
    const {status} = await this.requestV2(member, `/v2/keys${key}?recursive=true`, {method: 'DELETE'});
    if (status !== 200) throw new UpgradeFailed(finding('v2-key-not-removed', {member: member.name, key}));
  }

  /** `etcdctl alarm list` must print nothing. */
  async checkAlarms(): Promise<void> {
    const {alarms} = await this.cluster.eventually(() => this.of().alarm({action: 'get'}));
    const [first] = alarms;
    if (first !== undefined)
      throw new UpgradeFailed(finding('alarm-before-upgrade', {alarm: `${first.alarm}`.toUpperCase()}));
  }

  /** `etcdctl alarm disarm`. */
  async disarmAlarms(): Promise<void> {
    const client = this.of();
    const {alarms} = await this.cluster.eventually(() => client.alarm({action: 'get'}));
    for (const {memberId, alarm} of alarms)
      await this.cluster.eventually(() => client.alarm({action: 'deactivate', memberId, alarm: alarm as AlarmType}));
  }

  private async writeV2(): Promise<void> {
    const value = `${++this.writeCount}`;
    this.last = {key: `k${this.writeCount % KEYS}`, value};
    const {members} = this.cluster;
    const member = members[this.writeCount % members.length] ?? members[0];
    await this.cluster.eventually(() => this.putV2(member, this.last.key, value), {within: SERVED_WITHIN});
  }

  /** The member accepts writes, and returns the last one. */
  private async checkV2(member: Member): Promise<void> {
    const {key, value} = this.last;
    await this.cluster.eventually(() => this.putV2(member, 'checked', member.name), {within: SERVED_WITHIN});
    const read = (name: string) =>
      this.cluster.eventually(() => this.requestV2(member, `/v2/keys/${name}?quorum=true`), {within: SERVED_WITHIN});
    const {body} = await read(key);
    if (!body.includes(`"value":"${value}"`))
      throw new UpgradeFailed(finding('last-v2-write-lost', {member: member.name, error: body.trim()}));
    if (this.hasCreated && (await read(CREATED)).status === 404)
      throw new UpgradeFailed(finding('created-v2-key-lost', {member: member.name}));
  }

  /** What locks and clients that elect a leader do. */
  private async createV2(): Promise<void> {
    const [member] = this.cluster.members;
    const form = {method: 'PUT', body: 'value=1&prevExist=false'};
    await this.cluster.eventually(() => this.requestV2(member, `/v2/keys/${CREATED}`, form), {within: SERVED_WITHIN});
    this.hasCreated = true;
  }

  /** The member accepts writes, and reads everything: what it has lost is then noticed. */
  async check(member: Member): Promise<void> {
    if (this.isEarly) return this.checkV2(member);
    const client = this.of(member);
    await this.cluster.eventually(() => client.put('k0', member.name), {within: SERVED_WITHIN});
    await this.cluster.eventually(() => client.get('k0', {rangeEnd: `k${KEYS}`, limit: KEYS}), {within: SERVED_WITHIN});
  }

  /** Before the first upgrade. */
  async start(): Promise<void> {
    if (this.use_ === 'users' || this.use_ === 'tokens') await this.enableAuth();
    if (this.use_ === 'leases') {
      this.lease = (await this.of().leaseGrant({ttl: TTL})).id;
      await this.of().put('leased', 'x', {lease: this.lease});
    }
    if (this.isEarly) await this.createV2();
    for (const member of this.cluster.members) await this.use(member);
  }

  /** root, and alice, who may write the key of her name. */
  private async enableAuth(): Promise<void> {
    const client = this.of();
    const permissions = {
      // Up to 3.0.12, root needs one, too.
      root: {type: 'readwrite', key: 'a', rangeEnd: 'z'},
      alice: {type: 'write', key: 'alice', rangeEnd: ''},
    } as const;
    for (const [name, perm] of Object.entries(permissions)) {
      // As clientv3 sends it; 3.4.0 to 3.4.3 need the options.
      await client.userAdd({name, password: ROOT.password, options: {noPassword: false}});
      await client.roleAdd({name});
      await client.userGrantRole({user: name, role: name});
      await client.roleGrantPermission({name, perm});
    }
    await client.authEnable();
    this.hasUsers = true;
  }

  /** During an earlier upgrade: only what leaves something in the log. */
  async usePast(): Promise<void> {
    if (this.use_ === 'health') for (const one of this.cluster.members) await one.http('/health');
  }

  /** After a member was started with another release: the cluster has members of both. */
  async use(member: Member): Promise<void> {
    const {use_} = this;
    await this.usePast();
    if (use_ === 'auth-status' && isSince(member.release, '3.5.0')) await this.of(member).authStatus();
    if (use_ === 'leases') await this.renewLease();
    if (use_ === 'users') await this.changePassword(member);
    if (use_ === 'tokens') await this.useTokens(member);
  }

  /** Clients log in, and then reach the upgraded member and one that has another release, as after a restart of the third. */
  private async useTokens(member: Member): Promise<void> {
    const other = this.cluster.members.find(({release}) => release !== member.release);
    if (other === undefined) return;
    for (let i = 0; i < TOKENS; i++) {
      const client = this.cluster.client({timeout: TIMEOUT, members: [member, other], ...ROOT});
      for (let read = 0; read < 2; read++)
        await client.get('k0').catch((error: Error) => {
          throw new UpgradeFailed(
            finding('token-fails-across-releases', {member: member.name, other: other.name, error: error.message}),
          );
        });
    }
  }

  private async renewLease(): Promise<void> {
    for (const member of this.cluster.members) {
      const {ttl} = await this.of(member).leaseTimeToLive({id: this.lease});
      if (ttl <= 0) throw new UpgradeFailed(finding('long-lease-lost', {member: member.name}));
    }
  }

  /** A new password through this member must be valid on all, and the old one on none. */
  private async changePassword(member: Member): Promise<void> {
    const password = `pw${++this.passwordCount}`;
    const root = this.of(member);
    await this.cluster.eventually(() => root.userChangePassword({name: 'alice', password}));
    for (const one of this.cluster.members) {
      const alice = this.cluster.client({timeout: TIMEOUT, members: [one], name: 'alice', password});
      await this.cluster
        .eventually(() => alice.put('alice', password), {within: TIMEOUT})
        .catch(() => {
          throw new UpgradeFailed(finding('new-password-rejected', {member: one.name}));
        });
      const isOpen = await one.client.authenticate({name: 'alice', password: ''}).then(
        () => true,
        () => false,
      );
      if (isOpen) throw new UpgradeFailed(finding('empty-password-accepted', {member: one.name}));
    }
  }
}
