// tools/docs/examples/rerun.ts: runs the examples of pages with this checkout, and rewrites their outputs and pictures.
import {mkdtempSync, realpathSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, join} from 'node:path';
import {nameIn} from '../../../cli/program-name.ts';
import {ROOT, type SourceFile} from '../../source-files.ts';
import {readFromRoot} from '../generated.ts';
import {picturesOf, takePicture} from '../pictures.ts';
import {useLocalMirror} from './local-mirror.ts';
import {commandsIn, type PageCommand, withOutput} from './page-commands.ts';
import {refreshed} from './refresh.ts';
import {exitCodeOf, linesOf} from './shown-output.ts';
import {differenceFrom, execute, makePageFolder, needsBinary, type PageStep, type Result, stepsOf} from './steps.ts';

/** Returns what a person must look at. Each output is written at once, so an interruption loses nothing. */
export async function rerunExamples(pages: readonly SourceFile[]): Promise<string[]> {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-examples-')));
  const mirror = await useLocalMirror();
  const PATH = `${join(ROOT, 'bin')}${delimiter}${process.env['PATH']}`;
  const env = {...process.env, PATH, NO_COLOR: '1', XDG_CACHE_HOME: join(parent, 'cache')};
  const problems: string[] = [];
  try {
    const steps = stepsOf(pages);
    for (const {path} of pages) {
      const folder = makePageFolder(parent, path);
      const asInstalled = (text: string): string => text.replaceAll(nameIn({checkout: ROOT, folder, env}), 'etcdsim');
      for (const step of steps.filter((one) => one.path === path)) {
        const report = (problem: string): number => problems.push(`${path}: ${step.command}\n${problem}`);
        if (needsBinary(step, steps) && !mirror.hasBinary) {
          report('not run, because its binary is missing; run .ci/install-etcd');
          continue;
        }
        const startMs = performance.now();
        const result = await execute(step.command, folder, env);
        console.log(`${((performance.now() - startMs) / 1000).toFixed(0).padStart(3)} s  ${path}: ${step.command}`);
        for (const problem of rewrite(step, {...result, stdout: asInstalled(result.stdout)})) report(problem);
        if (result.status !== step.exitCode) continue;
        for (const picture of picturesOf(step, pages)) {
          const problem = await takePicture(picture, folder, asInstalled);
          if (problem !== undefined) report(problem);
        }
      }
    }
  } finally {
    mirror.close();
    rmSync(parent, {recursive: true, force: true});
  }
  return problems;
}

/** Another verdict contradicts the text around the example, so only a person can repair that. */
function rewrite(step: PageStep, result: Result): string[] {
  const difference = differenceFrom(step, result);
  if (difference === undefined) return [];
  const whole = `It has printed:\n${result.stdout}${result.stderr}`;
  if (result.status !== step.exitCode || step.shownAt.length === 0)
    return [`${difference}\nThe page is unchanged. ${whole}`];
  return step.shownAt.flatMap((shownAt) => {
    const {lines, lost} = refreshed(shownAt.shown ?? [], linesOf(result.stdout));
    if (exitCodeOf(lines) !== step.exitCode)
      return [`${shownAt.path} is unchanged, because it would no longer show the verdict. ${whole}`];
    writeOutput(shownAt, lines);
    if (lost.length === 0) return [];
    return [`These lines are no longer printed, and were removed from ${shownAt.path}:\n${lost.join('\n')}\n${whole}`];
  });
}

/** The page is read again, because earlier outputs have moved its lines, and its author may have edited it. */
function writeOutput({path, command, shown}: PageCommand, lines: readonly string[]): void {
  const text = readFromRoot(path);
  const place = commandsIn({path, text}).find((one) => one.command === command && `${one.shown}` === `${shown}`);
  if (place === undefined || `${lines}` === `${shown}`) return;
  writeFileSync(join(ROOT, path), withOutput(text, place, lines));
  console.log(`wrote ${path}`);
}
