// commands/recover/rehearse.ts: the steps of a recovery on real servers, with copies in the network namespace of a rehearsal.
import {workerNamed} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {digestOf} from '../../deployment/examination/stored/contents.ts';
import type {RehearsalJob} from '../../deployment/rehearsal/job.ts';
import {inNamespace, requireIsolation} from '../../deployment/rehearsal/rehearse.ts';
import type {RecoveryAnswer} from '../../reports/recover/recovery-answer.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {Outage} from './outage.ts';
import type {Recovery} from './recoveries.ts';
import {type RecoveryStep, sourceIn} from './steps.ts';
import {dataOf, givenDatabase} from './trial.ts';

const WORKER = workerNamed('recovery-worker', import.meta.url);

export interface RecoveryJob extends RehearsalJob {
  readonly steps: readonly RecoveryStep[];
  /** The inputs that the steps name. Their databases are in the folder `given`. */
  readonly paths: readonly string[];
}

export interface RecoveryResult {
  readonly failure?: string | undefined;
  readonly digest?: string | undefined;
}

export const fileOfInput = (at: number, withChecksum: boolean): string => `${at}.${withChecksum ? 'backup' : 'db'}`;

function filesNamedIn(step: RecoveryStep): (readonly [path: string, withChecksum: boolean])[] {
  const source = sourceIn(step);
  if (source?.kind === 'file') return [[source.path, true]];
  const database = (step.kind === 'repair' ? step.repair : source?.repair)?.database;
  return database === undefined ? [] : [[database, false]];
}

/** Call it before any expensive work. Throws InputError. */
export function requireRehearsal(outage: Outage): Promise<void> {
  const {wrongBinary, release} = outage;
  if (wrongBinary === undefined || outage.build !== undefined) return requireIsolation(dataOf(outage, []), WORKER);
  throw new InputError(
    `--rehearse: etcd ${wrongBinary.release} exits on this data; give the --binary of etcd ${minorOf(release)}`,
  );
}

/** `etcd`: the path of the binary. Throws InputError. */
export async function rehearse(
  outage: Outage,
  {steps, contents}: Recovery,
  etcd: string,
): Promise<RecoveryAnswer['rehearsal']> {
  const {release, history} = outage;
  const paths = history.map(({path}) => path);
  const named = steps.flatMap(filesNamedIn);
  const given = new Map(
    named.map(([path, whole]) => [fileOfInput(paths.indexOf(path), whole), givenDatabase(outage, path, whole)]),
  );
  const hasAuth = contents.hasAuth || history.some(({survey}) => survey.db?.content.auth.enabled === true);
  const upgrade = {route: [{release}], by: 'in-place', flags: {}} as const;
  const rehearsal = {
    data: dataOf(outage, steps),
    given,
    worker: WORKER,
    binaries: {[release]: etcd},
    hasAuth,
    upgrade,
    steps,
    paths,
  };
  const {failure, digest} = await inNamespace<RecoveryResult>(rehearsal, 'as-it-is');
  if (failure !== undefined) return {works: false, failure};
  return digest === digestOf(contents)
    ? {works: true}
    : {works: false, failure: 'the cluster has other keys than expected'};
}
