// deployment/rehearsal/rehearse.ts: a plan on real servers with copies of the user's data. The copies contain the addresses of the user's members,
// so they start only in a network namespace without a way out.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {join} from 'node:path';
import {text} from 'node:stream/consumers';
import {fileURLToPath} from 'node:url';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {startWatchdog} from '../../cluster/engines/binary/watchdog.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {childEnvironment} from '../../cluster/engines/real/direct.ts';
import {NotIsolated, ownNamespaces, unshareArguments} from '../../cluster/engines/real/namespace.ts';
import {folderOnDisk} from '../../cluster/engines/real/temporary-root.ts';
import {writeDataFiles} from '../files/data-dir-files.ts';
import type {DataLife} from '../steps/on-data.ts';
import {usualIn} from '../steps/setting.ts';
import {type Copy, GIVEN_FOLDER, type RehearsalFailure, type RehearsalJob, type RehearsalResult} from './job.ts';
import type {LoadResult} from './load.ts';

export interface Rehearsal extends Pick<RehearsalJob, 'binaries' | 'hasAuth' | 'requestCount'> {
  readonly upgrade: Omit<RehearsalJob['walk'], 'setting'>;
  readonly data: readonly MemberData[];
  /** For GIVEN_FOLDER. */
  readonly given?: MemberData['files'];
  /** The first process in the namespace, such as rehearsal-worker.ts. It also gets all fields that are not listed here. */
  readonly worker: URL;
}

const SETTING = usualIn({writes: ['few'], use: ['plain'], trouble: ['none']});
/** A member reads its whole database at the start; a slow disk does so at this rate. */
const BYTES_PER_US = 20;

/**
 * The first thing that goes wrong; undefined if nothing does. Throws InputError.
 *
 * To be rolled, the copies must first start on their present release. The user's members do not get that restart, and it can repair what the next
 * release fails on. So the plan is followed once more, with new copies that all begin with the first start that the plan contains.
 */
export async function rehearse(rehearsal: Rehearsal): Promise<RehearsalFailure | undefined> {
  const rolled = await inNamespace(rehearsal, 'in-use');
  return rolled.failure ?? (await inNamespace(rehearsal, 'as-it-is')).failure;
}

/** With `requestCount`. Throws InputError. */
export const rehearseLoad = async (rehearsal: Rehearsal): Promise<LoadResult> =>
  must((await inNamespace(rehearsal, 'in-use')).load, 'a load has a result');

/** Throws InputError if this machine cannot isolate these members. It starts none. */
export async function requireIsolation(data: readonly MemberData[], worker: URL): Promise<void> {
  for (const {name, addresses} of data) {
    const other = addresses.peerUrls.find((url) => !/^https?:\/\//.test(url) || !URL.canParse(url));
    if (other !== undefined)
      throw new InputError(
        `--rehearse: ${name} has the peer URL ${other}, and a network namespace isolates only http and https; run without --rehearse`,
      );
  }
  await inNamespace(
    {data: [], worker, binaries: {}, hasAuth: false, upgrade: {route: [], by: 'in-place', flags: {}}},
    'in-use',
  );
}

/** Returns what the worker prints. Throws InputError. */
export async function inNamespace<Result = RehearsalResult>(rehearsal: Rehearsal, life: DataLife): Promise<Result> {
  try {
    const {notIsolated, ...result} = await runWorker(unshareArguments(), rehearsal, life);
    if (notIsolated !== undefined) throw new NotIsolated(notIsolated);
    return result as Result;
  } catch (error) {
    if (!(error instanceof NotIsolated)) throw error;
    throw new InputError(
      `--rehearse: copies of your data contain the addresses of your members, so they start only in a network namespace, and none can be made here (${error.message}). ` +
        'Use Linux with util-linux and iproute2, as root or with user namespaces allowed; or run without --rehearse',
    );
  }
}

async function runWorker(
  unshare: readonly string[],
  {data, given, worker, upgrade, ...rest}: Rehearsal,
  life: DataLife,
): Promise<RehearsalResult> {
  const folder = folderOnDisk('etcdsim-rehearsal-');
  const watchdog = startWatchdog(folder);
  try {
    const copies = data.map(({files, ...copy}, i): Copy => {
      writeCopy(`the data of ${copy.name}`, join(folder, `m${i + 1}`), files);
      return copy;
    });
    if (given !== undefined) writeCopy('the backups', join(folder, GIVEN_FOLDER), given);
    const sizeBytes = data.flatMap(({files}) => [...files.values()]).reduce((sum, {length}) => sum + length, 0);
    const patienceUs = sizeBytes / BYTES_PER_US;
    const walk = {...upgrade, setting: {...SETTING, life, skipsNewMember: true}} as const;
    const job: RehearsalJob = {...rest, outer: ownNamespaces(), folder, copies, walk, patienceUs};
    // In its own process group: Ctrl-C must not look like a failure of a member.
    const child = spawn('unshare', [...unshare, process.execPath, fileURLToPath(worker)], {
      detached: true,
      // Go's own resolver reads /etc/hosts. That of the C library can call a service of the machine.
      env: {...childEnvironment(), GODEBUG: 'netdns=go', TMPDIR: folder},
    });
    watchdog.guardGroup(child);
    child.stdin.on('error', () => undefined).end(JSON.stringify(job)); // its exit code shows the failure
    const [output, errors, [code, signal]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    if (code !== 0) throw new Error(`the rehearsal ended with ${signal ?? `exit code ${code}`}: ${errors.trim()}`);
    return JSON.parse(output) as RehearsalResult;
  } finally {
    watchdog.close();
  }
}

function writeCopy(what: string, folder: string, files: MemberData['files']): void {
  try {
    writeDataFiles(folder, files);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`--rehearse cannot copy ${what}: ${error.message}; set TMPDIR to a folder with room`);
  }
}
