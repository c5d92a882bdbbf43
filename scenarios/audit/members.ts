// scenarios/audit/members.ts: the audit of the Cluster service. It adds, changes and removes members that never start. All members must list
// the result, and must reject changes that endanger the quorum. etcd documentation: "Runtime reconfiguration" and "Learner".

import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Call} from '../../server-core/client/client.ts';
import type {MemberAddResponse, MembersResponse} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {memberUpdateRequest} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {moveLeaderRequest} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {
  ERR_BAD_LEADER_TRANSFEREE,
  ERR_LEARNER_NOT_READY,
  ERR_MEMBER_BAD_URLS,
  ERR_MEMBER_NOT_FOUND,
  ERR_MEMBER_NOT_LEARNER,
  ERR_NOT_ENOUGH_STARTED,
  ERR_PEER_URL_EXISTS,
  ERR_TOO_MANY_LEARNERS,
  ERR_UNHEALTHY,
} from '../../server-core/rpctypes/errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import type {Rpc} from './calls.ts';
import {type Expected, expectEqual, expectResult, forbidden, OK} from './expect.ts';

type Listed = MembersResponse['members'][number];

const NOT_FOUND = ERR_MEMBER_NOT_FOUND.message;
const URL_EXISTS = ERR_PEER_URL_EXISTS.message;
const NOT_STARTED = ERR_NOT_ENOUGH_STARTED.message;
const UNHEALTHY = ERR_UNHEALTHY.message;
const BAD_URLS = [[], ['127.0.0.1:1'], ['ftp://127.0.0.1:1'], ['http://127.0.0.1'], ['http://127.0.0.1:1/path']];
/** A peer is treated as connected after 5 s. etcd: HealthInterval. */
const CONNECTED_US = 6 * SECOND_US;
const ACTIONS = 16;
const BUSY_TRIES = 2;
const NEVER_ADDED = '00000000000000aa';

const quorumOf = (count: number): number => Math.floor(count / 2) + 1;
const hasStarted = ({name}: Listed): boolean => name !== '';
const textsOf = (members: readonly Listed[]): string[] =>
  members.map((one) => [one.id, one.name, one.peerUrls, one.clientUrls, one.isLearner ? 'learner' : 'voter'].join(' '));

