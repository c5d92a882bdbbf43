// cli/exit-code.ts: the exit codes of all commands.
import type {Conclusion} from '../history/conclusion.ts';
import type {VerdictKind} from '../history/verdict.ts';
import type {Outcome} from '../reports/campaign/campaign-report.ts';

/** For a command that gives no verdict. All others use exitCodeOf(). */
export const EXIT_OK = 0;
export const EXIT_VIOLATION = 1;
/** Invalid usage or input. */
export const EXIT_INPUT = 2;
/** A check has no result, or nothing was tested. */
export const EXIT_UNKNOWN = 3;
/** The simulator or the tester itself failed. */
export const EXIT_ERROR = 4;

const CODES: Readonly<Record<VerdictKind, number>> = {
  ok: EXIT_OK,
  violation: EXIT_VIOLATION,
  unknown: EXIT_UNKNOWN,
  error: EXIT_ERROR,
};

/** Only conclude() can say `ok`. */
export const exitCodeOf = (result: Conclusion | Exclude<VerdictKind, 'ok'>): number =>
  CODES[typeof result === 'string' ? result : result.verdict];

/** For a command whose own output does not say what was untested. */
export function tellExitCode(conclusion: Conclusion): number {
  if (conclusion.untested !== undefined) console.error(`No result: ${conclusion.untested}.`);
  return exitCodeOf(conclusion);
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

/** runs/results/outcome.ts has concluded it. */
export const exitCodeOfOutcome = (outcome: Outcome): number => CODES[verdictOfOutcome(outcome)];

/** `git bisect run` takes every other exit code from 1 to 127 for a bad commit. */
const EXIT_SKIP = 125;
const EXIT_STOP_BISECTING = 128;

let exitWithoutResult: number = EXIT_SKIP;

/** For `--bisect`. It also covers an error that ends the process from elsewhere. */
export function skipCommitsWithoutResult(): void {
  process.on('exit', (code) => {
    if (code !== EXIT_OK && code !== EXIT_VIOLATION && code < EXIT_SKIP) process.exitCode = exitWithoutResult;
  });
}

/** For a mistake that would be the same at every commit. Git then stops, instead of building and skipping all of them. */
export function stopBisecting(error: unknown): never {
  exitWithoutResult = EXIT_STOP_BISECTING;
  throw error;
}
