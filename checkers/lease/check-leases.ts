// checkers/lease/check-leases.ts: what members answer about leases: they last as long as they are renewed, and end soon after that, with their keys.
// Each check applies only where the history proves what the answering member knew. See etcd's rpc.proto, service Lease.

import {z} from 'zod';
import {SECOND_US} from '../../base/time-units.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {LeaseLog} from '../../history/lease-log.ts';
import type {KeyValue} from '../../history/operation.ts';
import type {FinalState} from '../kv/etcd-history.ts';
import {MemberKnowledge} from '../member-knowledge.ts';
import {stepsMade} from '../models/steps-made.ts';
import {type LeaseEvents, LeaseTimes} from './lease-times.ts';

export interface LeaseCallEvidence extends Omit<LeaseEvents, 'leases'> {
  readonly leases?: readonly LeaseLog[] | undefined;
  readonly finals?: readonly FinalState[] | undefined;
  readonly settled?: {readonly atUs: number} | undefined;
}

/** A keep-alive reaches the leader within this time, in a cluster without faults. */
const RENEWAL_US_MAX = 1_000_000;
/** The leader applies an entry at most this much later than a follower, in a cluster without faults. */
const APPLY_US_MAX = 1_000_000;
/** The longest duration of Go, which a member without expiry times has for each lease. */
const ENDLESS_S = 9_223_372_036;
const TIME_TO_LIVE = 'Lease/LeaseTimeToLive';

/** One finding at most for each rule. */
export function checkLeases(evidence: LeaseCallEvidence): Finding[] {
  const {leases = [], earlierLeases = []} = evidence;
  if (leases.length + earlierLeases.length === 0) return [];
  const facts = new Facts(evidence);
  const rules = [lateAttachments, remainingKeys, renewals, ...CALL_RULES];
  return rules.flatMap((rule) => [...rule(facts)].slice(0, 1));
}

/** The history, and what a member had certainly applied. */
class Facts {
  readonly evidence: LeaseCallEvidence;
  readonly times: LeaseTimes;
  /** Leases that members renewed for their clients, which is not recorded. */
  readonly keptByMembers: ReadonlySet<string>;
  /** Keep-alives whose stream ended before their response. */
  private readonly unanswered: readonly LoggedCall[];
  readonly knowledge: MemberKnowledge;

  constructor(evidence: LeaseCallEvidence) {
    this.evidence = evidence;
    this.times = new LeaseTimes({...evidence, leases: evidence.leases ?? []});
    this.keptByMembers = new Set((evidence.calls ?? []).flatMap(({method, request}) => sessionOf(method, request)));
    this.unanswered = (evidence.calls ?? []).filter(
      ({method, request}) => method === 'Lease/LeaseKeepAlive' && request['id'] !== undefined,
    );
    this.knowledge = new MemberKnowledge(evidence.operations, evidence.timeline);
  }

  /** Had every member that can have answered as the leader applied what was acknowledged until `sinceUs`? */
  haveLeadersApplied(sinceUs: number, callUs: number, returnUs: number): boolean {
    const leaders = this.times.leadership.answering(callUs, returnUs);
    return leaders.length > 0 && leaders.every((one) => this.knowledge.hasApplied(one, sinceUs, callUs, returnUs));
  }

  /** Must the leader find the lease in this time? A sole leader has all grants, but a former one may lack some. */
  mustFind(log: LeaseLog, callUs: number, returnUs: number): boolean {
    if (log.grantedUs === undefined || !this.isAlive(log, callUs, returnUs)) return false;
    const isSole = this.times.leadership.soleLeader(callUs, returnUs) !== undefined;
    return isSole || this.haveLeadersApplied(log.grantedUs, callUs, returnUs);
  }

  /** The successful revocation of a lease whose id was granted only once. */
  revocationOf(lease: string): {readonly id: number; readonly returnUs: number} | undefined {
    const [log, ...others] = this.times.logsOf(lease);
    if (log === undefined || others.length > 0) return undefined;
    // An earlier one was of a lease with this id in the snapshot from which the cluster began.
    const revoked = this.times
      .revocationsOf(lease)
      .find(({outcome, callUs}) => outcome.kind === 'ok' && callUs >= log.calledUs);
    return revoked?.returnUs === undefined ? undefined : {id: revoked.id, returnUs: revoked.returnUs};
  }

