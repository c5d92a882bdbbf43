// tools/bench/night.ts: how much of a night on a binary goes to new seeds and experiments, and how soon the first one begins.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {createInterface} from 'node:readline';
import {must} from '../../base/assert.ts';
import {cpuTicksOf} from '../../base/host/process-usage.ts';
import type {CampaignReport} from '../../reports/campaign/campaign-report.ts';
import {ROOT} from '../source-files.ts';
import {endedChildrenSeconds, secondsWithChildren, TICKS_PER_SECOND} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';

/** One night for each binary, with one state and the command of the template. Their logs go to standard error. */
export async function nightBenches(binaries: readonly string[], isQuick: boolean): Promise<Figure[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  const figures: Figure[] = [];
  try {
    for (const [at, binary] of binaries.entries())
      figures.push(
        ...(await night(`night ${at + 1}`, ['--binary', resolve(binary), '--time', isQuick ? '3m' : '10m'], cwd)),
      );
    return figures;
  } finally {
    rmSync(cwd, {recursive: true});
  }
}

async function night(name: string, options: readonly string[], cwd: string): Promise<Figure[]> {
  const words = ['campaign', 'all', ...options, '--state', '.etcdsim', '--fail-on', 'new', '--out', 'report', '--json'];
  const before = endedChildrenSeconds();
  const child = spawn(process.execPath, [join(ROOT, 'bin/etcdsim.js'), ...words], {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const pid = must(child.pid, 'the campaign has started');
  const mainSeconds = (): number => cpuTicksOf(`${pid}/task/${pid}`, 'own') / TICKS_PER_SECOND;
  const cpu = {start: 0, mainAtStart: 0, main: 0};
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
    if (existsSync(`/proc/${pid}`)) cpu.main = mainSeconds();
  });
  createInterface({input: child.stderr}).on('line', (line) => {
    console.error(line);
    // The first line with a time is that of the self-check, and the first seed follows it at once.
    if (cpu.start === 0 && /^\d\d:\d\d /.test(line))
      Object.assign(cpu, {start: secondsWithChildren(child), mainAtStart: mainSeconds()});
  });
  await once(child, 'close');
  const {time, causes}: CampaignReport = JSON.parse(output);
  console.error(readFileSync(join(cwd, 'report/summary.md'), 'utf8').split('\n')[0]);
  for (const {status, name: cause} of causes) console.error(`  ${status} ${cause}`);
  // A task has one thread, so its real time is about the most CPU time that it can have taken.
  const {causes: finding = 0, replays = 0, explanations = 0} = must(time, 'a campaign reports its time').seconds;
  const other = cpu.start + (cpu.main - cpu.mainAtStart) + finding + replays + explanations;
  const percent = 100 * (1 - other / (endedChildrenSeconds() - before));
  const openCount = causes.filter(({status}) => status === 'open').length;
  return [
    {
      name: `${name}, ${openCount} open: new seeds and experiments`,
      value: percent,
      unit: '% of CPU',
      better: 'higher',
      goal: 75,
    },
    {name: `${name}: until the first new seed`, value: cpu.start, unit: 'CPU s', better: 'lower', goal: 10},
  ];
}
