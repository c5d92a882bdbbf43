// scenarios/go-test/run-test.ts: one run of one Go test, alone on a virtual machine.
// Guarantee: the run is a pure function of the record that it returns, whatever the checkout has by then.
import {CODE_VERSION} from '../../base/code-version.ts';
import type {GoFrame} from '../../base/go-process.ts';
import {InputError} from '../../base/input-error.ts';
import {SCHEDULE_VERSION} from '../../base/schedule-version.ts';
import {CheckoutFiles, type FileSource, filesOfRecord} from '../../cluster/engines/binary/checkout-files.ts';
import {ProcessOutput} from '../../cluster/engines/binary/process-output.ts';
import {locateProgram} from '../../cluster/engines/binary/program-file.ts';
import {raceFinding} from '../../history/findings/data-race.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {RaceReader} from '../../history/findings/race-report.ts';
import {type GoProgram, nameOfProgram} from '../../history/go-program.ts';
import {noteOf} from '../../history/notes.ts';
import {programOverride} from '../../history/overrides.ts';
import {PROGRAM, PROGRAM_OUTPUT_MAX} from '../../history/program-log.ts';
import {RUN_RECORD_FORMAT, RUN_RECORD_VERSION, type RunRecord} from '../../history/run-record.ts';
import {verdictOf} from '../../history/verdict.ts';
import {WALL_EPOCH_US} from '../../sim/clock.ts';
import type {DiskOptions} from '../../sim/disk-options.ts';
import {framesOf, type GoFunction, type GoTable, tableOf} from '../../sim/linux/executable/go-table.ts';
import {ProgramExited, startLinuxProcess} from '../../sim/linux/linux-process.ts';
import {ANOTHER_PROCESS, type ExitStatus, PROGRAMS_FOLDER, RUNNING} from '../../sim/linux/supervision.ts';
import {CannotSupervise} from '../../sim/linux/tracing/native.ts';
import {ThreadSpins} from '../../sim/linux/tracing/thread.ts';
import {type CodeObserver, Coverage} from '../../sim/linux/traps/coverage.ts';
import type {Machine} from '../../sim/machine.ts';
import type {ProcessEnd} from '../../sim/process.ts';
import {World} from '../../sim/world.ts';
import {armDelays, type MadeDelay} from './delay-traps.ts';
import {WITH_MARKERS, withoutMarkers} from './framing.ts';
import {failureIn, type GoResult, type TestFailure, TestOutput} from './read-output.ts';
import type {TestPlan} from './stress-plan.ts';

/** `-test.timeout` ends a test much sooner. */
const RUN_US_MAX = 86_400_000_000;
const FAIL = 'testing.(*common).Fail';
/** A test that panics is marked as failed on its way out, before the panic is printed. */
const PANIC = 'runtime.gopanic';

export interface TestRun {
  readonly program: GoProgram;
  readonly plan: TestPlan;
  readonly seed: number;
}

export interface TestObservers {
  /** Default: the files of the program, as a record has them. */
  readonly files?: FileSource | undefined;
  readonly printed?: ((line: string, atUs: number) => void) | undefined;
  readonly traced?: boolean | undefined;
  readonly untilEvent?: number | undefined;
  /** True: give up. A replay has none, because this depends on the computer. */
  readonly isTooBusy?: (cpuSeconds: number, nowUs: number) => boolean;
  /** The result says which of these have run. */
  readonly covered?: readonly GoFunction[];
  /** It may look at places in these functions. */
  readonly watched?: {readonly functions: readonly GoFunction[]; arm(machine: Machine): void};
}

export type TestResult =
  | {readonly kind: 'passed'}
  | {readonly kind: 'failed'; readonly failure: TestFailure}
  /** It needs what the virtual machine lacks. */
  | {readonly kind: 'not-tested'; readonly why: string}
  | {readonly kind: 'skipped'; readonly why: string};

export interface TestOutcome {
  readonly result: TestResult;
  readonly subtests: ReadonlyMap<string, GoResult>;
  readonly record: RunRecord;
  /** The delays that have begun before the failure. */
  readonly made: readonly MadeDelay[];
  readonly ran: readonly GoFunction[];
  readonly trace: World['trace']['lines'];
}

class FailureWatch extends Coverage implements CodeObserver {
  private readonly fail: GoFunction | undefined;
  private readonly onFail: (isPanicking: boolean) => void;

