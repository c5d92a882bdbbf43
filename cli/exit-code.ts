// cli/exit-code.ts: the exit codes of all commands.
import type {VerdictKind} from '../history/verdict.ts';
import type {Outcome} from '../reports/campaign/campaign-report.ts';

export const EXIT_OK = 0;
export const EXIT_VIOLATION = 1;
/** Invalid usage or input. */
export const EXIT_INPUT = 2;
/** A check has no result. */
export const EXIT_UNKNOWN = 3;
/** The simulator or the tester itself failed. */
export const EXIT_ERROR = 4;

export function exitCodeOf(verdict: VerdictKind): number {
  switch (verdict) {
    case 'ok':
      return EXIT_OK;
    case 'violation':
      return EXIT_VIOLATION;
    case 'unknown':
      return EXIT_UNKNOWN;
    case 'error':
      return EXIT_ERROR;
  }
}

const VERDICT_OF_OUTCOME: Readonly<Record<Outcome, VerdictKind>> = {
  passed: 'ok',
  failed: 'violation',
  'not-enough': 'unknown',
  interrupted: 'unknown',
  undecided: 'unknown',
  'etcdsim-failed': 'error',
};

/** `run` names the outcome of its campaign by a verdict. */
export const verdictOfOutcome = (outcome: Outcome): VerdictKind => VERDICT_OF_OUTCOME[outcome];

export const exitCodeOfOutcome = (outcome: Outcome): number => exitCodeOf(verdictOfOutcome(outcome));
