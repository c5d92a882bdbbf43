// cli/exit-code.ts: the exit codes of all commands.
import type {VerdictKind} from '../history/verdict.ts';
import type {Outcome} from '../reports/campaign-report.ts';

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

const OF_OUTCOME: Readonly<Record<Outcome, number>> = {
  passed: EXIT_OK,
  failed: EXIT_VIOLATION,
  'not-enough': EXIT_UNKNOWN,
  interrupted: EXIT_UNKNOWN,
  undecided: EXIT_UNKNOWN,
  'etcdsim-failed': EXIT_ERROR,
};

export const exitCodeOfOutcome = (outcome: Outcome): number => OF_OUTCOME[outcome];
