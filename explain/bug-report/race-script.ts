// explain/bug-report/race-script.ts: a script for a crash that needs requests at the same time. What a stall has forced in the
// simulation is left to chance, with many tries: the requests that were under way are sent over and over, while the
// last fault is repeated. Only real servers can tell whether that is enough.

import {canChange, onlyReads, rpcNameOf} from '../../base/rpcs.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Action, type ActionOf, variablesUsedBy} from '../script/script.ts';
import {crashSignOf} from './crash-sign.ts';
import {type FailingScript, withoutUnusedVariables} from './failing-script.ts';

const ROUNDS = 10;
const ROUND_US = 500_000;
/** More would take the processor from each other. */
const LOADS_MAX = 4;
/** A request can have started the work that crashes, although it was answered so much earlier. */
const RECENT_US = 50_000;

type Call = ActionOf<'call'>;

const changesMembers = (action: Action): boolean =>
  action.do === 'call' && action.revision !== undefined && canChange(action.rpc, 'members');

const beginsFault = (action: Action): boolean =>
  action.do === 'stop' ||
  (action.do === 'cut' && action.links.length > 0) ||
  (action.do === 'signal' && action.signal === 'SIGSTOP') ||
  changesMembers(action);

/** Undefined: the failure is no crash, or nothing is there to repeat. `actions`: of the run, up to the failure. */
export function raceScript(
  actions: readonly Action[],
  {calls}: Transcript,
  finding: Finding,
): FailingScript | undefined {
  const sign = crashSignOf(finding);
  const {atUs = 0, stack = ''} = finding;
  if (sign === undefined) return undefined;
  const recent = calls
    .filter(({purpose, requests: [request], responses, failure}) => {
      const endUs = responses.at(-1)?.atUs ?? failure?.atUs ?? atUs;
      return purpose === 'test' && request !== undefined && request.atUs <= atUs && endUs >= atUs - RECENT_US;
    })
    .map(({method}) => rpcNameOf(method));
  const isInStack = ({rpc}: Call): boolean => stack.includes(`._${rpc.replace('/', '_')}_Handler`);
  const isAtMember = ({member}: Call): boolean => member === finding.member;
  const rank = (call: Call): number => 2 * Number(isInStack(call)) + Number(isAtMember(call));
  const all = actions.filter((action) => action.do === 'call');
  // The other side of the race is a fault, or else another request.
  const needsOthers = !actions.some(beginsFault) || !all.some(isInStack);
  const latest = all
    .filter(
      (call) => !canChange(call.rpc, 'members') && (isInStack(call) || (needsOthers && recent.includes(call.rpc))),
    )
    .toReversed()
    .toSorted((a, b) => rank(b) - rank(a));
  const loaded = [...Map.groupBy(latest, ({rpc}) => rpc).values()]
    .flatMap((same) => same.slice(0, 1))
    .slice(0, LOADS_MAX);
  const steps = withFault(actions.filter(leavesState), finding);
  if (loaded.length > 0) return scriptOf(withLoads(steps, loaded), sign, finding);
  // The race is inside the member, which the writes let fall behind in each round.
  const write = all.findLast(({rpc, revision}) => rpc === 'KV/Put' && revision !== undefined);
  const other = membersIn(actions).find((member) => member !== finding.member);
  if (write === undefined || !steps.some(beginsFault)) return undefined;
  return scriptOf(withLoads(steps, [{...write, member: other ?? write.member}]), sign, finding);
}

const membersIn = ([first]: readonly Action[]): string[] =>
  first?.do === 'start' ? first.starts.map(({member}) => member) : [];

/** A member that has fallen behind through a fault that a shell cannot cause is paused instead. */
function withFault(actions: readonly Action[], {member = '', stack = ''}: Finding): readonly Action[] {
  const members = membersIn(actions);
  const isOfRequest = stack.includes('_Handler');
  if (actions.some(beginsFault) || isOfRequest || members.length < 3 || !members.includes(member)) return actions;
  return [...actions, {do: 'signal', member, signal: 'SIGSTOP'}];
}

/** A request without a response may wait for its timeout, which would only slow the rounds down. */
function leavesState(action: Action): boolean {
  if (action.do === 'http') return action.binds !== undefined;
  return (
    action.do !== 'call' || action.binds !== undefined || (action.revision !== undefined && !onlyReads(action.rpc))
  );
}

function withLoads(actions: readonly Action[], loaded: readonly Call[]): Action[] {
  const last = actions.findLastIndex(beginsFault);
  const [before, tail] = last < 0 ? [actions, []] : [actions.slice(0, last), actions.slice(last)];
  const loads = loaded.map(({binds: _binds, revision: _revision, ...call}) => ({...call, do: 'load'}) as const);
  const needed = new Set(loads.flatMap(variablesUsedBy).map(({name}) => name));
  const isNeeded = (action: Action): boolean => 'binds' in action && needed.has(action.binds?.variable.name ?? '');
  const round = tail.filter((action) => !isNeeded(action));
  return [
    ...before,
    ...tail.filter(isNeeded),
    ...loads,
    {do: 'sleep', us: ROUND_US},
    // A member can be removed only once, so each round needs a new cluster.
    {do: 'rounds', count: round.some(changesMembers) ? 1 : ROUNDS},
    ...round,
    ...withPause(undoing(round, before)),
    {do: 'sleep', us: ROUND_US},
  ];
}

/** The others go on meanwhile, so the member has something to catch up with. */
const withPause = (undone: readonly Action[]): Action[] =>
  undone.length === 0 ? [] : [{do: 'sleep', us: ROUND_US}, ...undone];

/** The crash has come before the fault had ended, but the next round needs a whole cluster. */
function undoing(round: readonly Action[], before: readonly Action[]): Action[] {
  const [fault] = round;
  const isUndone = (kind: Action['do']): boolean => round.slice(1).some((action) => action.do === kind);
  if (fault?.do === 'cut' && !isUndone('cut')) return [{do: 'cut', links: []}];
  if (fault?.do === 'signal' && !isUndone('signal')) return [{...fault, signal: 'SIGCONT'}];
  if (fault?.do !== 'stop' || isUndone('start')) return [];
  const starts = before.flatMap((action) => (action.do === 'start' ? action.starts : []));
  return [{do: 'start', starts: starts.filter(({member}) => member === fault.member).slice(-1)}];
}

function scriptOf(steps: readonly Action[], sign: string, {member, program, error}: Finding): FailingScript {
  const all: Action[] = [...steps, {do: 'no-crash', sign}];
  const expected = {kind: 'ok', facts: []} as const;
  const got = {kind: 'exited', error: `${program ?? member} has crashed: ${error}`} as const;
  // Under load, any step may fail.
  const lean = withoutUnusedVariables({actions: all, correct: all.map(() => undefined), expected});
  return {...lean, expected, got, sign, needsFixes: false, rate: undefined};
}