  constructor(table: GoTable, covered: readonly GoFunction[], onFail: (isPanicking: boolean) => void) {
    const fail = table.named(FAIL);
    super(table, fail === undefined ? covered : [...covered, fail]);
    this.fail = fail;
    this.onFail = onFail;
  }

  override reached(address: number, _machine?: string, _nowUs?: number, stack?: () => GoFrame[]): void {
    const isFirst = address === this.fail?.address && this.awaits(address);
    if (isFirst) this.onFail(stack?.().some(({name}) => name === PANIC) === true);
    super.reached(address);
  }
}

/** That of an idle machine with a fast disk, so that all that is slower is in the plan. */
const diskFor = ({syncUs}: TestPlan): Partial<DiskOptions> => ({
  syncUsMin: 200 + syncUs,
  syncUsMax: 400 + syncUs,
  slowSyncOneIn: 0,
});

const describeEnd = (status: ExitStatus): string =>
  'code' in status ? `exit code ${status.code}` : `ended by signal ${status.signal}`;

class TestProcess {
  readonly world: World;
  readonly machine: Machine;
  readonly said: TestOutput;
  readonly unsupported = new Set<string>();
  readonly output: ProcessOutput;
  readonly files: CheckoutFiles;
  readonly coverage: Coverage;
  readonly made: readonly MadeDelay[];
  status: ExitStatus | undefined;
  end: ProcessEnd | undefined;
  failedUs: number | undefined;
  /** Of the race detector's first report, if the test had not failed before. */
  race: Finding | undefined;
  private isTooBusy = false;
  private readonly run: TestRun;
  private readonly observers: TestObservers;
  private readonly path: string;
  private readonly table: GoTable;

  /** Throws InputError. */
  constructor(run: TestRun, observers: TestObservers) {
    const {program, plan, seed} = run;
    const {files = filesOfRecord(program.files), printed, traced = false, covered = []} = observers;
    this.run = run;
    this.observers = observers;
    this.path = locateProgram(program);
    const table = tableOf(this.path);
    if (table?.knowsSafePoints !== true) throw new InputError(`${this.path}: build it with Go 1.18 or later`);
    this.table = table;
    this.world = new World({seed, traced, scheduling: {starvedOneIn: 0}});
    this.machine = this.world.addMachine(PROGRAM, diskFor(plan));
    this.files = new CheckoutFiles(plan.root, files, this.machine.disk);
    this.said = new TestOutput(program.args.includes(WITH_MARKERS));
    const races = new RaceReader();
    this.output = new ProcessOutput((line) => {
      const report = this.failedUs === undefined ? races.read(line) : undefined;
      if (report !== undefined) {
        this.failedUs = this.world.nowUs;
        this.race = raceFinding(report, {member: PROGRAM, atUs: this.failedUs});
      }
      this.said.add(line);
      printed?.(withoutMarkers(line), this.world.nowUs);
    });
    this.coverage = new FailureWatch(table, covered, (isPanicking) => {
      this.failedUs ??= this.world.nowUs;
      this.said.markFailed(isPanicking);
    });
    this.made = armDelays(this.machine, plan.delays);
  }

  execute(): void {
    const {world, machine, files, table, path} = this;
    const {program, plan} = this.run;
    const {watched, isTooBusy, untilEvent = Number.POSITIVE_INFINITY} = this.observers;
    const names = new Set(plan.delays.map((one) => one.function));
    const own = watched?.functions ?? table.functions.filter(({name}) => names.has(name));
    machine.clock.stepWall(plan.wallUs - WALL_EPOCH_US);
    machine.disk.setPermissions('/tmp', 0o777);
    const directory = files.enter(plan.directory);
    watched?.arm(machine);
    world.onProcessEnd((_machine, _process, end) => {
      this.end = end;
    });
    const process = startLinuxProcess(machine, nameOfProgram(program), {
      path,
      argv: [nameOfProgram(program), ...program.args],
      variables: {HOME: '/tmp', PATH: PROGRAMS_FOLDER, ...program.variables},
      directory,
      isOfUser: true,
      isFullMachine: true,
      guardsSelects: true,
      savesWakeUps: true,
      socketWriteUs: plan.socketUs,
      functions: () => ({table, own}),
      coverage: this.coverage,
      beforePath: (name, use) => (use === 'list' ? files.list(name) : files.name(name)),
      output: (text) => this.output.write(text),
      unsupported: (what) => this.unsupported.add(what),
      usedCpu: (seconds) => {
        this.isTooBusy ||= isTooBusy?.(seconds, world.nowUs) === true;
      },
      exited: (status) => {
        this.status = status;
      },
    });
    const goesOn = (): boolean =>
      this.end === undefined &&
      !this.isTooBusy &&
      world.kernel.eventCount < untilEvent &&
      !this.unsupported.has(ANOTHER_PROCESS);
    try {
      world.runUntil(RUN_US_MAX, goesOn);
    } finally {
      process.release();
    }
    this.output.end();
  }

