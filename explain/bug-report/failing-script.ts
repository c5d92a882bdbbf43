// explain/bug-report/failing-script.ts: the shortest script that shows the failure of a run to a client.
// Guarantee: it was executed. Its last action has a wrong result on the members of the run, and the expected one with
// each of three seeds on a model without the defect.

import {partsByHalves, withoutPart} from '../../base/halves.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {findPlant} from '../../cluster/plants.ts';
import type {StartSpec} from '../../cluster/port.ts';
import {virtualEngineOf} from '../../history/engine.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {Budget, explanationEvents} from '../repeat/budget.ts';
import {type Action, variablesIn, variablesUsedBy} from '../script/script.ts';
import {writeScript} from '../script/write-script.ts';
import {needsIntermediary, throughIn} from '../story/through.ts';
import {playScript, type Result, type Stage} from './play-script.ts';
import {withProbes} from './probes.ts';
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
  readonly failedCount: number;
  readonly runCount: number;
}

interface Found extends WrongResult {
  readonly actions: readonly Action[];
  readonly correct: FailingScript['correct'];
  readonly seed: number;
}

/** A binary can have flags that the model of its release does not know. */
const withKnownFlags = (spec: StartSpec): StartSpec => ({
  ...spec,
  flags: Object.fromEntries(
    Object.entries(spec.flags).filter(([name]) => name.includes(':') || hasFlagNamed(spec.release, name)),
  ),
});

/** Undefined: no script fails, mostly because the failure needs a fault or concurrent requests. */
export function failingScript(record: RunRecord, transcript: Transcript, finding: Finding): FailingScript | undefined {
  const engine = virtualEngineOf(record);
  const failing = {engine, ...(record.plant !== undefined && {defects: findPlant(record.plant).defects})};
  const budget = new Budget(explanationEvents(engine));
  const isOutage = checkNamed(finding.check).harm === 'outage';
  const specOf = engine.program === 'binary' ? withKnownFlags : undefined;
  // With all fixes, the model differs from a binary in more than its defect. So it is only the second choice.
  const choices = engine.program === 'model' && record.plant === undefined ? [true] : [false, true];
  const proxy = needsIntermediary(finding) ? throughIn(record) : undefined;
  const ends = new Set([finding.atUs ?? Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY]);
  for (const needsFixes of choices) {
    const correct = {specOf, fixes: needsFixes ? fixableBugsIn(record.releases) : []};
    const trials = new Trials({failing, correct, isOutage, budget});
    for (const untilUs of ends) {
      for (const actions of patientFirst(writeScript(record, transcript, untilUs, 'shell', proxy))) {
        const found = budget.isSpent ? undefined : trials.find(withProbes(actions));
        if (found !== undefined) return {...trials.counted(trials.shrunk(found)), needsFixes};
      }
    }
  }
  return undefined;
}

/** Without `physical`, a compaction goes on after its response, and in real time the next step races with it. */
function patientFirst(actions: readonly Action[]): (readonly Action[])[] {
  const patient = actions.map((action) =>
    action.do === 'call' && action.rpc === 'KV/Compact' && action.request['physical'] !== true
      ? {...action, request: {...action.request, physical: true}}
      : action,
  );
  return patient.every((action, at) => action === actions[at]) ? [actions] : [patient, actions];
}

interface TrialOptions {
  readonly failing: Stage;
  readonly correct: Stage;
  readonly isOutage: boolean;
  readonly budget: Budget;
}

/** Without the first ones, real members would differ from the simulated ones in ways that no trial shows. */
const isRemovable = (action: Action, at: number): boolean =>
  at > 0 && !['identify', 'lead', 'await', 'start-proxy'].includes(action.do);

class Trials {
  private readonly options: TrialOptions;

  constructor(options: TrialOptions) {
    this.options = options;
  }

  /** The script up to its first wrong result. */
  find(actions: readonly Action[], seeds = FAILING_SEEDS): Found | undefined {
    const {failing, correct: stage, isOutage} = this.options;
    const runs = CORRECT_RUNS.map((pause, at) => playScript(withPauses(actions, pause), stage, at + 1));
    const correct = actions.map((_, at) => commonResult(runs.map((results) => results[at])));
    const found: (WrongResult & {readonly seed: number})[] = [];
    // What two seeds show is less likely to be a matter of timing than what one shows.
    const repeated = () => found.find((one) => found.some((other) => other !== one && other.index === one.index));
    for (const seed of seeds) {
      const wrong = firstWrongResult(correct, playScript(actions, failing, seed), isOutage);
      if (wrong !== undefined) found.push({...wrong, seed});
      if (repeated() !== undefined) break;
    }
    const wrong = repeated() ?? found[0];
    if (wrong === undefined) return undefined;
    const isKept = (_: unknown, at: number): boolean =>
      at <= wrong.index && runs.every((results) => results[at]?.kind !== 'skipped');
    return {...wrong, actions: actions.filter(isKept), correct: correct.filter(isKept)};
  }

  shrunk(first: Found): Found {
    const {budget} = this.options;
    let best = first;
    const tryWithout = (removed: readonly Action[]): void => {
      const rest = best.actions.filter((action) => !removed.includes(action));
      // A wait is only for the call after it.
      const actions = rest.filter((action, at) => action.do !== 'await' || !isNeedless(action, rest[at + 1]));
      const found = actions.length < best.actions.length ? this.find(actions, [best.seed]) : undefined;
      if (found !== undefined && found.actions.at(-1) === first.actions.at(-1) && found.got.kind === first.got.kind)
        best = found;
    };
    const removable = (): Action[] => best.actions.slice(0, -1).filter(isRemovable);
    tryWithout(removable().filter(({isProbe}) => isProbe));
    for (const part of partsByHalves(() => removable().length, {isOnePass: true, isOver: () => budget.isSpent})) {
      const kept = withoutPart(removable(), part);
      tryWithout(removable().filter((action) => !kept.includes(action)));
    }
    return best;
  }

  counted({actions, correct, expected, got, seed}: Found): Omit<FailingScript, 'needsFixes'> {
    const {failing, isOutage} = this.options;
    const failed = FAILING_SEEDS.filter(
      (one) => one === seed || firstWrongResult(correct, playScript(actions, failing, one), isOutage) !== undefined,
    );
    const asserted = expected.kind === 'ok' ? expected.facts.flatMap(({value}) => variablesIn(value)) : [];
    const used = new Set([...actions.flatMap(variablesUsedBy), ...asserted].map(({name}) => name));
    const isKept = (_: unknown, at: number): boolean => {
      const action = actions[at];
      return action?.do !== 'identify' || used.has(action.variable.name);
    };
    const plain = actions.map((action) =>
      action.do === 'call' && !used.has(action.binds?.variable.name ?? '') ? {...action, binds: undefined} : action,
    );
    const counts = {failedCount: failed.length, runCount: FAILING_SEEDS.length};
    return {actions: plain.filter(isKept), correct: correct.filter(isKept), expected, got, ...counts};
  }
}

const withPauses = (actions: readonly Action[], pause: (us: number) => number): Action[] =>
  actions.map((action) => (action.do === 'sleep' ? {...action, us: Math.round(pause(action.us))} : action));

const isNeedless = ({member}: {readonly member: string}, next: Action | undefined): boolean =>
  next !== undefined && (next.do !== 'call' || next.member !== member);
