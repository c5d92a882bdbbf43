// explain/cause/nearest-variations.ts: the failing call of a minimal reproduction with one difference: without a field or a
// header, with another header, as root, to another member or by another route. Those that pass show the trigger.

import {apiCallsOf, isApiCall, type RequestGroup} from '../../cluster/clients/requests/request-schema.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {passesOtherwise} from '../../history/counted-findings.ts';
import {listed} from '../../reports/format.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {validPlan} from '../../scenarios/plan/valid-plan.ts';
import {withoutThrough} from '../../scenarios/plan/without-through.ts';
import {named} from '../../scenarios/search/space/targets.ts';
import type {Budget} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {endingWith, hasOneAudit, neighboursOf, withChangedCalls} from '../shrink/audit-calls.ts';
import {allOf, type Change} from '../shrink/plan-changes.ts';
import {withEachCall} from '../shrink/request-changes.ts';
import {type FailedRun, findingLike, lastPhaseOfPass} from './failure.ts';
import {fieldsIn, withoutTrigger} from './triggers.ts';

interface Variation {
  readonly text: string;
  readonly change: Change;
}

/** With more, the call was not shrunk far enough for its variations to say much. */
const VARIATIONS_MAX = 8;
/** Without its operations, a transaction does nothing. */
const BRANCHES: readonly string[] = ['success', 'failure'];

function ofAudit({auditCalls, failedAuditCall}: Transcript, members: readonly string[]): Variation[] {
  const call = auditCalls.find(({name}) => name === failedAuditCall);
  if (call === undefined) return [];
  // What follows the call would fail for the same reason.
  const end = endingWith(auditCalls.at(-1)?.name ?? call.name);
  return neighboursOf(call, members).map(({text, change}) => ({
    text,
    change: allOf([withChangedCalls([call.name], change), end]),
  }));
}

/** Each changes all calls of the RPC, because a finding does not say which line of the plan has sent its request. */
function ofListed({requests = [], through}: Plan, rpc: string, members: readonly string[]): Variation[] {
  const call = apiCallsOf(requests).findLast((one) => one.rpc === rpc);
  if (call === undefined) return [];
  const fields = fieldsIn(call.request ?? {}).filter(([name = '']) => !BRANCHES.includes(name));
  const withoutOption = (option: 'as' | 'requireLeader'): Change =>
    withEachCall((one) => (isApiCall(one) && one.rpc === rpc ? {...one, [option]: undefined} : one));
  const isOwn = ({calls}: RequestGroup): boolean => calls.every((one) => 'rpc' in one && one.rpc === rpc);
  const target = requests.find((group) => isOwn(group) && group.calls.includes(call))?.target;
  const sentTo =
    (member: string): Change =>
    (plan) => ({
      ...plan,
      requests: requests.map((one) => (one.calls.includes(call) ? {...one, target: named(member)} : one)),
    });
  const others = target?.who === 'named' ? members.filter((one) => !target.names.includes(one)) : [];
  return [
    ...fields.map((field) => ({
      text: `without ${field.at(-1)}`,
      change: (plan: Plan) => withoutTrigger(plan, {rpc, field}),
    })),
    ...(call.requireLeader ? [{text: 'without the header hasleader', change: withoutOption('requireLeader')}] : []),
    ...(call.as === undefined || call.as === 'root' ? [] : [{text: 'as root', change: withoutOption('as')}]),
    ...(through === undefined ? [] : [{text: `without ${through.program}`, change: withoutThrough}]),
    ...others.map((member) => ({text: `on ${member}`, change: sentTo(member)})),
  ];
}

/**
 * As in 'Passes with the header Authorization or over gRPC'. Undefined: no variation does.
 * The run must fail with nearly every seed. `transcript`: its own. `rpc`: of its failing call.
 */
export function passingVariations(
  run: FailedRun,
  {transcript, rpc}: {readonly transcript: Transcript; readonly rpc: string | undefined},
  budget: Budget,
): string | undefined {
  const {engine, plan, seed, plant, finding, record} = run;
  const isOfAudit = finding.check === 'audit' && hasOneAudit(plan);
  const all = isOfAudit ? ofAudit(transcript, record.members) : ofListed(plan, rpc ?? '', record.members);
  const lastPhase = lastPhaseOfPass(run);
  // Another failure can end a run before this one would show, which is no pass.
  const passes = (changed: Plan, one: number): boolean => {
    if (budget.isSpent) return false;
    const {record: tried} = runExperiment({engine, plan: changed, seed: one, plant, lastPhase});
    return passesOtherwise(tried) && findingLike(finding, tried) === undefined;
  };
  const passing = (all.length > VARIATIONS_MAX ? [] : all).filter(({change}) => {
    const changed = validPlan(change(plan) ?? plan);
    return changed !== undefined && passes(changed, seed) && passes(changed, seed + 1);
  });
  const texts = passing.map(({text}) => text);
  return texts.length === 0 ? undefined : `Passes ${listed(texts, 'or')}`;
}