  /** Throws if etcdsim itself has failed. */
  get result(): TestResult {
    const {status, end, said, unsupported, files} = this;
    const error = end?.how === 'panic' ? end.error : undefined;
    const notTested = (why: string): TestResult => ({kind: 'not-tested', why});
    if (unsupported.has(ANOTHER_PROCESS)) return notTested('it starts another process');
    if (error instanceof ThreadSpins) {
      const [innermost] = framesOf(this.path, error.addresses);
      return notTested(`${innermost?.name} loops without a system call, so no other goroutine gets a turn`);
    }
    if (error instanceof CannotSupervise) return notTested(error.message);
    if (error !== undefined && !(error instanceof ProgramExited)) throw error;
    if (files.obstacle !== undefined) return notTested(files.obstacle);
    if (this.isTooBusy) return notTested('it keeps the processor busy, which takes no time on the virtual clock');
    if (status === undefined) return notTested('it has not ended');
    if ('code' in status && status.code === 0) {
      const why = said.whySkipped;
      return why === undefined ? {kind: 'passed'} : {kind: 'skipped', why};
    }
    // A test first looks for the program, and then seldom tries to start it.
    if ([...unsupported].some((what) => what.startsWith(RUNNING))) return notTested('it starts another process');
    return {kind: 'failed', failure: (this.race && failureIn(this.race)) ?? said.failureOf(describeEnd(status))};
  }
}

function findingsOf(test: string, result: TestResult, {race, failedUs, world}: TestProcess): Finding[] {
  if (result.kind === 'passed') return [];
  if (result.kind !== 'failed') return [finding('test-not-run', {test, why: result.why})];
  const {source, message: error} = result.failure;
  return [race ?? finding('test-failed', {test, source, error, atUs: failedUs ?? world.nowUs})];
}

function recordOf({program, plan, seed}: TestRun, process: TestProcess, result: TestResult): RunRecord {
  const {world, status, unsupported, output, files, made} = process;
  const {goTest: test} = plan;
  const findings = findingsOf(test, result, process);
  const timeline = made.map(({delay, stack, timesUs}) => {
    const stalls = timesUs.map((atUs) => [atUs, delay.us, 0] as const);
    return noteOf(timesUs[0] ?? 0, PROGRAM, {
      kind: 'stalls',
      at: 'lines',
      places: [{name: delay.place, stack}],
      stalls,
    });
  });
  const counts = {operationCount: 0, operationOkCount: 0, operationUnknownCount: 0, marks: {}};
  return {
    format: RUN_RECORD_FORMAT,
    formatVersion: RUN_RECORD_VERSION,
    codeVersion: CODE_VERSION,
    schedule: SCHEDULE_VERSION,
    scenario: test,
    seed,
    members: [],
    releases: [],
    overrides: [programOverride({...program, files: files.copied})],
    plan,
    verdict: verdictOf(findings),
    findings,
    program: {
      command: [nameOfProgram(program), ...program.args],
      ...(status !== undefined && {endedUs: world.nowUs}),
      ...(status !== undefined && ('code' in status ? {exitCode: status.code} : {signal: `signal ${status.signal}`})),
      ...(unsupported.size > 0 && {unsupported: [...unsupported]}),
      output: withoutMarkers(output.text).slice(-PROGRAM_OUTPUT_MAX),
    },
    operations: [],
    timeline,
    statistics: {simulatedUs: world.nowUs, eventCount: world.kernel.eventCount, ...counts},
    digest: world.digest(),
  };
}

/** Throws InputError if the test binary is missing. */
export function runTest(run: TestRun, observers: TestObservers = {}): TestOutcome {
  const process = new TestProcess(run, observers);
  process.execute();
  const {result, made, failedUs = Number.POSITIVE_INFINITY, coverage, world} = process;
  return {
    result,
    subtests: process.said.subtests,
    record: recordOf(run, process, result),
    made: made.filter(({timesUs: [firstUs = 0]}) => firstUs <= failedUs),
    ran: [...coverage.ran],
    trace: world.trace.lines,
  };
}
