// cli/stress/stress-command.ts: `etcdsim stress`, also as `go test -exec 'etcdsim stress'`.
import {join, resolve} from 'node:path';
import {onEndSignals} from '../../base/host/end-signals.ts';
import {explained} from '../../base/host/file-failure.ts';
import {readText, requireFolder, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {rememberProgram} from '../../cluster/engines/binary/build-file.ts';
import {goNoticesOf} from '../../cluster/engines/binary/go-notices.ts';
import {inspectProgram} from '../../cluster/engines/binary/program-file.ts';
import {testArgumentsOf} from '../../commands/stress/binary-arguments.ts';
import type {Flake, TestSearch} from '../../commands/stress/flake-search.ts';
import {goResultLines, NO_COVERAGE, NO_TESTS} from '../../commands/stress/go-results.ts';
import {type StressRequest, stressTests} from '../../commands/stress/stress.ts';
import {failedName, flakeLines, INDENT, summaryLines, untestedLines} from '../../commands/stress/wording.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {claimFolder, runFolder} from '../../explain/repeat/run-folder.ts';
import {conclude, type Evidence} from '../../history/conclusion.ts';
import type {GoProgram} from '../../history/go-program.ts';
import {programIn, programOverride} from '../../history/overrides.ts';
import {decodeRunRecord, encodeRunRecord} from '../../history/record-text.ts';
import {debugLine, replayLine, shellWord} from '../../reports/reproduce.ts';
import {MARKER} from '../../scenarios/go-test/framing.ts';
import {failureIn} from '../../scenarios/go-test/read-output.ts';
import {isTestPlan, readTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {buildSetting, hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import {hasDwarf, tableOf} from '../../sim/linux/executable/go-table.ts';
import {EXIT_OK, tellExitCode} from '../exit-code.ts';
import {isBuiltByGoTest, lastingPath} from '../options/go-test-exec.ts';
import {parseJobs} from '../options/jobs.ts';
import {variableOf} from '../options/program-option.ts';
import {userCommand} from '../options/user-words.ts';
import {parseSeeds, parseTimeLimitMs} from '../options/values.ts';
import {Progress} from '../output/progress.ts';
import {programName} from '../program-name.ts';

export interface StressArguments {
  readonly time?: string;
  readonly seeds?: string;
  readonly jobs?: string;
  readonly plan?: string;
  readonly env?: readonly string[];
  readonly out?: string;
}

const USUAL_TIME = '1m';
/** Without --time and --seeds, a quick test need not use up the time. */
const USUAL_SEEDS = {count: 1_000, afterFailure: 100, ofRecord: 100} as const;
/** They change what tests do, and hold no secret. A record contains all variables of its test. */
const PASSED_ON = ['GODEBUG', 'GORACE', 'GOFAIL_FAILPOINTS', 'ETCD_VERIFY'];

/** Throws InputError. */
function testBinary({env = []}: StressArguments): GoProgram {
  const command = userCommand() ?? [];
  if (command.length === 0)
    throw new InputError(`stress needs a test binary: go test -exec 'etcdsim stress', or etcdsim stress -- ./my.test`);
  const variables = Object.fromEntries([...PASSED_ON.filter((name) => name in process.env), ...env].map(variableOf));
  const program = inspectProgram({command, variables, files: [], directory: process.cwd()});
  if (tableOf(program.file)?.named('testing.MainStart') === undefined)
    throw new InputError(`${command[0]} is no test binary; build one with \`go test -c\``);
  for (const line of goNoticesOf(program.file)) console.error(line);
  return program;
}

/** Throws InputError. */
function withRecord(path: string, program: GoProgram): Pick<StressRequest, 'program' | 'args' | 'recorded'> {
  const {plan, seed, findings, overrides = []} = decodeRunRecord(readText(path), path);
  if (!isTestPlan(plan))
    throw new InputError(`--plan ${path}: this is no record of stress; use it with \`etcdsim run\``);
  const {wallUs, delays, syncUs, socketUs} = readTestPlan(plan, path);
  const {args = [], variables} = programIn(overrides) ?? {};
  const [found] = findings;
  const failure = found && failureIn(found);
  return {
    program: {...program, variables: {...variables, ...program.variables}},
    args: testArgumentsOf(args),
    recorded: {slowness: {delays, syncUs, socketUs}, seed, failure, wallUs},
  };
}

function limitsOf(
  {time, seeds}: StressArguments,
  recordedSeed: number | undefined,
): Pick<StressRequest, 'timeMs' | 'seeds' | 'seedsAfterFailure'> {
  const isOpen = time === undefined && seeds === undefined;
  const first = recordedSeed ?? 1;
  const count = recordedSeed === undefined ? USUAL_SEEDS.count : USUAL_SEEDS.ofRecord;
  return {
    timeMs: time === undefined && !isOpen ? Number.POSITIVE_INFINITY : parseTimeLimitMs(time ?? USUAL_TIME, '--time'),
    seeds:
      seeds === undefined ? {first, last: isOpen ? first + count - 1 : Number.MAX_SAFE_INTEGER} : parseSeeds(seeds),
    seedsAfterFailure: !isOpen ? Number.POSITIVE_INFINITY : recordedSeed === undefined ? USUAL_SEEDS.afterFailure : 0,
  };
}

/** Those that change what a test does, each with a space after it. */
function buildFlagsOf(file: string): string {
  const bytes = tableOf(file)?.file.bytes;
  const tags = bytes && buildSetting(bytes, '-tags');
  return `${hasRaceDetector(file) ? '-race ' : ''}${tags === undefined ? '' : `-tags ${shellWord(tags)} `}`;
}

/** Writes the record, and returns the commands for it. */
function save(pattern: string, {trial}: Flake, program: GoProgram, out: string): string[] {
  const file = lastingPath(program.file, out);
  rememberProgram(file);
  const made = programIn(trial.record.overrides ?? []) ?? program;
  const record = withCommit({...trial.record, overrides: [programOverride({...made, file})]});
  const folder = explained(out, 'write', () => claimFolder({wanted: runFolder(out, record)}, record));
  // `go test` runs each package in its own folder, which need not be the user's.
  const place = {program: programName(), record: resolve(join(folder, RECORD_FILE))};
  writeText(place.record, encodeRunRecord(record));
  const stress = `${place.program} stress --plan ${shellWord(place.record)}`;
  const byGo = (flags: string): string =>
    `go test ${buildFlagsOf(file)}${flags}-run ${shellWord(pattern)} -exec ${shellWord(stress)}`;
  const rebuilt = isBuiltByGoTest(program.file) ? byGo('-o /dev/null ') : `${stress} -- BUILD_WITH_DWARF`;
  return [
    `replay     ${replayLine(place)}`,
    `debug      ${hasDwarf(file) ? debugLine(place) : `${rebuilt}  # for a build with DWARF`}`,
    `try a fix  ${isBuiltByGoTest(program.file) ? byGo('') : `${stress} -- ${shellWord(userCommand()?.[0] ?? '')}`}`,
  ];
}

function evidenceOf(
  searches: readonly TestSearch[],
  {args, recorded}: Pick<StressRequest, 'args' | 'recorded'>,
  mayBeHidden: boolean,
): [Evidence, ...Evidence[]] {
  const countOf = (holds: (one: TestSearch) => boolean): number => searches.filter(holds).length;
  const isWaiting = ({calm, runCount}: TestSearch): boolean =>
    calm === undefined || (calm.kind === 'passed' && runCount === 0);
  return [
    {count: searches.length, lack: `no test matches ${printable(args.pattern || '.')}`, advice: 'check -run'},
    {
      count: Number(countOf(isWaiting) === 0),
      lack: 'the time ended before each test had run with delays',
      advice: 'give more with --time, or choose fewer tests with -run',
    },
    {
      count: countOf(({runCount}) => runCount > 0),
      lack: 'all tests were skipped, or could not be tested',
      advice: 'see above',
    },
    {
      count: Number(!mayBeHidden || countOf(({calm}) => calm?.kind === 'not-tested') === 0),
      lack: 'some tests could not be tested, and `go test` can hide that behind its "ok"',
      advice: 'add -v to accept them, or leave them out with -skip',
    },
    {
      count: recorded === undefined ? 1 : countOf(({completeCount}) => completeCount > 0),
      lack: 'no run has reached the functions of all recorded delays',
      advice: 'search again without --plan',
    },
  ];
}

/** Returns the exit code. Throws InputError. */
export async function stressCommand(given: StressArguments): Promise<number> {
  const {plan, out = 'etcdsim-out'} = given;
  const binary = testBinary(given);
  const args = testArgumentsOf(binary.args);
  const isOfGoTest = isBuiltByGoTest(binary.file);
  const marker = args.verbosity === 'test2json' ? MARKER : '';
  const said = new Map<string, readonly string[]>();
  const tests = plan === undefined ? {program: binary, args} : withRecord(plan, binary);
  const limits = limitsOf(given, 'recorded' in tests ? tests.recorded?.seed : undefined);
  const threadCount = parseJobs(given.jobs);
  requireFolder(out, '--out');
  const interruption = new AbortController();
  const endSignals = onEndSignals(() => {
    endSignals();
    interruption.abort();
  });
  const progress = new Progress(undefined);
  let isFound = false;
  const searches = await stressTests({
    ...{...tests, ...limits, directory: process.cwd(), threadCount, signal: interruption.signal},
    ran() {
      progress.add(isFound);
      isFound = false;
    },
    found({test, pattern}, flake) {
      isFound = true;
      progress.clear();
      const commands = save(pattern, flake, tests.program, out).map((line) => INDENT + line);
      const [name, lines] = [failedName(test, flake), [...flakeLines(test, flake), ...commands]];
      // In JSON, these lines must stand between the events of their test.
      if (marker === '') console.log([...lines, ''].join('\n'));
      else said.set(name, [...(said.get(name) ?? []), ...lines]);
    },
  }).finally(() => {
    progress.stop();
    endSignals();
  });
  if (searches === undefined)
    return tellExitCode(
      conclude('ok', {count: 0, lack: 'it ended before the tests were listed', advice: 'give it more time'}),
    );
  const hasFailed = searches.some(({failedCounts}) => failedCounts.size > 0);
  const conclusion = conclude(
    hasFailed ? 'violation' : 'ok',
    ...evidenceOf(searches, tests, isOfGoTest && args.verbosity === 'quiet'),
  );
  const summary = conclusion.verdict === 'unknown' ? [] : summaryLines(searches, plan !== undefined);
  // In a list of packages, most have no test that -run chooses.
  const hasNoTests = isOfGoTest && plan === undefined && searches.every(({calm}) => calm?.kind === 'skipped');
  const results = searches.flatMap((search) => goResultLines(search, said, marker));
  const lines = [
    ...(args.verbosity === 'quiet'
      ? []
      : [...results, `${marker}${hasNoTests || conclusion.verdict === 'ok' ? 'PASS' : 'FAIL'}`]),
    ...untestedLines(searches),
    ...(hasNoTests ? [NO_TESTS] : summary),
    ...(args.wantsCoverage ? [NO_COVERAGE] : []),
  ];
  for (const line of lines) console.log(line);
  return hasNoTests ? EXIT_OK : tellExitCode(conclusion);
}
