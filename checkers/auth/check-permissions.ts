// checkers/auth/check-permissions.ts: with authentication, no client reads, watches or changes anything without permission, and none that has
// it is rejected with "permission denied". Permissions change during a run, so a call is compared with every state of users and roles that its
// member can have used: one that fits is enough.
// A watch keeps the permission that it had when it was created, as in etcd.

import {type LoggedCall, TOKEN_OWNER} from '../../history/call-log.ts';
import {type Broken, type Finding, findingOf} from '../../history/findings/finding.ts';
import type {Asked} from '../../history/findings/rules/auth.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import {isEffective} from '../models/etcd-kv.ts';
import {beganWithData, type RunEvidence} from '../run-evidence.ts';
import {persistedFromSteps} from '../watch/persisted-writes.ts';
import type {AuthState} from './auth-state.ts';
import {AuthTimeline, type Moment} from './auth-timeline.ts';
import {ruleOf} from './call-rules.ts';
import {checkIdleTokens} from './check-idle-tokens.ts';
import {checkLogins} from './check-logins.ts';
import {checkRejectedTokens} from './check-rejected-tokens.ts';
import {Attachments, isJudged, missing, type Need, needsOf} from './needs.ts';

const DENIED = 'permission denied';

/** What a user got without permission, or did not get in spite of it. */
type Breach = Broken<BreachRule>;
type BreachRule = 'access-without-permission' | 'call-without-permission' | 'denied-despite-permission';

/** At most one finding for what was permitted wrongly, and one for what was rejected wrongly. */
export function checkPermissions(evidence: RunEvidence): Finding[] {
  const {initial, authEntries, calls = [], operations, watches = [], applied} = evidence;
  // The first data may contain users as well.
  if (beganWithData(evidence)) return [];
  const timeline = AuthTimeline.of({authEntries, calls});
  if (!timeline.isUsed) return [];
  // Without the writes, the keys of leases are not judged.
  const writes = applied && persistedFromSteps(applied, {baseRevision: initial?.revision, initial: initial?.kvs});
  const judge = new Judge(timeline, writes && new Attachments(writes), evidence);
  const isNamed = ({user}: {readonly user?: string | undefined}) => user !== TOKEN_OWNER;
  const breaches = [
    ...operations.filter(isNamed).flatMap((operation) => judge.operation(operation)),
    ...watches.filter(isNamed).flatMap((watch) => judge.watch(watch)),
    ...calls.filter(isNamed).flatMap((call) => judge.call(call)),
  ];
  const found = [false, true].flatMap((isDenied): Finding[] => {
    const same = breaches.filter(({rule}) => (rule === 'denied-despite-permission') === isDenied);
    const [first] = same.sort((a, b) => (a.atUs ?? 0) - (b.atUs ?? 0));
    if (first === undefined) return [];
    const {asked} = first;
    const watch = 'entries' in asked ? asked.id : undefined;
    return [findingOf<BreachRule>({...first, user: asked.user, watch, more: same.length - 1})];
  });
  // The history shows the caller's token, and clientv3 uses tokens of its own.
  if (evidence.through === 'clientv3') return [...found, ...checkLogins(calls, [], timeline)];
  return [
    ...found,
    ...checkLogins(calls, operations, timeline),
    ...checkIdleTokens(evidence, timeline),
    ...checkRejectedTokens(evidence, timeline),
  ];
}

class Judge {
  private readonly timeline: AuthTimeline;
  private readonly attachments: Attachments | undefined;
  private readonly evidence: RunEvidence;

  constructor(timeline: AuthTimeline, attachments: Attachments | undefined, evidence: RunEvidence) {
    this.timeline = timeline;
    this.attachments = attachments;
    this.evidence = evidence;
  }

