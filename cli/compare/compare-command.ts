// cli/compare/compare-command.ts: `etcdsim compare`: compares the simulated cluster with a real etcd, and prints the
// differences as a table.

import {existsSync} from 'node:fs';
import {threadsOfMachine} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {type EtcdBinary, findEtcd} from '../../cluster/engines/binary/etcd-binary.ts';
import type {Setting} from '../../cluster/protocol/generator/settings.ts';
import {type Comparison, compareSeed, type WrittenCase} from '../../commands/fidelity/compare/compare.ts';
import {type Difference, show, showOp} from '../../commands/fidelity/compare/difference.ts';
import {RULES, rulesLines} from '../../commands/fidelity/compare/rules.ts';
import {type CompareJob, equalAmong} from '../../commands/fidelity/compare-seeds.ts';
import {conclude} from '../../history/conclusion.ts';
import {buildsIn} from '../../history/overrides.ts';
import {shellWord} from '../../reports/reproduce.ts';
import {checkRelease, isNewerThanTables} from '../../server-core/release/released.ts';
import {EXIT_OK, tellExitCode} from '../exit-code.ts';
import {useBinaries} from '../options/binary-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {oneSeedNote, parseBinary, parseCount, parseRelease, parseSeed, parseSeeds} from '../options/values.ts';
import {pauseBusy, showsProgress} from '../output/busy.ts';
import {Progress} from '../output/progress.ts';
import {tableLines} from '../output/table.ts';
import {programName} from '../program-name.ts';

/** Options as typed by the user. */
export interface CompareGiven {
  readonly realTime?: string;
  readonly binary?: readonly string[];
  readonly release?: string;
  readonly members?: string;
  readonly seed?: string;
  readonly seeds?: string;
  readonly jobs?: string;
  readonly ops?: string;
  readonly setting?: string;
  readonly older?: string;
  readonly json?: boolean;
  readonly self?: boolean;
  readonly shrink?: boolean;
  readonly rules?: boolean;
}

const OPS_DEFAULT = '2000';
const OPS_MAX = 1_000_000;
const DIFFERENCES_MAX = 10;
const FIRST_SHOWN_MAX = 70;

/** Runs the command; returns the exit code. */
export async function compareCommand(given: CompareGiven): Promise<number> {
  if (given.rules) {
    if (given.json) console.log(JSON.stringify(RULES, undefined, 2));
    else for (const line of rulesLines(RULES)) console.log(line);
    return EXIT_OK;
  }
  const members = parseCount(given.members ?? '1', '--members', 1, 3);
  if (members === 2) throw new InputError('--members 2: takes 1 or 3');
  const opCount = parseCount(given.ops ?? OPS_DEFAULT, '--ops', 1, OPS_MAX);
  const seeds = seedsOf(given);
  const {etcd, older} = await binariesOf(given);
  const simulated = simulatedRelease(given, etcd);
  // A sequence needs a core for each real member, and one for the simulation.
  const threadCount = parseJobs(
    given.jobs,
    etcd.build === undefined ? Math.floor(threadsOfMachine() / (members + 1)) : undefined,
  );
  const jobs = seeds.map(
    (seed): CompareJob => ({
      etcd,
      simulated,
      memberCount: members === 1 ? 1 : 3,
      seed,
      setting: given.setting,
      older,
      opCount,
      differencesMax: DIFFERENCES_MAX,
      shrink: given.shrink !== false,
      self: given.self === true,
    }),
  );
  const note = oneSeedNote(given.seeds);
  if (note !== undefined && !given.json) console.log(note);
  const equal = threadCount > 1 && jobs.length > 1 ? await comparedAtOnce(jobs, threadCount) : undefined;
  const comparisons: Comparison[] = [];
  for (const job of jobs) {
    const comparison = equal?.get(job.seed) ?? (await comparedAlone(job));
    comparisons.push(comparison);
    if (!given.json && seeds.length > 1) console.log(seedLine(comparison));
  }
  const isEqual = comparisons.every(({differences}) => differences.length === 0);
  if (given.json) console.log(JSON.stringify(toJson(comparisons, isEqual), undefined, 2));
  else for (const line of reportLines(comparisons, given)) console.log(line);
  const count = comparisons.reduce((sum, {doneCount}) => sum + doneCount, 0);
  const ofOperations = {count, lack: 'no operation was made in both clusters', advice: 'raise --ops'};
  return tellExitCode(conclude(isEqual ? 'ok' : 'violation', ofOperations));
}