  /** Is its TTL over at the leader, whatever clients sent before? */
  hasExpired(log: LeaseLog, leader: string, atUs: number): boolean {
    const {lease, grantedUs, renewals: all, ttl} = log;
    if (this.times.logsOf(lease).length !== 1 || this.keptByMembers.has(lease) || grantedUs === undefined) return false;
    const earlier = all.filter(({sentUs}) => sentUs < atUs).map(({returnUs}) => returnUs);
    if (atUs <= Math.max(grantedUs, ...earlier) + ttl * SECOND_US) return false;
    const {leadership} = this.times;
    const mayHaveRenewed = ({request, callUs}: LoggedCall): boolean =>
      request['id'] === lease &&
      (atUs <= callUs + RENEWAL_US_MAX + ttl * SECOND_US || leadership.disturbedUntil(callUs, atUs) !== undefined);
    if (this.unanswered.some(mayHaveRenewed)) return false;
    // The TTL begins when the leader applies the grant, and a follower can answer before that.
    const beganUs = atUs - ttl * SECOND_US;
    if (beganUs < grantedUs + APPLY_US_MAX && !this.knowledge.hasApplied(leader, grantedUs, beganUs, atUs))
      return false;
    // What happened before the last renewal has no effect on the end.
    const renewed = all.findLast((one) => one.ttl > 0 && one.returnUs < atUs);
    return leadership.disturbedUntil(renewed?.sentUs ?? log.calledUs, atUs) === undefined;
  }

  /** Did the lease exist during the whole time, with certainty? */
  isAlive(log: LeaseLog, fromUs: number, untilUs: number): boolean {
    if (this.times.logsOf(log.lease).length !== 1 || log.grantedUs === undefined) return false;
    return log.grantedUs <= fromUs && this.times.earliestEndUs(log) > untilUs;
  }
}

/** No key is attached to a lease after a client's revocation has returned. */
function* lateAttachments(facts: Facts): Generator<Finding> {
  for (const operation of facts.evidence.operations) {
    const {id, callUs, returnUs: atUs, outcome, request} = operation;
    if (outcome.kind !== 'ok') continue;
    for (const step of stepsMade(request, outcome.response)) {
      if (step.kind !== 'put' || step.lease === undefined) continue;
      const {key, lease} = step;
      const revoked = facts.revocationOf(lease);
      if (revoked === undefined || revoked.returnUs >= callUs) continue;
      const shown = {operation, revokedBy: revoked.id};
      yield finding('key-attached-to-revoked-lease', {...shown, key, lease, atUs, operations: [id, revoked.id]});
    }
  }
}

/** Keys of a lease that must have ended long ago. */
function* remainingKeys({evidence, times}: Facts): Generator<Finding> {
  const {operations, finals = [], settled} = evidence;
  const lateIn = (kvs: readonly KeyValue[], atUs: number) => {
    const kv = kvs.find(({lease}) => lease !== undefined && times.latestEndUs(lease) < atUs);
    if (kv?.lease === undefined) return undefined;
    return {key: kv.key, lease: kv.lease, lateUs: atUs - times.latestEndUs(kv.lease)};
  };
  for (const {id, callUs, outcome, request, returnUs} of operations) {
    if (outcome.kind !== 'ok' || request.kind !== 'range' || outcome.response.kind !== 'range') continue;
    if (request.serializable === true || (request.revision ?? 0) > 0) continue;
    const late = lateIn(outcome.response.kvs, callUs);
    if (late !== undefined) {
      const {member} = outcome.response;
      yield finding('lease-expired-late', {...late, readBy: id, member, atUs: returnUs, operations: [id]});
    }
  }
  if (settled === undefined) return;
  for (const {member, kvs} of finals) {
    const late = lateIn(kvs, settled.atUs);
    if (late !== undefined) yield finding('lease-expired-late', {...late, member, atUs: settled.atUs});
  }
}

