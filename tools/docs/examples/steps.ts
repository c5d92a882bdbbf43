// tools/docs/examples/steps.ts: what is executed for the pages of the manual, and whether a result agrees with them.
// `npm run tool -- newcomer` executes these steps with the installed package, and `npm run docs -- --examples` with the checkout.
import {exec} from 'node:child_process';
import {cpSync} from 'node:fs';
import {join} from 'node:path';
import {diffArrays} from 'diff';
import {ROOT, type SourceFile} from '../../source-files.ts';
import {treatmentOf} from './other-commands.ts';
import {commandsIn, type PageCommand} from './page-commands.ts';
import {refreshed} from './refresh.ts';
import {exitCodeOf, isShown, linesOf} from './shown-output.ts';

export interface Step {
  /** For the shell. */
  readonly command: string;
  readonly exitCode: number;
  /** Each must match the standard output. */
  readonly outputs: readonly (readonly string[])[];
}

export interface PageStep extends Step {
  /** The page in whose folder it runs, after the earlier steps of that page. */
  readonly path: string;
  /** Where pages show its output. */
  readonly shownAt: readonly PageCommand[];
}

export interface Result {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A command that the README repeats from a guide is executed only for the guide. */
export function stepsOf(pages: readonly SourceFile[]): PageStep[] {
  const commands = pages.flatMap(commandsIn);
  const isOfReadme = ({path}: PageCommand): boolean => path === 'README.md';
  return commands.flatMap((own): PageStep[] => {
    const {path, command, shown} = own;
    const same = commands.filter((one) => one.command === command && isOfReadme(one) !== isOfReadme(own));
    if (isOfReadme(own) && same.some((one) => shown === undefined || one.shown !== undefined)) return [];
    const treatment = treatmentOf(own);
    if (treatment?.kind === 'executed') {
      const {script, exitCode, shown: expected} = treatment;
      return [{path, command: script(command), exitCode, outputs: [expected], shownAt: []}];
    }
    if (treatment !== undefined || shown === undefined) return [];
    const shownAt = [own, ...same].filter((one) => one.shown !== undefined);
    return [{path, command, exitCode: exitCodeOf(shown), outputs: shownAt.map((one) => one.shown ?? []), shownAt}];
  });
}

/** It can run only with the mirror of local-mirror.ts, or replays the record of such a step. */
export function needsBinary(step: PageStep, steps: readonly PageStep[]): boolean {
  if (step.command.includes(' --binary ')) return true;
  const before = steps[steps.indexOf(step) - 1];
  return step.command.startsWith('etcdsim replay ') && before?.path === step.path && needsBinary(before, steps);
}

/** Makes the folder for the steps of a page, with the files that the first guide tells its reader to save. */
export function makePageFolder(parent: string, path: string): string {
  const folder = join(parent, pageName(path));
  cpSync(join(ROOT, 'docs/examples/first-case'), folder, {recursive: true});
  return folder;
}

export const pageName = (path: string): string => path.replace(/^docs\/|\.md$/g, '');

export function execute(command: string, cwd: string, env: NodeJS.ProcessEnv): Promise<Result> {
  return new Promise((done) => {
    exec(command, {cwd, env, maxBuffer: Number.POSITIVE_INFINITY}, (error, stdout, stderr) =>
      done({status: error === null ? 0 : Number(error.code ?? -1), stdout, stderr}),
    );
  });
}

/** What is not as expected; undefined if the result agrees. */
export function differenceFrom({exitCode, outputs}: Step, {status, stdout}: Result): string | undefined {
  if (status !== exitCode) return `exit code ${status}, expected ${exitCode}`;
  const printed = linesOf(stdout);
  const stale = outputs.find((shown) => !isShown(shown, printed));
  if (stale === undefined) return undefined;
  const changes = diffArrays([...stale], [...refreshed(stale, printed).lines]).flatMap(({added, removed, value}) =>
    added || removed ? value.map((line) => `${added ? '+' : '-'} ${line}`) : [],
  );
  return ['the output differs (- expected, + printed):', ...changes].join('\n');
}
