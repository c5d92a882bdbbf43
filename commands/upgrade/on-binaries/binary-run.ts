// commands/upgrade/on-binaries/binary-run.ts: what real binaries did on one route of an answer.
import type {WalkFailure} from '../failure.ts';

export interface BinaryRun {
  /** `requested`: the user's route, with the flags that each release needs. `problem`: a run in which the model has failed. */
  readonly kind: 'requested' | 'recommended' | 'problem';
  /** Among the problems that the model has found. */
  readonly problemIndex?: number | undefined;
  readonly releases: readonly string[];
  /** Releases without a binary. If there is one, nothing was run. */
  readonly missing: readonly string[];
  readonly failure: WalkFailure | undefined;
}

export interface BinaryResults {
  readonly runs: readonly BinaryRun[];
  /** One sentence for each run. */
  readonly results: readonly string[];
  /** Sentences about where the model is wrong. */
  readonly disagreements: readonly string[];
}