/** The lease of a session in a call of the Lock or Election service. */
function sessionOf(method: string, request: unknown): string[] {
  if (!method.startsWith('Lock/') && !method.startsWith('Election/')) return [];
  const {data} = sessionRequest.safeParse(request);
  return [data?.lease, data?.leader?.lease].filter((lease) => lease !== undefined);
}

/** Keep-alives of leases that certainly existed, or certainly did not. */
function* renewals(facts: Facts): Generator<Finding> {
  const {evidence, times} = facts;
  for (const log of evidence.leases ?? []) {
    const revoked = facts.revocationOf(log.lease);
    for (const {sentUs, returnUs, ttl} of log.renewals) {
      const leader = times.leadership.soleLeader(sentUs, returnUs);
      const seen = {lease: log.lease, member: leader, atUs: returnUs};
      if (ttl === 0 && facts.mustFind(log, sentUs, returnUs)) {
        yield finding('lease-ended-early', {...seen, missedBy: 'keep-alive'});
      }
      // A new leader gives all leases their time again.
      if (ttl > 0 && leader !== undefined && facts.hasExpired(log, leader, sentUs)) {
        yield finding('expired-lease-renewed', seen);
      }
      if (ttl === 0 || revoked === undefined || revoked.returnUs > sentUs) continue;
      if (facts.haveLeadersApplied(revoked.returnUs, sentUs, returnUs)) {
        yield finding('revoked-lease-renewed', {...seen, revokedBy: revoked.id, operations: [revoked.id]});
      }
    }
  }
}

const sessionRequest = z.object({
  lease: z.string().optional(),
  leader: z.object({lease: z.string().optional()}).optional(),
});
const timeToLiveRequest = z.object({id: z.string()});
const timeToLiveResponse = z.object({ttl: z.int(), grantedTtl: z.int().default(0)});
const leasesResponse = z.object({leases: z.array(z.object({id: z.string()}))});
const grantResponse = z.object({id: z.string()});

/** A call with its successful response. */
interface Answer {
  readonly request: unknown;
  readonly response: unknown;
  readonly member: string | undefined;
  readonly callUs: number;
  readonly returnUs: number;
}

type CallRule = (facts: Facts, answer: Answer) => Finding | undefined;

const forCalls = (method: string, rule: CallRule) =>
  function* (facts: Facts): Generator<Finding> {
    for (const {method: called, request, callUs, returnUs, outcome} of facts.evidence.calls ?? []) {
      if (called !== method || outcome.kind !== 'ok' || returnUs === undefined) continue;
      const {response, member} = outcome;
      const found = rule(facts, {request, response, member, callUs, returnUs});
      if (found !== undefined) yield found;
    }
  };

/** The remaining time of a lease that exists, and nothing else. */
const timeToLive: CallRule = (facts, {request, response, member, callUs, returnUs}) => {
  const asked = timeToLiveRequest.safeParse(request);
  const got = timeToLiveResponse.safeParse(response);
  if (!asked.success || !got.success) return undefined;
  const {leadership} = facts.times;
  const [log, ...others] = facts.times.logsOf(asked.data.id);
  if (log === undefined || others.length > 0) return undefined;
  const {ttl, grantedTtl} = got.data;
  const isSole = leadership.soleLeader(callUs, returnUs) !== undefined;
  const seen = {lease: log.lease, member, atUs: returnUs};
  if (ttl < 0) {
    // A former leader has not heard of later renewals. It finds the lease, with a time that is over.
    if ((!isSole && grantedTtl > 0) || !facts.mustFind(log, callUs, returnUs)) return undefined;
    return finding('lease-ended-early', {...seen, missedBy: 'time-to-live'});
  }
  const {lastSentUs} = log;
  // timeAboveLimit() has the bound for all other answers.
  if (!isSole || lastSentUs === undefined || lastSentUs > callUs) return undefined;
  if (leadership.disturbedUntil(lastSentUs, returnUs) !== undefined) return undefined;
  if (callUs + ttl * SECOND_US <= lastSentUs + log.ttl * SECOND_US + RENEWAL_US_MAX) return undefined;
  return finding('lease-time-too-long', {...seen, leftSeconds: ttl, ttl: log.ttl, renewedAgoUs: callUs - lastSentUs});
};

