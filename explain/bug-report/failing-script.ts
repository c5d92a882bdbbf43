// explain/bug-report/failing-script.ts: the shortest script that shows the failure of a run to a client.
// Guarantee: it was executed. Its last action has a wrong result on the members of the run, and the expected one with
// each of three seeds on a model without the defect.

import {isDeepStrictEqual} from 'node:util';
import {must} from '../../base/assert.ts';
import {partsByHalves, withoutPart} from '../../base/halves.ts';
import {onlyReads, serviceOf} from '../../base/rpcs.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {findPlant} from '../../cluster/plants.ts';
import type {StartSpec} from '../../cluster/port.ts';
import {splitUnsimulated} from '../../cluster/setup/unsimulated-flags.ts';
import {virtualEngineOf} from '../../history/engine.ts';
import {withBlame} from '../../history/findings/component.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {Budget, explanationEvents} from '../repeat/budget.ts';
import {type Action, rpcOf, variablesIn, variablesUsedBy} from '../script/script.ts';
import {writeScript} from '../script/write-script.ts';
import {endOf} from '../story/seen.ts';
import {needsIntermediary, throughIn} from '../story/through.ts';
import {candidatesOf, flagsIn, withFlags} from './candidates.ts';
import {crashSignOf} from './crash-sign.ts';
import {playScript, type Result, type Stage} from './play-script.ts';
import {withProbes} from './probes.ts';
import {isTied, tieOf} from './ties.ts';
import {withoutActions} from './without-actions.ts';
import {commonResult, firstWrongResult, type WrongResult} from './wrong-result.ts';

/** Each with other pauses, so that nothing is expected that depends on the exact moment at which a lease ends. */
const CORRECT_RUNS: readonly ((us: number) => number)[] = [(us) => us, (us) => 0.75 * us, (us) => 1.5 * us + 500_000];
/** Seeds with which the script gets a chance to fail, and with which its rate is counted. */
const FAILING_SEEDS = [1, 2, 3, 4];

export interface FailingScript extends Omit<WrongResult, 'index'> {
  /** The last one has the wrong result. */
  readonly actions: readonly Action[];
  /** Of each action on correct members; undefined: it depends on timing. */
  readonly correct: readonly (Result | undefined)[];
  /** The expected result is that of a model in which the known bugs of the release are fixed. */
  readonly needsFixes: boolean;
  /** In the simulation. Undefined: only real time can try the script, which is for a race or has the files of the run. */
  readonly rate: {readonly failedCount: number; readonly runCount: number} | undefined;
  /** If the failure is a crash of a binary: a part of what it prints then. */
  readonly sign?: string | undefined;
  /** Only on the model: its last result is wrong, but nothing shows that this is the failure of the finding. */
  readonly isUntied?: boolean;
}

export const dependsOnTiming = ({actions, rate}: FailingScript): boolean =>
  rate === undefined ? actions.some((action) => action.do === 'load') : rate.failedCount < rate.runCount;

/** What the action gives on correct members, if the verdict means nothing after another result. */
export function demandedAt({actions, correct, got}: FailingScript, at: number): Result | undefined {
  // The request that ends a member can fail with it.
  return got.kind === 'exited' && at === actions.findLastIndex(rpcOf) ? undefined : correct[at];
}

interface Found extends WrongResult {
  readonly actions: readonly Action[];
  readonly correct: FailingScript['correct'];
  readonly seed: number;
}

/** A binary can have flags that the model of its release does not know, or does not simulate. */
const withKnownFlags = (spec: StartSpec): StartSpec => ({
  ...spec,
  flags: splitUnsimulated(spec.release, spec.flags).simulated,
});

/** The model that gives the right results. */
export const referenceFor = (record: RunRecord, needsFixes: boolean): Stage => ({
  specOf: virtualEngineOf(record).program === 'binary' ? withKnownFlags : undefined,
  isReference: true,
  fixes: needsFixes ? fixableBugsIn(record.releases) : [],
});

/** Each is played when it is asked for. */
export const correctRuns = (actions: readonly Action[], stage: Stage): IteratorObject<Result[]> =>
  CORRECT_RUNS.values().map((pause, at) => playScript(withPauses(actions, pause), stage, at + 1));

/** What the run has done until that time. */
export function actionsOf(record: RunRecord, transcript: Transcript, finding: Finding, untilUs: number): Action[] {
  const through = needsIntermediary(withBlame(finding, record.blamed)) ? throughIn(record) : undefined;
  return writeScript(record, transcript, untilUs, 'shell', through);
}

