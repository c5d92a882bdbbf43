// tools/exchange/exchange.ts: one seed in one direction. A cluster of one kind runs a sequence and crashes during
// writes. Then a real and a simulated cluster start on copies of its data directories, and all their data is read.
// Guarantee: two equal results mean that both clusters really returned data (the counts show how much). A cluster that
// does not start on the directories is a difference, not a failure of the exchange.
import {must} from '../../base/assert.ts';
import {Random} from '../../base/random.ts';
import type {EtcdBinary} from '../../cluster/engines/binary/etcd-binary.ts';
import type {RealCluster} from '../../cluster/engines/real/real-cluster.ts';
import type {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {type Codec, loadCodec, type Plain} from '../../cluster/protocol/generator/codec.ts';
import {firstMismatch} from '../../commands/fidelity/compare/comparison-rules.ts';
import type {ComparedCluster} from '../../commands/fidelity/wire/compared-cluster.ts';
import {ClusterStopped, startCompared} from '../../commands/fidelity/wire/compared-cluster.ts';
import {memberNames, simulatedLike, withRealCluster} from '../../commands/fidelity/wire/fresh-clusters.ts';
import {type DataDirs, readDataDirs, writeDataDirs} from './data-dirs.ts';
import {beginRounds, type Driven, drive, type InFlight, learnMembers, startDriving} from './drive.ts';
import {COMPARED_PARTS, checkSaysSomething, type Observation, type ObservedCounts, observe} from './observe.ts';
import {type Crash, type Direction, drawSequence, type Sequence} from './sequence.ts';

export interface ExchangeOptions {
  readonly etcd: EtcdBinary;
  readonly direction: Direction;
  readonly seed: number;
  /** Changes the data directories for the real members after the crash: for tests that a difference is found. */
  readonly tamper?: (dataDirs: DataDirs) => DataDirs;
}

/** The first difference in what the two clusters serve. */
export interface ExchangeDifference {
  readonly field: string;
  readonly real: Plain;
  readonly simulated: Plain;
}

export interface ExchangeResult {
  readonly seed: number;
  readonly release: string;
  readonly direction: Direction;
  readonly memberCount: number;
  readonly crashes: readonly Crash[];
  /** Number of calls that succeeded, failed, were in progress at the crash, and finished just before it. */
  readonly calls: {
    readonly ok: number;
    readonly refused: number;
    readonly inFlight: number;
    readonly inFlightAnswered: number;
  };
  /** The newest revision that a client received before the crash; 0 if the release may lose it: mayLoseAcknowledged. */
  readonly acknowledgedRevision: number;
  /** What was served; undefined if one of them did not start. */
  readonly served: (ObservedCounts & {readonly revision: number; readonly compactRevision: number}) | undefined;
  /** With several members, the two elections kept different numbers of unacknowledged writes. */
  readonly tailsDiffer: boolean;
  readonly difference: ExchangeDifference | undefined;
}

const EXIT_POLL_US = 5_000;
/** A restarted member restarts leases with their full TTL; only the time since then differs. */
const TTL_TOLERANCE_SECONDS = 6;

/**
 * A single member of these releases responds before the entry is in its WAL, so a crash may lose acknowledged writes
 * (14370; fixed in 3.4.21 and 3.5.5). Both clusters must still serve the same data.
 */
export function mayLoseAcknowledged(release: string, memberCount: number): boolean {
  const [major = 0, minor = 0, patch = 0] = release.split('.').map(Number);
  if (memberCount > 1 || major !== 3) return false;
  return minor < 4 || (minor === 4 && patch < 21) || (minor === 5 && patch < 5);
}

/** Runs the exchange of a seed. Throws InputError if a real etcd cannot be used at all. */
export const exchangeSeed = (options: ExchangeOptions): Promise<ExchangeResult> =>
  withRealCluster(options.etcd, (port) => exchangeOn(port, options));

/** A cluster that ran a sequence and has crashed. */
interface Crashed {
  readonly dataDirs: DataDirs;
  readonly driven: Driven;
  readonly inFlightCount: number;
  readonly inFlightAnswered: number;
}

/** What both kinds of clusters start from. */
interface Start {
  readonly port: RealCluster;
  readonly names: readonly string[];
  readonly release: string;
  readonly sequence: Sequence;
  readonly seed: number;
  readonly codec: Codec;
}

async function exchangeOn(port: RealCluster, options: ExchangeOptions): Promise<ExchangeResult> {
  const {etcd, direction, seed, tamper} = options;
  const sequence = drawSequence(seed, etcd.release, direction);
  const names = memberNames(sequence.memberCount);
  const start: Start = {port, names, release: etcd.release, sequence, seed, codec: loadCodec()};
  const crashed = direction === 'real -> simulated' ? await driveReal(start) : await driveSimulated(start);
  const {driven, dataDirs} = crashed;
  const isDurable = !mayLoseAcknowledged(etcd.release, sequence.memberCount);
  const acknowledgedRevision = isDurable ? driven.shared.headRevision : 0;
  const look = {acknowledgedRevision, isExact: sequence.memberCount === 1};
  const real = await served('real', () => observeReal(start, tamper?.(dataDirs) ?? dataDirs, look));
  const simulated = await served('simulated', () => observeSimulated(start, dataDirs, look));
  const {revision, compactRevision, counts} = real.observation ?? {};
  return {
    seed,
    release: etcd.release,
    direction,
    memberCount: sequence.memberCount,
    crashes: sequence.crashes,
    calls: {
      ok: driven.okCount,
      refused: driven.refusedCount,
      inFlight: crashed.inFlightCount,
      inFlightAnswered: crashed.inFlightAnswered,
    },
    acknowledgedRevision,
    served:
      counts === undefined
        ? undefined
        : {...counts, revision: must(revision, 'counted'), compactRevision: must(compactRevision, 'counted')},
    tailsDiffer: revision !== simulated.observation?.revision,
    difference: compareServed(real, simulated, look),
  };
}

/** Starts members on the data that they have. */
function startOn(port: ClusterPort, {names, release, sequence}: Start): Promise<ComparedCluster> {
  const flags = {'snapshot-count': `${sequence.snapshotCount}`};
  return startCompared(port, {
    name: port.engine.program === 'model' ? 'simulated' : 'real',
    members: names,
    release,
    flags,
  });
}

async function driveReal(start: Start): Promise<Crashed> {
  const {port, names} = start;
  const {driven, inFlight} = await driveAll(start, startDriving(await startOn(port, start), start.codec));
  await killAll(port, names);
  const inFlightAnswered = inFlight.settle();
  return {dataDirs: readDataDirs(port.files, names), driven, inFlightCount: inFlight.count, inFlightAnswered};
}

/** SIGKILL to all; returns when they have exited. */
export async function killAll(port: ClusterPort, members: readonly string[]): Promise<void> {
  for (const member of members) port.signal(member, 'SIGKILL');
  while (members.some((member) => port.stateOf(member).kind !== 'down')) await port.passTime(EXIT_POLL_US);
}

async function driveSimulated(start: Start): Promise<Crashed> {
  const {port, names, sequence, seed, codec} = start;
  const simulated = simulatedLike(port, names, seed);
  const {driven, inFlight} = await driveAll(start, startDriving(await startOn(simulated, start), codec));
  crashAll(simulated, names, sequence.crashes);
  const dataDirs = readDataDirs(simulated.files, names);
  return {dataDirs, driven, inFlightCount: inFlight.count, inFlightAnswered: inFlight.settle()};
}

/** Ends every member in the same moment. */
export function crashAll(port: SimulatedCluster, members: readonly string[], crashes: readonly Crash[]): void {
  for (const [index, member] of members.entries()) {
    if (crashes[index] === 'power cut') port.machines.machine(member).powerOff();
    else port.signal(member, 'SIGKILL');
  }
}

async function driveAll({sequence}: Start, driven: Driven): Promise<{driven: Driven; inFlight: InFlight}> {
  await learnMembers(driven);
  await drive(driven, sequence.calls);
  return {driven, inFlight: await beginRounds(driven, sequence.rounds)};
}

/** The data that a cluster serves, or the reason why it serves none. */
type Served =
  | {readonly observation: Observation; readonly death?: undefined}
  | {readonly observation?: undefined; readonly death: string};

type Look = Parameters<typeof observe>[2];

async function served(world: string, act: () => Promise<Observation>): Promise<Served> {
  try {
    return {observation: await act()};
  } catch (thrown) {
    if (thrown instanceof ClusterStopped && thrown.cluster === world) return {death: thrown.message};
    throw thrown;
  }
}

async function observeReal(start: Start, dataDirs: DataDirs, look: Look): Promise<Observation> {
  const {port, codec} = start;
  writeDataDirs(port.files, dataDirs);
  const cluster = await startOn(port, start);
  const observation = await observe(cluster, codec, look);
  checkSaysSomething(cluster, observation);
  return observation;
}

async function observeSimulated(start: Start, dataDirs: DataDirs, look: Look): Promise<Observation> {
  const {port, names, seed, codec} = start;
  const random = Random.fromSeed(seed).stream('exchange/second-life');
  const simulated = simulatedLike(port, names, random.below(2 ** 31));
  writeDataDirs(simulated.files, dataDirs);
  return observe(await startOn(simulated, start), codec, look);
}

/** The first difference, if there is one. */
export function compareServed(real: Served, simulated: Served, look: Look): ExchangeDifference | undefined {
  if (real.observation === undefined || simulated.observation === undefined) {
    return {field: 'start', real: real.death ?? 'serves', simulated: simulated.death ?? 'serves'};
  }
  const [left, right] = [real.observation, simulated.observation];
  if (left.revision < look.acknowledgedRevision || right.revision < look.acknowledgedRevision) {
    return {
      field: `acknowledged revision ${look.acknowledgedRevision} is kept`,
      real: left.revision,
      simulated: right.revision,
    };
  }
  for (const part of COMPARED_PARTS) {
    if (part === 'current' && !look.isExact && left.revision !== right.revision) continue;
    const mismatch = firstMismatch(left[part], right[part], part);
    if (mismatch === undefined) continue;
    return {field: mismatch.path, real: mismatch.left ?? null, simulated: mismatch.right ?? null};
  }
  for (const [id, ttl] of left.ttls) {
    const other = right.ttls.get(id) ?? Number.NaN;
    if (!(Math.abs(ttl - other) <= TTL_TOLERANCE_SECONDS))
      return {field: `leases.lease${id}.TTL`, real: ttl, simulated: other};
  }
  return undefined;
}