/** No leader gives a lease more than its TTL and an election timeout, during any fault. */
const timeAboveLimit: CallRule = ({times, evidence, keptByMembers}, {request, response, member, callUs, returnUs}) => {
  const lease = timeToLiveRequest.safeParse(request).data?.id;
  const got = timeToLiveResponse.safeParse(response).data;
  if (lease === undefined || got === undefined) return undefined;
  const {leadership} = times;
  const isExcused = got.ttl === ENDLESS_S && evidence.withoutExcuses?.includes('endless-ttl') !== true;
  if (isExcused && leadership.mayReportEndlessTime(callUs, returnUs)) return undefined;
  const logs = times.logsOf(lease);
  // A member with a longer election timeout raises short TTLs.
  const ttl = Math.max(got.grantedTtl, ...logs.map((log) => log.ttl));
  const [{grantedUs, lastSentUs} = {}] = logs;
  const isLeftAlone = logs.length === 1 && lastSentUs === grantedUs && !keptByMembers.has(lease);
  const untouchedUs =
    isLeftAlone && grantedUs !== undefined ? (leadership.disturbedUntil(grantedUs, returnUs) ?? grantedUs) : undefined;
  const limitSeconds = Math.ceil(times.leftUsMax(ttl, callUs, untouchedUs) / SECOND_US);
  if (ttl === 0 || got.ttl <= limitSeconds) return undefined;
  return finding('lease-time-above-limit', {lease, member, atUs: returnUs, leftSeconds: got.ttl, ttl, limitSeconds});
};

/** Has a client received the time of a lease without an end? */
export const hasEndlessTime = ({calls = []}: Pick<LeaseCallEvidence, 'calls'>): boolean =>
  calls.some(
    ({method, outcome}) => method === TIME_TO_LIVE && outcome.kind === 'ok' && outcome.response['ttl'] === ENDLESS_S,
  );

/** A member lists the leases that it has applied. */
const listing: CallRule = (facts, {response, member, callUs, returnUs}) => {
  const got = leasesResponse.safeParse(response);
  if (!got.success || member === undefined) return undefined;
  const listed = new Set(got.data.leases.map(({id}) => id));
  for (const id of listed) {
    const revoked = facts.revocationOf(id);
    if (revoked !== undefined && facts.knowledge.hasApplied(member, revoked.returnUs, callUs, returnUs)) {
      return finding('revoked-lease-listed', {member, lease: id, revokedBy: revoked.id, atUs: returnUs});
    }
  }
  const missing = facts.evidence.leases?.find((log) => {
    if (listed.has(log.lease) || !facts.isAlive(log, callUs, returnUs)) return false;
    return facts.knowledge.hasApplied(member, log.grantedUs ?? returnUs, callUs, returnUs);
  });
  return missing && finding('lease-not-listed', {member, lease: missing.lease, atUs: returnUs});
};

/** An id is not granted while a lease has it. */
const granting: CallRule = ({times}, {response, member, callUs, returnUs}) => {
  const got = grantResponse.safeParse(response);
  if (!got.success) return undefined;
  const {id} = got.data;
  const existing = times.logsOf(id).find((log) => {
    const {calledUs, grantedUs = returnUs} = log;
    return calledUs !== callUs && grantedUs <= callUs && times.earliestEndUs(log) > returnUs;
  });
  return existing && finding('lease-id-granted-twice', {member, lease: id, atUs: returnUs});
};

const CALL_RULES = [
  forCalls(TIME_TO_LIVE, (facts, answer) => timeToLive(facts, answer) ?? timeAboveLimit(facts, answer)),
  forCalls('Lease/LeaseLeases', listing),
  forCalls('Lease/LeaseGrant', granting),
];