/** Undefined: no script fails, mostly because the failure needs another fault or concurrent requests. */
export function failingScript(record: RunRecord, transcript: Transcript, finding: Finding): FailingScript | undefined {
  const engine = virtualEngineOf(record);
  const failing = {engine, ...(record.plant !== undefined && {defects: findPlant(record.plant).defects})};
  if (engine.program === 'binary' && record.plant === undefined && tieOf(finding) === undefined) return undefined;
  const trials = new Trials(failing, finding, explanationEvents(engine));
  // With all fixes, the model differs from a binary in more than its defect. So it is only the second choice.
  const fixes = fixableBugsIn(record.releases);
  const isOfKnownBug = engine.program === 'model' && record.plant === undefined;
  const choices = isOfKnownBug ? [true] : fixes.length === 0 ? [false] : [false, true];
  // A look into the model finds a failure before a response shows it.
  const ends = new Set([endOf({record, finding}), ...(engine.program === 'model' ? [Number.POSITIVE_INFINITY] : [])]);
  for (const untilUs of ends)
    for (const actions of candidatesOf(actionsOf(record, transcript, finding, untilUs), finding))
      for (const needsFixes of choices) {
        const script = trials.shortest(withProbes(actions, finding), referenceFor(record, needsFixes));
        if (script === undefined) continue;
        const sign = engine.program === 'binary' ? crashSignOf(finding) : undefined;
        // A deliberate defect is all in which the two stages differ.
        const isUntied = record.plant === undefined && !isTied(finding, script.got);
        // A binary can rightly differ from the model, as in how stale a serializable read is.
        if (!isUntied || engine.program === 'model') return {...script, needsFixes, sign, isUntied};
      }
  return undefined;
}

/** Without the first ones, real members would differ from the simulated ones in ways that no trial shows. */
const isRemovable = (action: Action, at: number, all: readonly Action[]): boolean =>
  at > 0 &&
  !['identify', 'lead', 'await', 'start-proxy'].includes(action.do) &&
  !all.slice(at, at + 2).some((one) => 'losesResponse' in one);

const bindsNothing = (action: Action): boolean => !('binds' in action) || action.binds === undefined;

/** Each group is first removed as a whole, which leaves few actions to be tried one by one. */
const SELDOM_NEEDED: readonly ((action: Action, correct: Result | undefined, last: Action) => boolean)[] = [
  ({isProbe}) => isProbe === true,
  (action) => bindsNothing(action) && serviceOf(rpcOf(action) ?? '/') !== 'Auth',
  (action, correct) => correct?.kind !== 'ok' || (action.do === 'http' && rpcOf(action) === undefined),
  (action) => bindsNothing(action) && rpcOf(action) !== undefined && onlyReads(rpcOf(action) ?? ''),
  (action) => ['sleep', 'stop', 'start'].includes(action.do),
  (action) => action.do === 'sleep',
  (action, _, last) => 'stream' in action && !('stream' in last && last.stream === action.stream),
  (action) => action.do === 'connect' || !['KV', 'Watch', undefined].includes(rpcOf(action)?.split('/')[0]),
];

class Trials {
  private readonly failing: Stage;
  private readonly finding: Finding;
  private readonly events: number;
  private readonly budget: Budget;
  /** By script and seed. The failing members are the dear ones, and they do not depend on what is expected. */
  private readonly played = new Map<string, readonly Result[]>();

  /** `events`: for the search of a form that fails, and once more for shrinking it. */
  constructor(failing: Stage, finding: Finding, events: number) {
    this.failing = failing;
    this.finding = finding;
    this.events = events;
    this.budget = new Budget(events);
  }

  shortest(actions: readonly Action[], correct: Stage): Omit<FailingScript, 'needsFixes'> | undefined {
    const found = this.budget.isSpent ? undefined : this.find(actions, correct);
    if (found === undefined) return undefined;
    const best = this.shrunk(found, correct);
    const failed = FAILING_SEEDS.filter((seed) => seed === best.seed || this.wrongIn(best, seed) !== undefined);
    const rate = {failedCount: failed.length, runCount: FAILING_SEEDS.length};
    return {...withoutUnusedVariables(best), expected: best.expected, got: best.got, rate};
  }

  private wrongIn({actions, correct}: Pick<Found, 'actions' | 'correct'>, seed: number): WrongResult | undefined {
    const key = JSON.stringify([actions, seed]);
    const results = this.played.getOrInsertComputed(key, () => playScript(actions, this.failing, seed));
    return firstWrongResult({actions, correct, results}, this.finding);
  }