export class MemberAudit implements Audit {
  private readonly auditor: Auditor;
  private readonly switches;
  private members: readonly Listed[] = [];
  /** Removed, or never added. */
  private readonly unknownIds = [NEVER_ADDED];
  private urlCount = 0;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    this.switches = switchesOf(MEMBERSHIP_CHANGES, auditor.cluster.release);
  }

  *round(): Fiber<void> {
    const {auditor} = this;
    if (this.members.length === 0) yield* auditor.parts.opening(() => this.begin());
    yield* auditor.sleep(CONNECTED_US);
    yield* auditor.parts.each({
      health: () => this.checkHealth(),
      move: () => this.moveLeaderToStopped(),
      updates: () => this.updateTogether(),
    });
    yield* auditor.draw(ACTIONS, [
      [5, () => this.add()],
      [4, () => this.update()],
      [3, () => this.remove(this.pickId())],
      [this.switches.knowsLearners ? 2 : 0, () => this.promote()],
      [
        1,
        () => auditor.call('Cluster/MemberAdd', {peerUrls: auditor.random.pick(BAD_URLS)}, ERR_MEMBER_BAD_URLS.message),
      ],
    ]);
    // The next round may lack a member, and needs a quorum without it.
    for (const {id} of this.voters.filter((voter) => !hasStarted(voter))) yield* this.remove(id);
  }

  *review(): Fiber<void> {
    const {auditor} = this;
    yield* auditor.sync();
    for (const member of auditor.cluster.running()) {
      if (!auditor.parts.keeps('list')) continue;
      const {members} = yield* auditor.ask<MembersResponse>('Cluster/MemberList', {}, {member});
      this.compare('member-list', `the member list of ${member}`, members);
    }
  }

  *finish(): Fiber<void> {
    for (const {id} of this.members.filter((member) => !hasStarted(member))) yield* this.remove(id);
    yield* this.auditor.parts.optional('busy leader', () => this.askBusyLeader());
  }

  private *begin(): Fiber<void> {
    this.members = (yield* this.auditor.ask<MembersResponse>('Cluster/MemberList', {})).members;
  }

  private *checkHealth(): Fiber<void> {
    const {status} = yield* this.auditor.ask<{status: string}>('Health/Check', {});
    expectEqual('grpc-health', 'the gRPC health of a member', status, 'serving');
  }

  private get voters(): readonly Listed[] {
    return this.members.filter(({isLearner}) => !isLearner);
  }

  /** A leader rejects writes during a transfer, and gives the transfer up after an election timeout. Raft thesis 3.10. */
  private *moveLeaderToStopped(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    const target = this.voters.find((voter) => hasStarted(voter) && !running().includes(voter.name));
    if (target === undefined) return;
    const member = yield* auditor.leader();
    const call = {
      method: '/etcdserverpb.Maintenance/MoveLeader',
      request: moveLeaderRequest.make({targetId: target.id}),
      timeoutUs: settings.electionUs + settings.delayUsMax,
      isRepeatable: false,
    } as const;
    const others = this.voters.filter(({name}) => name !== member && running().includes(name));
    if (others.length > 0 && auditor.oneIn(2)) return yield* this.moveTwice(member, call, auditor.random.pick(others));
    const moved = yield* auditor.unrecorded(member).call(call);
    if (moved.kind === 'ok')
      throw forbidden('move-to-stopped-member', 'the leadership was moved to a member that does not run');
    yield* auditor.operate({kind: 'delete-range', key: 'am'}, OK, {member});
  }

  /** A second transfer replaces one that is in progress. etcd: stepLeader, MsgTransferLeader. */
  private *moveTwice(leader: string, first: Call, {id, name}: Listed): Fiber<void> {
    const {auditor} = this;
    const client = auditor.unrecorded(leader);
    const awaitFirst = auditor.beside(client.call(first));
    yield* auditor.sleep(auditor.cluster.settings.electionUs / 4);
    const result = yield* client.call({...first, request: moveLeaderRequest.make({targetId: id})});
    expectResult(
      'concurrent-move',
      'a transfer of leadership during another one',
      result.kind === 'ok' ? undefined : result.message,
      OK,
    );
    yield* awaitFirst();
    // No step, but the term may change.
    yield* auditor.perform();
    expectEqual('leader-after-two-moves', 'the leader after two transfers', yield* auditor.leader(), name);
  }

  /** A leader drops a change while another one is not applied, so any answer is right; the rules of raft judge what it does. Raft thesis 4.1. */
  private *updateTogether(): Fiber<void> {
    const {auditor} = this;
    const client = auditor.unrecorded(yield* auditor.leader());
    const timeoutUs = auditor.cluster.settings.delayUsMax;
    const ends = this.voters.slice(0, 2).map(({id, peerUrls}) => {
      const request = memberUpdateRequest.make({id, peerUrls});
      return auditor.beside(
        client.call({method: '/etcdserverpb.Cluster/MemberUpdate', request, timeoutUs, isRepeatable: false}),
      );
    });
    for (const end of ends) yield* end();
    yield* auditor.sleep(SECOND_US);
  }

  /** A change that a follower has acknowledged holds also for a leader that has not applied it yet, because it defragments. */
  private *askBusyLeader(): Fiber<void> {
    const {auditor, switches} = this;
    const running = auditor.cluster.running();
    const hasLearner = this.members.length > this.voters.length;
    if (running.length < 3 || hasLearner || !switches.knowsLearners || switches.promotesUnknownLearner) return;
    yield* auditor.sleep(CONNECTED_US);
    const leader = {member: yield* auditor.leader()};
    const follower = {member: auditor.random.pick(running.filter((name) => name !== leader.member))};
    for (let count = 0; count < BUSY_TRIES; count++) {
      const work = [
        ...Array.from({length: 3}, () => auditor.ask('Maintenance/Defragment', {}, leader)),
        auditor.operate({kind: 'delete-range', key: 'am'}, OK, follower),
      ].map((request) => auditor.beside(request));
      // The leader must wait for its database before it comes to the change.
      yield* auditor.sleep(1_000);
      const request = {peerUrls: [this.freshUrl()], isLearner: true};
      const {member} = yield* auditor.ask<MemberAddResponse>('Cluster/MemberAdd', request, follower);
      yield* auditor.call('Cluster/MemberPromote', {id: member?.id}, ERR_LEARNER_NOT_READY.message, leader);
      for (const end of work) yield* end();
      yield* auditor.sleep(SECOND_US);
      yield* auditor.call('Maintenance/MoveLeader', {targetId: member?.id}, ERR_BAD_LEADER_TRANSFEREE.message, leader);
      yield* auditor.ask('Cluster/MemberRemove', {id: member?.id}, leader);
      yield* auditor.sleep(SECOND_US);
    }
  }

  private compare(id: string, what: string, members: readonly Listed[]): void {
    const [got, expected] = [textsOf(members), textsOf(this.members).sort()];
    const only = (these: string[], others: string[]) => these.filter((text) => !others.includes(text));
    expectEqual(`${id}-entries`, `what differs in ${what}`, only(got, expected), only(expected, got));
    expectEqual(`${id}-order`, what, got, expected);
  }

  private pickId(): string {
    const {auditor, members} = this;
    const added = members.filter((member) => !hasStarted(member));
    if (auditor.oneIn(5)) return auditor.random.pick(this.unknownIds);
    return auditor.random.pick(added.length === 0 || auditor.oneIn(3) ? members : added).id;
  }

  /** Nothing listens at these addresses of the local machine. */
  private freshUrl(): string {
    return `http://127.0.0.${100 + (this.urlCount % 100)}:${1 + Math.floor(this.urlCount++ / 100)}`;
  }

  private drawUrls(): string[] {
    const {auditor} = this;
    const first = auditor.oneIn(4)
      ? auditor.random.pick(this.members.flatMap(({peerUrls}) => peerUrls))
      : this.freshUrl();
    return (auditor.oneIn(3) ? [first, this.freshUrl()] : [first]).sort();
  }

  private isTaken(urls: readonly string[], exceptId?: string): boolean {
    return this.members.some(({id, peerUrls}) => id !== exceptId && peerUrls.some((url) => urls.includes(url)));
  }

  /** `changed`: the members after a success. */
  private *change<T extends MembersResponse>(
    [rpc, fields]: readonly [Rpc, object],
    expected: Expected,
    changed: (response: T) => readonly Listed[],
  ): Fiber<void> {
    const response = yield* this.auditor.call<T>(rpc, fields, expected);
    if (response !== undefined) {
      this.members = changed(response);
      this.compare(rpc, `the response to ${rpc}`, response.members);
    }
    // The id of a new member depends on its URLs and the second. And a leader drops a change until it has finished the last one.
    yield* this.auditor.sleep(SECOND_US);
    yield* this.review();
  }

  private *add(): Fiber<void> {
    const isLearner = this.switches.knowsLearners && this.auditor.oneIn(2);
    // A single member accepts a second voter, and has no quorum until that one starts.
    if (!isLearner && this.voters.length === 1) return;
    const request = {peerUrls: this.drawUrls(), isLearner};
    yield* this.change<MemberAddResponse>(['Cluster/MemberAdd', request], this.resultOfAdding(request), ({member}) => {
      const added = member === undefined ? [] : [{id: member.id, name: '', clientUrls: [], ...request}];
      return [...this.members, ...added];
    });
  }

  /** etcd: mayAddMember, ValidateConfigurationChange. */
  private resultOfAdding({peerUrls, isLearner}: Pick<Listed, 'peerUrls' | 'isLearner'>): Expected {
    const {voters, members} = this;
    const {running, settings} = this.auditor.cluster;
    const quorum = quorumOf(voters.length + 1);
    if (!isLearner && voters.filter(hasStarted).length < quorum) return NOT_STARTED;
    if (running().length < Math.min(quorum, voters.length)) return UNHEALTHY;
    const isFull = isLearner && members.length - voters.length >= settings.maxLearners;
    const result = this.isTaken(peerUrls) ? URL_EXISTS : isFull ? ERR_TOO_MANY_LEARNERS.message : OK;
    // Without the fix of #21640, all voters must be connected. The search for a cause also runs older releases with it.
    return running().length < voters.length && !this.switches.addNeedsQuorum ? [UNHEALTHY, result] : result;
  }

  private *update(): Fiber<void> {
    const id = this.pickId();
    const member = this.members.find((one) => one.id === id);
    if (member?.isLearner === true && !this.switches.updateKeepsLearner) return;
    const drawn = this.drawUrls();
    const expected = member === undefined ? NOT_FOUND : this.isTaken(drawn, id) ? URL_EXISTS : OK;
    // Members that run must stay reachable.
    const peerUrls = expected === OK && member !== undefined && hasStarted(member) ? member.peerUrls : drawn;
    const changed = () => this.members.map((one) => (one === member ? {...one, peerUrls} : one));
    yield* this.change(['Cluster/MemberUpdate', {id, peerUrls}], expected, changed);
  }

  /** Members that have started stay: their removal is requested only if it must be rejected. */
  private *remove(id: string): Fiber<void> {
    const member = this.members.find((one) => one.id === id);
    const expected = member === undefined ? NOT_FOUND : this.resultOfRemoving(member);
    if (expected === OK && member !== undefined && hasStarted(member)) return;
    yield* this.change(['Cluster/MemberRemove', {id}], expected, () => this.members.filter((one) => one !== member));
    if (expected === OK) this.unknownIds.push(id);
  }

  /** etcd: mayRemoveMember. */
  private resultOfRemoving(member: Listed): string {
    const running = this.auditor.cluster.running();
    const others = this.voters.filter((voter) => voter !== member);
    if (member.isLearner) return OK;
    if (others.filter(hasStarted).length < quorumOf(others.length)) return NOT_STARTED;
    return running.includes(member.name) && running.length - 1 < quorumOf(others.length) ? UNHEALTHY : OK;
  }

  private *promote(): Fiber<void> {
    const id = this.pickId();
    const member = this.members.find((one) => one.id === id);
    // A follower repeats a promotion that would endanger the quorum until its timeout.
    if (this.voters.some((voter) => !hasStarted(voter)) || (member?.isLearner === true && hasStarted(member))) return;
    // So does a follower of these releases with the id of a removed member. etcd: PromoteMember, ErrIDRemoved.
    if (this.switches.promotesUnknownLearner && member === undefined && id !== NEVER_ADDED) return;
    const ofKnown = member?.isLearner === true ? ERR_LEARNER_NOT_READY.message : ERR_MEMBER_NOT_LEARNER.message;
    yield* this.change(['Cluster/MemberPromote', {id}], member === undefined ? NOT_FOUND : ofKnown, () => this.members);
  }
}
