// tools/bench/bugs/model.ts: the work and the CPU time that the default campaign needs for each known bug of the model.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {join, resolve} from 'node:path';
import {text} from 'node:stream/consumers';
import {assert} from '../../../base/assert.ts';
import {readText, writeText} from '../../../base/host/files.ts';
import {tableLines} from '../../../cli/output/table.ts';
import {SavedAnswers} from '../../saved-answers.ts';
import {ROOT} from '../../source-files.ts';
import type {Figure} from '../figure.ts';
import {plotOf} from './plot.ts';
import {NOT_SHOWABLE, SUBJECTS} from './subjects.ts';
import {BUG_COLUMNS, bugRows, comparisonOf, curveOf, totalsOf} from './summary.ts';
import type {Trial, TrialTask} from './trial.ts';

export interface ModelBenchOptions extends Pick<TrialTask, 'id' | 'cpuSeconds'> {
  readonly trialCount: number;
  /** The checkout of another version. Its trials run at the same time as ours, so that both meet the same machine. */
  readonly against: string | undefined;
  readonly out: string;
}

/** The ledger must be changed before it is loaded, so each trial has a process. */
export async function trialInProcess(task: TrialTask): Promise<Trial> {
  const child = spawn(process.execPath, [join(import.meta.dirname, 'trial-main.ts'), JSON.stringify(task)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  assert(code === 0, 'the trial has ended in order', {code});
  return JSON.parse(output);
}

const versionIn = (checkout: string): string =>
  `etcdsim ${JSON.parse(readText(join(checkout, 'package.json'))).version}`;

export async function modelBugBenches({
  id,
  cpuSeconds,
  trialCount,
  against,
  out,
}: ModelBenchOptions): Promise<Figure[]> {
  // A wrong folder must end the command before a trial has started.
  if (against !== undefined) versionIn(against);
  const saved = new SavedAnswers<Trial>('bench-bugs');
  const measure = async (checkout: string): Promise<{name: string; trials: Trial[]}> => {
    const name = versionIn(checkout);
    const trials: Trial[] = [];
    for (let number = 1; number <= trialCount; number++) {
      const task: TrialTask = {checkout, id: `${id}-${number}`, scenarios: ['all'], cpuSeconds};
      const key = JSON.stringify(task);
      const trial = saved.answers[key] ?? (await trialInProcess(task));
      saved.add(key, trial);
      trials.push(trial);
    }
    return {name, trials};
  };
  const [other, own] = await Promise.all([
    against === undefined ? undefined : measure(resolve(against)),
    measure(ROOT),
  ]);
  const versions = other === undefined ? [own] : [own, other];
  for (const {name, trials} of versions)
    console.error(['', name, ...tableLines(BUG_COLUMNS, bugRows(trials))].join('\n'));
  console.error(['', ...tableLines(['no campaign could show', 'because'], Object.entries(NOT_SHOWABLE))].join('\n'));
  const plot = join(out, 'bugs.svg');
  writeText(
    plot,
    plotOf(
      versions.map(({name, trials}) => curveOf(name, trials)),
      SUBJECTS.length,
    ),
  );
  console.error(`\nThe plot is in ${plot}.\n`);
  return [
    ...versions.flatMap((one) => totalsOf(one.name, one.trials, one === own)),
    ...(other === undefined ? [] : comparisonOf(own.trials, other.trials)),
  ];
}