/** Throws InputError. */
async function binariesOf({realTime, older, binary = []}: CompareGiven): Promise<Pick<CompareJob, 'etcd' | 'older'>> {
  if (realTime === undefined && binary.length === 0)
    throw new InputError(
      '--real-time is missing: the path of an etcd binary, or of a folder with one; or give --binary',
    );
  if (realTime !== undefined && binary.length > 0)
    throw new InputError(
      '--binary runs members on the virtual clock, and --real-time as ordinary processes; give only one of them',
    );
  if (realTime !== undefined)
    return {
      etcd: await etcdNamed(realTime),
      older: older === undefined ? undefined : await findEtcd(older, undefined),
    };
  const builds = Object.entries(
    buildsIn(await useBinaries([...binary, ...(older === undefined ? [] : [older])])) ?? {},
  );
  const found = builds.map(([release, build]) => ({path: build.file, goMinor: build.goMinor ?? 0, release, build}));
  const [newest, before, ...others] = found.toReversed();
  if (newest === undefined || others.length > 0)
    throw new InputError('--binary: compare takes one binary, or two for sequences with an upgrade');
  return {etcd: newest, older: before};
}

/** `RELEASE=PATH` as in other commands, or the path alone. */
function etcdNamed(text: string): Promise<EtcdBinary> {
  if (existsSync(text) || !text.includes('=')) return findEtcd(text, undefined);
  const {release, path} = parseBinary(text);
  return findEtcd(path, release);
}

/** The options that name the binaries again. */
const binaryOptions = ({realTime = '', binary = []}: CompareGiven, release?: string): string =>
  binary.length > 0
    ? binary.map((path) => `--binary ${shellWord(path)}`).join(' ')
    : `--real-time ${shellWord(release === undefined || !existsSync(realTime) ? realTime : `${release}=${realTime}`)}`;

function comparedAtOnce(jobs: readonly CompareJob[], threadCount: number): Promise<Map<number, Comparison>> {
  const progress = new Progress(jobs.length);
  return equalAmong(jobs, threadCount, progress).finally(() => progress.stop());
}

async function comparedAlone(job: CompareJob): Promise<Comparison> {
  if (process.stderr.isTTY !== true || !showsProgress()) return compareSeed({...job, progress: () => {}});
  const progress = (what: string): void => void process.stderr.write(`\r\u001b[K${what}`);
  const resumeBusy = pauseBusy();
  try {
    return await compareSeed({...job, progress});
  } finally {
    progress('');
    resumeBusy();
  }
}

/** The release to simulate: the binary's own, or another one, to see what differences look like. */
function simulatedRelease({release, self}: CompareGiven, etcd: EtcdBinary): string {
  if (release === undefined)
    return isNewerThanTables(etcd.release) ? etcd.release : checkRelease(etcd.release, `--real-time ${etcd.path}`);
  const named = parseRelease(release, [etcd.release]);
  if (self === true && named !== etcd.release) {
    throw new InputError(`--release ${release}: with --self nothing is simulated, and the binary is ${etcd.release}`);
  }
  return named;
}

/** The given seeds; a random one if none is given. */
function seedsOf({seed, seeds}: CompareGiven): number[] {
  if (seed !== undefined && seeds !== undefined) throw new InputError('--seed and --seeds: one of them, not both');
  if (seeds !== undefined) {
    const {first, last} = parseSeeds(seeds);
    return Array.from({length: last - first + 1}, (_, index) => first + index);
  }
  if (seed !== undefined) return [parseSeed(seed)];
  return [crypto.getRandomValues(new Uint32Array(1))[0] ?? 0];
}

function seedLine(comparison: Comparison): string {
  const {seed, differences} = comparison;
  return `seed ${seed}: ${countLine([comparison])}, ${differences.length === 0 ? 'equal' : `${differences.length} different`}`;
}

/** The report of the comparisons as text. */
function reportLines(comparisons: readonly Comparison[], given: CompareGiven): string[] {
  const [first] = comparisons;
  if (first === undefined) return [];
  const seeds = comparisons.map(({seed}) => seed);
  const isOther = first.simulated !== first.release;
  const other = given.self ? 'itself' : isOther ? `a simulated ${first.simulated}` : 'the simulated cluster';
  const lines = [
    `etcd ${first.release} against ${other}, ${first.memberCount} member(s), ${seeds.length === 1 ? `seed ${seeds[0]}` : `seeds ${seeds[0]}..${seeds.at(-1)}`}`,
    ...(isOther ? ['two releases: what the later one changed is a difference here'] : []),
    '',
    ...tableLines(['RPC', 'calls', 'equal', 'different', 'first difference'], tableRows(comparisons)),
    '',
  ];
  for (const comparison of comparisons) lines.push(...differenceLines(comparison, given));
  const found = comparisons.reduce((sum, {differences}) => sum + differences.length, 0);
  lines.push(
    found === 0 ? `equal: ${countLine(comparisons)}, no difference` : `different: ${found} kinds of difference`,
  );
  return lines;
}

