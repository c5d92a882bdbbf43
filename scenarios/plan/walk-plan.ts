// scenarios/plan/walk-plan.ts: visits each place of a plan that names a member or a release, and each call. It knows
// these places by their types, so a key or value that only looks like a member or a release is never taken for one.

import type {PlannedCall, RequestGroup} from '../../cluster/clients/requests/request-schema.ts';
import {withTlsMembers} from '../../cluster/clients/tls/tls-schema.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Experiment, Move} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import type {Plan} from './plan-schema.ts';

/** Each function returns what takes the place of its argument. */
export interface Visitor {
  /** It gets names such as m2, and no roles such as `leader` or `all`. */
  readonly member?: (name: string) => string;
  readonly release?: (release: string) => string;
  readonly call?: (call: PlannedCall) => PlannedCall;
}

const MEMBER_NAME = /^m\d+$/;

const walkMember = (name: string, {member}: Visitor): string =>
  member !== undefined && MEMBER_NAME.test(name) ? member(name) : name;

const walkRelease = (name: string, {release}: Visitor): string => release?.(name) ?? name;

const walkCalls = (calls: readonly PlannedCall[], {call}: Visitor): PlannedCall[] =>
  calls.map((one) => call?.(one) ?? one);

export function walkStep<One extends Step>(step: One, visitor: Visitor): One {
  const named = (name: string): string => walkMember(name, visitor);
  const given: Step = step;
  return {
    ...step,
    ...('member' in given && {member: named(given.member)}),
    ...('by' in given && {by: named(given.by)}),
    ...('through' in given && given.through !== undefined && {through: named(given.through)}),
    ...(given.kind !== 'downgrade' && 'to' in given && given.to !== undefined && {to: named(given.to)}),
    ...('members' in given && {members: given.members.map(named)}),
    ...('ends' in given && given.ends && {ends: given.ends.map((end) => ({...end, member: named(end.member)}))}),
    ...('release' in given && {release: walkRelease(given.release, visitor)}),
  };
}

function walkTarget<Aimed extends Fault | RequestGroup>(aimed: Aimed, visitor: Visitor): Aimed {
  const {target} = aimed;
  if (target.who !== 'named') return aimed;
  return {...aimed, target: {...target, names: target.names.map((name) => walkMember(name, visitor))}};
}

export function walkMove(move: Move, visitor: Visitor): Move {
  switch (move.do) {
    case 'requests':
      return {
        ...move,
        calls: walkCalls(move.calls, visitor),
        ...(move.member !== undefined && {member: walkMember(move.member, visitor)}),
        ...(move.server !== undefined && {server: move.server.replace(/^[^:]+/, (host) => walkMember(host, visitor))}),
      };
    case 'command':
      return move.dataOf === undefined ? move : {...move, dataOf: walkMember(move.dataOf, visitor)};
    case 'fault':
      return {...move, fault: walkTarget(move.fault, visitor)};
    case 'step':
      return {...move, step: walkStep(move.step, visitor)};
    case 'heal':
    case 'wait':
      return move;
  }
}

function walkExperiment(experiment: Experiment, visitor: Visitor): Experiment {
  const {member, past, moves, looks, hold, failedCall} = experiment;
  const walked = (list: readonly Move[]): Move[] => list.map((move) => walkMove(move, visitor));
  return {
    ...experiment,
    member: walkMember(member, visitor),
    past: walked(past),
    moves: walked(moves),
    looks: walked(looks),
    ...(hold && {hold: {...hold, member: walkMember(hold.member, visitor)}}),
    ...(failedCall && {failedCall: {...failedCall, member: walkMember(failedCall.member, visitor)}}),
  };
}

export function walkPlan(plan: Plan, visitor: Visitor): Plan {
  const {cluster, faults, steps, requests, experiments} = plan;
  return {
    ...withTlsMembers(plan, (name) => walkMember(name, visitor)),
    cluster: {...cluster, release: walkRelease(cluster.release, visitor)},
    faults: faults.map((fault) => walkTarget(fault, visitor)),
    steps: steps.map((step) => walkStep(step, visitor)),
    ...(requests && {
      requests: requests.map((group) => ({...walkTarget(group, visitor), calls: walkCalls(group.calls, visitor)})),
    }),
    ...(experiments && {
      experiments: {
        opening: experiments.opening.map((move) => walkMove(move, visitor)),
        list: experiments.list.map((experiment) => walkExperiment(experiment, visitor)),
      },
    }),
  };
}

/** The members that these steps or moves name, each once: `membersIn(plan.steps, walkStep)`. */
export function membersIn<Part>(parts: readonly Part[], walk: (part: Part, visitor: Visitor) => Part): string[] {
  const names = new Set<string>();
  const member = (name: string): string => {
    names.add(name);
    return name;
  };
  for (const part of parts) walk(part, {member});
  return [...names];
}
