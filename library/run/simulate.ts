// library/run/simulate.ts: runs a case once: starts the cluster, runs the case's code, judges everything that happened.

import {HostLimit, InputError, MissingProgram} from '../../base/input-error.ts';
import {LIMITS} from '../../base/limits.ts';
import type {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {JudgedRecord} from '../../checkers/run-evidence.ts';
import {needsBinaryFor} from '../../cluster/clients/intermediary/intermediary.ts';
import {busyComputer} from '../../cluster/control/end/run-end.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {PrivateSite} from '../../cluster/engines/real/private-site.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {MemberUrls} from '../../cluster/port.ts';
import type {Deployment} from '../../cluster/setup/deployment.ts';
import type {BugAct} from '../../history/acts.ts';
import type {CaseChanges} from '../../history/case-changes.ts';
import {NO_CHANGES} from '../../history/case-changes.ts';
import {releasesWithBinary, type VirtualEngine} from '../../history/engine.ts';
import type {Excuse} from '../../history/findings/excuse.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {LeftOut} from '../../history/left-out.ts';
import type {Through} from '../../history/through.ts';
import {verdictOf} from '../../history/verdict.ts';
import {compareReleases, releaseOf} from '../../server-core/release/release.ts';
import {newestOf} from '../../server-core/release/released.ts';
import type {ServerDefects} from '../../server-core/server/config.ts';
import type * as api from '../api/case.ts';
import type * as apiCluster from '../api/cluster.ts';
import type {DrivenStage} from '../journal/driver.ts';
import type {JournalEntry} from '../journal/inputs.ts';
import type {LoggedCall} from './call-log.ts';
import {exemptionsOfCase} from './case-exemptions.ts';
import {throughOf} from './case-intermediary.ts';
import {LimitExceeded, tooLong} from './case-limits.ts';
import {type CaseWorld, engineOfCase, keyFilesOf, withIntermediaryOf, worldOfCase} from './case-world.ts';
import {ChangedRun} from './changed-run.ts';
import {Cluster} from './cluster.ts';
import {checkOptions} from './define-case.ts';
import {endless} from './endless-code.ts';
import {ForeignCall, MemberExited} from './errors.ts';
import {CaseEnd} from './judge-case.ts';
import type {Omissions} from './omissions.ts';
import {isTimeout, voidsFailure} from './outcome.ts';
import {quietUsMax} from './quiet-time.ts';
import {rejectionsReported, withRejections} from './rejections.ts';
import {placeOf, setPlace} from './source-place.ts';
import {RealTime} from './time.ts';
import {Turns} from './turns.ts';
import {reportUnsimulatedMetrics} from './unsimulated.ts';
import {withVirtualTime} from './virtual-globals.ts';

const MEMBERS = 3;
const SEED = 1;
const INTERMEDIARY_START_US = 60 * SECOND_US;
/** No password of the real cluster is known, and its quota need not be: clients are root by their certificate, and there is no quota. */
const ON_REAL_DATA = {certificateName: 'root', quotaBackendBytes: -1};
const NO_DIGEST = '0000000000000000';

/** The cluster of a case, with what only this project needs. */
export interface ClusterOptions
  extends api.ClusterOptions,
    api.BinaryOptions,
    Pick<api.CaseOptions, 'accept' | 'endsBroken' | 'exemptions' | 'through'> {
  /** Without `etcd`. Default: the model, seen from inside. */
  readonly engine?: VirtualEngine;
  /** Deliberate defects of all members, to see what the checks find. */
  readonly defects?: ServerDefects;
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[];
  /**
   * The initial members, m1 and on, get these data directories, and the code starts them. The checks of histories lack what is in them, so only the other
   * checks run.
   */
  readonly data?: readonly MemberData[];
  /** With `binary`. No record contains it. */
  readonly deployment?: Deployment;
  /** With `etcd` and `data`. */
  readonly site?: PrivateSite;
  /** With `etcd`: no relays and no requests for the status, so no faults either. Default: only with `site`. */
  readonly isBare?: boolean;
}

/** What a case's code receives. */
export interface Context extends apiCluster.Context {
  readonly cluster: Cluster;
  readonly random: Random;
}

/** One run of a case, with what a record and a replay need. */
export interface CaseRun extends api.CaseRun {
  readonly findings: readonly Finding[];
  /** Why the `failure` may say nothing about etcd. */
  readonly excuse?: Excuse;
  /** When the code of the case has returned or thrown. The cluster runs on, for the checks. */
  readonly endOfCodeUs?: number;
  /** What the findings were made from. */
  readonly evidence: JudgedRecord;
  /** What they do not cover. */
  readonly leftOut: LeftOut[];
  /** Every member that the case named, in order. */
  readonly members: readonly string[];
  /** Releases of the initial members. */
  readonly releases: Readonly<Record<string, string>>;
  /** Absent in real time. */
  readonly engine?: VirtualEngine;
  readonly world?: CaseWorld;
  /** Files that flags name, by path. */
  readonly keyFiles: ReadonlyMap<string, Uint8Array>;
  /** How often each marked place in the code was reached. */
  readonly marks: Readonly<Record<string, number>>;
  /** Where known bugs took their wrong branch. Empty in the real world. */
  readonly acts: readonly BugAct[];
  /** With seed and cluster, enough to run it again. Empty in the real world. */
  readonly journal: readonly JournalEntry[];
  readonly eventCount: number;
  /** What the case called, in order. */
  readonly calls: readonly LoggedCall[];
  /** URLs of the members that it named. */
  readonly urls: Readonly<Record<string, MemberUrls>>;
}

type CaseBody = (context: Context) => Promise<void>;

/** How one run differs from an ordinary run of the case. */
export interface RunMode {
  /** Actions of the case that are not executed. */
  readonly omissions?: Omissions | undefined;
  /** For the trial of a fix. */
  readonly changes?: CaseChanges | undefined;
  /** A wrong argument becomes the `failure` of a finished run, so that the run can be recorded. */
  readonly keepsMistake?: boolean | undefined;
}

/** Runs the case once. Never throws for a failing case: the result says what failed. Throws InputError for mistakes in the case. */
export async function runCase(options: ClusterOptions, body: CaseBody, mode: RunMode = {}): Promise<CaseRun> {
  checkOptions(options, 'cluster');
  const through = throughOf(options);
  if (through !== undefined && options.etcd !== undefined) throw needsBinaryFor(through.program);
  return options.etcd === undefined ? runSimulated(options, body, mode) : runReal(options, options.etcd, body, mode);
}

async function runSimulated(options: ClusterOptions, body: CaseBody, mode: RunMode): Promise<CaseRun> {
  const {omissions} = mode;
  const engine = await withIntermediaryOf(options, engineOfCase(options));
  const {deployment} = options;
  const keyFiles = keyFilesOf(deployment === undefined ? options : {}, engine);
  const ofCase = worldOfCase(options, engine);
  const {seed = SEED, defects, fixes = [], data = []} = options;
  const [oldest] = releasesWithBinary(engine) ?? [];
  const chosen = oldest === undefined ? options : {release: oldest, ...options};
  const addresses = new Map(data.map((one, i) => [nameOf(i), one.addresses]));
  const isObserved = data.length === 0;
  const world = {
    ...ofCase,
    ...(deployment && {deployment, hasPeerTls: deployment.hasPeerTls}),
    seed,
    engine,
    keyFiles,
    fixes,
    addresses,
    isObserved,
    ...(defects === undefined ? {} : {defects}),
  };
  const port = new SimulatedCluster(data.length === 0 ? world : {...world, overrides: ON_REAL_DATA});
  const time = new Turns(port.sim.kernel, omissions?.untilUs ?? LIMITS.caseTime.value * SECOND_US);
  const random = port.random('case');
  return withVirtualTime({nowUs: port.nowUs, after: time.after, random: random.stream('globals')}, async () => {
    try {
      const run = await runIn({port, time, omissions}, chosen, random, body, mode);
      return {...run, engine, world: ofCase, keyFiles, marks: port.trace.marks(), acts: port.acts, ...port.fingerprint};
    } finally {
      time.close();
      port.close();
    }
  });
}

async function runReal(
  options: ClusterOptions,
  etcd: Readonly<Record<string, string>>,
  body: CaseBody,
  mode: RunMode,
): Promise<CaseRun> {
  // Simulated runs start sooner without it.
  const {RealCluster} = await import('../../cluster/engines/real/real-cluster.ts');
  const {directory, seed = SEED, site, isBare = site !== undefined} = options;
  const port = await RealCluster.open(etcd, {directory, seed, site, isBare});
  const exemptions = exemptionsOfCase(options);
  port.recorder.exemptions = exemptions ?? true;
  const time = new RealTime(port, site?.patienceUs);
  try {
    const run = await runIn(
      {port, time},
      {release: Object.keys(etcd)[0] ?? '', ...options},
      port.random('case'),
      body,
      mode,
    );
    const traced = {marks: Object.fromEntries(port.marks), acts: []};
    const world = exemptions === undefined ? {} : {world: {exemptions}};
    return {...run, ...world, keyFiles: new Map(), ...traced, digest: NO_DIGEST, eventCount: 0};
  } finally {
    time.close();
    port.close();
  }
}

/** The name of an initial member. */
const nameOf = (index: number): string => `m${index + 1}`;

async function runIn(
  stage: DrivenStage,
  {data = [], members = data.length || MEMBERS, release = newestOf(), flags = {}, ...options}: ClusterOptions,
  random: Random,
  body: CaseBody,
  {keepsMistake = false, changes = NO_CHANGES}: RunMode,
): Promise<Omit<CaseRun, 'digest' | 'eventCount' | 'keyFiles' | 'marks' | 'acts'>> {
  const {port} = stage;
  const names = Array.from({length: members}, (_, index) => nameOf(index));
  const changed = new ChangedRun(changes, options.seed ?? SEED, stage.time);
  const cluster = new Cluster({stage, changed, names, release, flags, random, directory: options.directory});
  const end = new CaseEnd(cluster.driver, cluster.exits, {
    ...options,
    hasHistory: data.length === 0,
    calm: () => cluster.calm(),
  });
  let failure: unknown;
  let hasStarted = false;
  const rejected: unknown[] = [];
  try {
    if (data.length === 0) await bootstrap(cluster);
    else cluster.load(data);
    const through = throughOf(options);
    if (through !== undefined) await startIntermediary(cluster, through);
    hasStarted = true;
    if (changed.startUs > 0) await stage.time.sleep(changed.startUs);
    const context = {cluster, client: cluster.client(), random};
    const run = () => runBody(cluster, () => body(context));
    await withRejections(
      (reason) => rejected.push(reason),
      // With large data, a single step can take longer than an endless loop may.
      () => (data.length === 0 ? endless(run) : run()),
    );
  } catch (error) {
    failure = error;
  }
  const endOfCodeUs = port.nowUs();
  await stage.time.real(rejectionsReported);
  // A mistake in the case says nothing about etcd.
  const {missing, programs} = cluster.driver;
  const unmet = cluster.conditions.end();
  const obstacle = failure === undefined ? undefined : cluster.port.recorder.obstacle;
  const mistake = [missing, programs?.obstacle, obstacle, failure, unmet, ...rejected].find(
    (error) => error instanceof InputError,
  );
  if (mistake !== undefined) {
    if (!(keepsMistake && hasStarted && canFinishAfter(mistake))) {
      cluster.driver.hasEnded = true;
      throw mistake;
    }
    failure = mistake;
  }
  if (rejected.length > 0) failure ??= unhandled(rejected[0]);
  const failed = cluster.programs.find((program) => program.failure !== undefined);
  if (failed !== undefined) failure ??= failureOfProgram(failed);
  failure ??= unmet;
  // Before the checks, which keep this thread busy.
  const excuse = isTimeout(failure) ? busyComputer(port) : undefined;
  stage.time.thrown(failure);
  if (stage.time instanceof Turns) stage.time.removeLimit();
  const releases = Object.fromEntries(names.map((name) => [name, cluster.initialRelease(name)]));
  reportUnsimulatedMetrics(port, cluster.driver.journal, failure);
  const {findings, evidence, leftOut} = await end.judge(stage.time);
  cluster.driver.hasEnded = true;
  return {
    verdict: verdictOf(
      failure === undefined || voidsFailure(findings)
        ? findings
        : [...findings, {kind: excuse ? 'unknown' : 'violation'}],
    ),
    findings,
    failure,
    ...(excuse && {excuse}),
    evidence,
    leftOut,
    members: cluster.named,
    releases,
    virtualUs: port.nowUs(),
    endOfCodeUs,
    journal: cluster.driver.journal,
    calls: cluster.driver.log.calls,
    urls: Object.fromEntries(cluster.named.map((name) => [name, port.urls(name)])),
  };
}

const canFinishAfter = (mistake: InputError): boolean =>
  ![LimitExceeded, ForeignCall, MissingProgram, HostLimit].some((kind) => mistake instanceof kind);

/** Clients that are opened afterwards connect through it. One that never serves is a finding at the end of the case. */
async function startIntermediary({driver, members, port, time}: Cluster, through: Through): Promise<void> {
  const releases = members.map(({release}) => release);
  const release = releases.reduce((a, b) => (compareReleases(releaseOf(a), releaseOf(b)) < 0 ? b : a));
  driver.perform({do: 'start-intermediary', through, members: members.map(({name}) => name), release});
  const hasServed = (): boolean => driver.routes.intermediary?.process.hasServed === true;
  await time.until(() => hasServed() || port.recorder.obstacle !== undefined, INTERMEDIARY_START_US);
  if (!hasServed() && port.recorder.obstacle !== undefined) throw port.recorder.obstacle;
}

/** A flag that the release does not have is a mistake in the case. */
async function bootstrap(cluster: Cluster): Promise<void> {
  try {
    await cluster.bootstrap();
  } catch (error) {
    if (!(error instanceof MemberExited && /flag provided but not defined/.test(error.message))) throw error;
    throw new InputError(`flags: ${error.message}; limit the case with appliesTo to releases that have it`);
  }
}

/** Throws InputError if the body exceeds a limit, or ends before any of its calls or one of its checks is answered. */
async function runBody(cluster: Cluster, body: () => Promise<void>): Promise<void> {
  const {port, driver, time} = cluster;
  const startUs = port.nowUs();
  const inputCount = driver.journal.length;
  try {
    await new Promise<void>((done, fail) => {
      driver.onLimit = (error) => {
        fail(error);
        // Traffic would continue until the end of the case's wait.
        if (time instanceof Turns) time.interrupt();
      };
      // A smaller run of the case has a shorter time, which is no mistake of the user.
      if (time instanceof Turns && driver.omissions?.untilUs === undefined)
        time.onLimit = (line) => fail(tooLong(driver.step ?? line));
      if (time instanceof Turns) time.quietUsMax = () => quietUsMax(driver.journal);
      Promise.resolve(body()).then(done, fail);
    });
  } finally {
    driver.onLimit = undefined;
    if (time instanceof Turns) {
      time.onLimit = undefined;
      time.quietUsMax = () => Number.POSITIVE_INFINITY;
    }
  }
  const isWaiting = port.nowUs() === startUs && driver.journal.slice(inputCount).some(({input}) => input.do === 'call');
  if (isWaiting) {
    throw new InputError('the case ended before its first call was answered; write await: await client.put(…)');
  }
  cluster.openChecks.requireNone();
}

function failureOfProgram({name, failure}: {readonly name: string; readonly failure: unknown}): Error {
  const error = new Error(`program ${name}: ${String(failure)}`);
  setPlace(error, placeOf(failure));
  return error;
}

function unhandled(reason: unknown): Error {
  const message = reason instanceof Error ? reason.message : String(reason);
  return new Error(`${message} (nothing handles this error: write await before the call, or .catch() after it)`, {
    cause: reason,
  });
}
