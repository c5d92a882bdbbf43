// explain/fix/try-fix.ts: the one answer to "is it fixed?", for `replay --binary` and for the open causes of a campaign.
// Guarantee: `fixed` needs so many passes that luck is ruled out (presence.ts), and only a run that gets into the situation of the failure passes.

import type {Finding} from '../../history/findings/finding.ts';
import {describePart, hasPart, type Situation} from '../../history/situation.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {type Trials, triedCountOf} from './rate.ts';

export interface TriedRun {
  readonly seed: number;
  readonly verdict: VerdictKind;
  readonly findings: readonly Finding[];
  /** See history/situation.ts. */
  readonly situation?: Situation | undefined;
}

export interface Reproduction<Run extends TriedRun> {
  readonly seed: number;
  /** What every failed run has had. */
  readonly situation: Situation;
  isSame(finding: Finding): boolean;
  /** One run for each release, and for each line at which a hold could be. `isShifted`: see cluster/control/faults/shifts.ts. */
  run(seed: number, isShifted: boolean): Promise<readonly Run[]>;
  /** A limit allows no further run. */
  isOver(): boolean;
}

/** If the runs of one seed end differently, the first of these counts. */
const ENDINGS = ['same', 'other', 'no-verdict', 'misses', 'passes'] as const;
type Ending = (typeof ENDINGS)[number];

export type FixAnswer<Run> =
  | {readonly verdict: 'fixed'}
  | {readonly verdict: 'still-fails' | 'fails-otherwise'; readonly run: Run}
  /** Without `why`, too few seeds have passed. */
  | {readonly verdict: 'undecided'; readonly why?: string};

/** A rate is known by so many failures, or so many runs. */
const RATE_KNOWN = {failedCount: 5, runCount: 40} as const;

export class FixTrials<Run extends TriedRun> {
  readonly counts: Record<Ending, number> = {same: 0, other: 0, 'no-verdict': 0, misses: 0, passes: 0};
  /** With those of earlier attempts. Shifted runs have another rate, and the recorded seed was chosen because it fails, so neither counts. */
  readonly trials: Trials;
  private readonly reproduction: Reproduction<Run>;
  private readonly first = new Map<Ending, Run>();

  constructor(reproduction: Reproduction<Run>, earlier?: Trials) {
    this.reproduction = reproduction;
    this.trials = {runCount: 0, failedCount: 0, passedCount: 0, ...earlier};
  }

  get runCount(): number {
    return Object.values(this.counts).reduce((sum, count) => sum + count);
  }

  /** `passesWanted` can learn from the first run. Even a failure that seemed certain gets `runCountMin` runs, of which half are shifted. */
  async decide(passesWanted: () => number, runCountMin: number): Promise<FixAnswer<Run>> {
    const {reproduction, counts, trials} = this;
    const shiftedCount = Math.floor(runCountMin / 2);
    const goesOn = (): boolean => counts.same === 0 && !reproduction.isOver();
    const isWorthMore = (): boolean =>
      trials.passedCount < passesWanted() && counts.other === 0 && this.runCount < runCountMin + 2 * counts.passes;
    await this.run(reproduction.seed, false);
    while (goesOn() && (this.runCount < runCountMin - shiftedCount || isWorthMore())) await this.runNextSeed();
    for (let count = 0; count < shiftedCount && goesOn(); count++) await this.run(this.nextSeed(count), true);
    return this.answer(passesWanted());
  }

  /** For a build that has the failure. */
  async measureRate(): Promise<void> {
    const {reproduction, trials} = this;
    while (
      trials.failedCount < RATE_KNOWN.failedCount &&
      triedCountOf(trials) < RATE_KNOWN.runCount &&
      !reproduction.isOver()
    )
      await this.runNextSeed();
  }

  private answer(passesWanted: number): FixAnswer<Run> {
    const {counts, trials, runCount} = this;
    const [same, other, unjudged, missed] = ENDINGS.map((ending) => this.first.get(ending));
    if (same !== undefined) return {verdict: 'still-fails', run: same};
    if (other !== undefined) return {verdict: 'fails-otherwise', run: other};
    if (counts.passes > 0 && trials.passedCount >= passesWanted) return {verdict: 'fixed'};
    if (missed !== undefined && counts.misses >= counts.passes) {
      const [part] = this.missedParts(missed);
      return {
        verdict: 'undecided',
        why: `${counts.misses} of ${runCount} runs no longer reach the situation in which ${part}`,
      };
    }
    if (unjudged === undefined || counts['no-verdict'] < counts.passes) return {verdict: 'undecided'};
    const {seed, verdict, findings} = unjudged;
    const reason = findings.find(({kind}) => kind === verdict)?.message;
    return {
      verdict: 'undecided',
      why: `seed ${seed} has the verdict ${verdict}${reason === undefined ? '' : `: ${reason}`}`,
    };
  }

  private nextSeed(skippedCount = 0): number {
    return (this.reproduction.seed + 1 + triedCountOf(this.trials) + skippedCount) % Number.MAX_SAFE_INTEGER;
  }

  private async runNextSeed(): Promise<void> {
    const {trials} = this;
    const ending = await this.run(this.nextSeed(), false);
    trials[ending === 'passes' ? 'passedCount' : 'runCount']++;
    if (ending === 'same') trials.failedCount++;
  }

  private async run(seed: number, isShifted: boolean): Promise<Ending> {
    const endings = (await this.reproduction.run(seed, isShifted)).map((run) => {
      const ending = this.endingOf(run);
      if (!this.first.has(ending)) this.first.set(ending, run);
      return ending;
    });
    const ending = ENDINGS.find((one) => endings.includes(one)) ?? 'no-verdict';
    this.counts[ending]++;
    return ending;
  }

  private endingOf(run: Run): Ending {
    const {verdict, findings} = run;
    if (verdict === 'violation')
      return findings.some((one) => one.kind === verdict && this.reproduction.isSame(one)) ? 'same' : 'other';
    if (verdict !== 'ok') return 'no-verdict';
    return this.missedParts(run).length > 0 ? 'misses' : 'passes';
  }

  private missedParts({situation = []}: Run): string[] {
    return this.reproduction.situation.filter((part) => !hasPart(situation, part)).map(describePart);
  }
}