/** How much was compared: also says if a run ended early or skipped operations. */
function countLine(comparisons: readonly Pick<Comparison, 'opCount' | 'doneCount' | 'idleCount'>[]): string {
  const [asked, done, idle] = (['opCount', 'doneCount', 'idleCount'] as const).map((name) =>
    comparisons.reduce((sum, comparison) => sum + comparison[name], 0),
  ) as [number, number, number];
  const nothing = idle === 0 ? '' : ` (${idle} more had nothing to do)`;
  const unreached = asked - done - idle === 0 ? '' : ` (${asked - done - idle} more were not reached)`;
  return `${done} operations${nothing}${unreached}`;
}

function tableRows(comparisons: readonly Comparison[]): string[][] {
  const names = [...new Set(comparisons.flatMap(({rows}) => rows.map(({rpc}) => rpc)))].sort((a, b) =>
    a < b ? -1 : 1,
  );
  return names.map((rpc) => {
    const rows = comparisons.flatMap((comparison) => comparison.rows.filter((row) => row.rpc === rpc));
    const calls = rows.reduce((sum, row) => sum + row.calls, 0);
    const different = rows.reduce((sum, row) => sum + row.different, 0);
    const first = comparisons.flatMap(({differences}) => differences).find((difference) => difference.rpc === rpc);
    const shown = first === undefined ? '' : `${first.field}: ${show(first.left, 30)} / ${show(first.right, 30)}`;
    return [rpc, `${calls}`, `${Math.max(0, calls - different)}`, `${different}`, shown.slice(0, FIRST_SHOWN_MAX)];
  });
}

const SEQUENCE_LINES_MAX = 50;

function differenceLines(
  {seed, setting, simulated, memberCount, opCount, differences, minimal}: Comparison,
  given: CompareGiven,
): string[] {
  if (differences.length === 0) return [];
  const lines = [`seed ${seed}, ${settingText(setting)}: kinds of difference: ${differences.length}`];
  for (const difference of differences) lines.push(...oneDifference(difference));
  if (minimal !== undefined) {
    const early = minimal.stoppedEarly ? ', stopped by its budget' : '';
    lines.push(`smallest sequence found (${minimal.tries} tries${early}):`);
    const omitted = minimal.lines.length - SEQUENCE_LINES_MAX;
    if (omitted > 0) lines.push(`  the first ${omitted} are only in the output of --json`);
    lines.push(...minimal.lines.map((line, index) => `  ${index + 1}. ${line}`).slice(-SEQUENCE_LINES_MAX));
    lines.push(...oneDifference(minimal.difference).slice(1));
    lines.push(...caseLines(minimal.asCase, given));
  }
  const older = given.older === undefined ? '' : ` --older ${shellWord(given.older)}`;
  const named = given.setting === undefined ? '' : ` --setting ${shellWord(given.setting)}`;
  const self = given.self ? ' --self' : '';
  lines.push(
    `reproduce: ${programName()} compare ${binaryOptions(given)} --release ${simulated} --members ${memberCount} --seed ${seed} --ops ${opCount}${older}${named}${self}`,
    '',
  );
  return lines;
}

/** How the members of a sequence were started. */
function settingText({name, flags, olderRelease}: Setting): string {
  const parts = Object.entries(flags).map(([flag, text]) => `--${flag}=${text}`);
  if (olderRelease !== undefined) parts.push(`started as ${olderRelease}`);
  return parts.length === 0 ? name : `${name} (${parts.join(' ')})`;
}

/** The case file for a bug report. */
function caseLines(written: WrittenCase, given: CompareGiven): string[] {
  if ('missing' in written) return [`not written as a case: ${written.missing}`];
  const {release} = written;
  return [
    'as a case:',
    ...written.text
      .trimEnd()
      .split('\n')
      .map((line) => `  ${line}`),
    `run it: ${programName()} run FILE.case.yaml ${binaryOptions(given, release)}${given.realTime === undefined ? '' : ' --compare'}`,
  ];
}

function oneDifference({index, op, sent, field, left, right}: Difference): string[] {
  return [
    `  operation ${index}: ${showOp(op, sent ?? undefined)}`,
    `    ${field}`,
    `      real:  ${show(left)}`,
    `      other: ${show(right)}`,
  ];
}

function toJson(comparisons: readonly Comparison[], equal: boolean): object {
  return {
    equal,
    comparisons: comparisons.map(({minimal, ...comparison}) => ({...comparison, minimal: minimal ?? null})),
    ...RULES,
  };
}