  operation(operation: Operation): Breach[] {
    const {id, request, callUs, returnUs, outcome} = operation;
    if (returnUs === undefined || outcome.kind === 'open') return [];
    const call = {callUs, returnUs, isLocal: request.serializable === true};
    const found = {atUs: returnUs, operations: [id]};
    if (outcome.kind === 'error') {
      if (!outcome.error.includes(DENIED)) return [];
      const needs = needsOf(request, (lease) => this.attachments?.ever(lease) ?? []);
      // Without the writes, any key can be attached to the lease.
      const isKnown = this.attachments !== undefined || !usesLease(request);
      return isKnown ? this.rejected(operation, needs, call).map((breach) => ({...breach, ...found})) : [];
    }
    const {response} = outcome;
    const {revision} = response;
    const isWrite = isEffective(response) || this.isEnd(request, revision);
    const needs = needsOf(request, (lease) => this.attachments?.at(lease, isWrite ? revision - 1 : revision) ?? []);
    const moment = {...call, revision, isBefore: isWrite};
    return this.allowed(operation, needs, moment).map((breach) => ({...breach, ...found}));
  }

  /** Every request for events, also after the stream broke. */
  watch(watch: WatchLog): Breach[] {
    const {request, openedUs, entries} = watch;
    const needs: Need[] = [{access: 'read', range: {key: request.key || '\0', end: request.rangeEnd}}];
    let callUs = openedUs;
    const breaches: Breach[] = [];
    for (const entry of entries) {
      const {atUs: returnUs} = entry;
      const moment = {callUs, returnUs, isLocal: true};
      if (entry.kind === 'created') {
        breaches.push(...this.allowed(watch, needs, {...moment, revision: entry.revision}));
      } else if (entry.kind === 'cancelled' && entry.reason.includes(DENIED)) {
        breaches.push(...this.rejected(watch, needs, moment));
      }
      if (entry.kind !== 'resumed') callUs = returnUs;
    }
    return breaches;
  }

  call(call: LoggedCall): Breach[] {
    const {callUs, returnUs, outcome} = call;
    const rule = ruleOf(call);
    if (rule === undefined || returnUs === undefined) return [];
    const isDenied = outcome.kind === 'error' && outcome.error.includes(DENIED);
    if (outcome.kind !== 'ok' && !isDenied) return [];
    const states = this.timeline.statesAt({callUs, returnUs, isLocal: rule.isLocal});
    const isAllowed = (state: AuthState) => !state.isEnabled || rule.allows(state, call);
    if (states.length === 0) return [];
    if (isDenied && states.every(isAllowed)) {
      return [{rule: 'denied-despite-permission', asked: call, error: DENIED, atUs: returnUs}];
    }
    if (isDenied || states.some(isAllowed)) return [];
    return [{rule: 'call-without-permission', asked: call, atUs: returnUs}];
  }

  /** Is this revision the end of the lease, which deleted its keys? */
  private isEnd(request: KvStep, revision: number): boolean {
    const {applied, initial} = this.evidence;
    // A new store begins at revision 1.
    const step = applied?.[revision - (initial?.revision ?? 1) - 1];
    return request.kind === 'lease-revoke' && step?.kind === 'lease-revoke' && step.lease === request.lease;
  }

  private allowed(asked: Asked, needs: readonly Need[], moment: Moment): Breach[] {
    const states = isJudged(needs) ? this.timeline.statesAt(moment) : [];
    const lacking = states.map((state) => missing(state, asked.user, needs, false));
    const last = lacking.at(-1);
    if (last === undefined || lacking.includes(undefined)) return [];
    return [{rule: 'access-without-permission', asked, need: last, atUs: moment.returnUs}];
  }

  private rejected(asked: Asked, needs: readonly Need[], moment: Moment): Breach[] {
    const states = isJudged(needs) ? this.timeline.statesAt(moment) : [];
    if (states.length === 0 || states.some((state) => missing(state, asked.user, needs, true) !== undefined)) return [];
    return [{rule: 'denied-despite-permission', asked, error: DENIED, atUs: moment.returnUs}];
  }
}

function usesLease(step: KvStep): boolean {
  if (step.kind === 'txn') return [...step.success, ...step.failure].some(usesLease);
  return step.kind === 'lease-revoke' || (step.kind === 'put' && step.lease !== undefined);
}