  /** The script up to its first wrong result. With `like`, only that result of the last action will do. */
  private find(actions: readonly Action[], stage: Stage, like?: Found): Found | undefined {
    const runs: Result[][] = [];
    for (const results of correctRuns(actions, stage)) {
      runs.push(results);
      if (like !== undefined && results.at(-1)?.kind !== like.expected.kind) return undefined;
    }
    const correct = actions.map((_, at) => commonResult(runs.map((results) => results[at])));
    const found: (WrongResult & {readonly seed: number})[] = [];
    // What two seeds show is less likely to be a matter of timing than what one shows.
    const repeated = () => found.find((one) => found.some((other) => other !== one && other.index === one.index));
    for (const seed of like === undefined ? FAILING_SEEDS : [like.seed]) {
      const wrong = this.wrongIn({actions, correct}, seed);
      if (wrong !== undefined) found.push({...wrong, seed});
      if (repeated() !== undefined) break;
    }
    const wrong = repeated() ?? found[0];
    if (wrong === undefined) return undefined;
    if (like !== undefined && (wrong.index !== actions.length - 1 || wrong.got.kind !== like.got.kind))
      return undefined;
    const isKept = (_: unknown, at: number): boolean =>
      at <= wrong.index && runs.every((results) => results[at]?.kind !== 'skipped');
    // The bug can make a step fail before any step shows it, as the call that crashes a member does.
    const results = this.played.get(JSON.stringify([actions, wrong.seed])) ?? [];
    const certain = correct.map((one, at) => (commonResult([one, results[at]]) === undefined ? undefined : one));
    return {
      ...wrong,
      actions: actions.filter(isKept),
      correct: certain.with(wrong.index, correct[wrong.index]).filter(isKept),
    };
  }

  private shrunk(first: Found, stage: Stage): Found {
    // Forms that have not failed can have spent the other one.
    const budget = new Budget(this.events);
    let best = first;
    const attempt = (actions: readonly Action[]): void => {
      if (!budget.isSpent && !isDeepStrictEqual(actions, best.actions)) best = this.find(actions, stage, best) ?? best;
    };
    const tryWithout = (removed: readonly Action[]): void => {
      const rest = withoutActions(best.actions, removed);
      attempt(rest.filter((_, at) => !isNeedlessWait(rest, at)));
    };
    const removable = (): Action[] => best.actions.slice(0, -1).filter(isRemovable);
    const last = must(first.actions.at(-1), 'an action has failed');
    for (const isInGroup of SELDOM_NEEDED)
      tryWithout(removable().filter((action) => isInGroup(action, best.correct[best.actions.indexOf(action)], last)));
    attempt(withFlags(best.actions, () => false));
    for (const part of partsByHalves(() => removable().length, {isOnePass: true, isOver: () => budget.isSpent})) {
      const kept = withoutPart(removable(), part);
      tryWithout(removable().filter((action) => !kept.includes(action)));
    }
    for (const flag of flagsIn(best.actions)) attempt(withFlags(best.actions, (name) => name !== flag));
    return best;
  }
}

/** Go does not compile a variable that is not used. */
export function withoutUnusedVariables({
  actions,
  correct,
  expected,
}: Pick<FailingScript, 'actions' | 'correct' | 'expected'>): Pick<FailingScript, 'actions' | 'correct'> {
  const asserted = expected.kind === 'ok' ? expected.facts.flatMap(({value}) => variablesIn(value)) : [];
  const used = new Set([...actions.flatMap(variablesUsedBy), ...asserted].map(({name}) => name));
  const isKept = (_: unknown, at: number): boolean => {
    const action = actions[at];
    return action?.do !== 'identify' || used.has(action.variable.name);
  };
  const plain = actions.map((action) =>
    'binds' in action && !used.has(action.binds?.variable.name ?? '') ? {...action, binds: undefined} : action,
  );
  return {actions: plain.filter(isKept), correct: correct.filter(isKept)};
}

const withPauses = (actions: readonly Action[], pause: (us: number) => number): Action[] =>
  actions.map((action) => (action.do === 'sleep' ? {...action, us: Math.round(pause(action.us))} : action));

/** A wait is only for the request after it, and only if something has disturbed the cluster. */
function isNeedlessWait(actions: readonly Action[], at: number): boolean {
  const [action, next] = [actions[at], actions[at + 1]];
  if (action?.do !== 'await' || next === undefined) return false;
  const isDisturbed = actions.slice(1, at).some((one) => ['start', 'stop', 'cut', 'signal'].includes(one.do));
  return (
    !isDisturbed || (next.do !== 'call' && next.do !== 'burst' && next.do !== 'http') || next.member !== action.member
  );
}
