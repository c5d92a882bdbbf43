// commands/upgrade/rehearsal/rehearse.ts: a plan on real servers with copies of the user's data. The copies contain the addresses of the user's members,
// so they start only in a network namespace without a way out.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {join} from 'node:path';
import {text} from 'node:stream/consumers';
import {fileURLToPath} from 'node:url';
import {InputError} from '../../../base/input-error.ts';
import {startWatchdog} from '../../../cluster/binary/watchdog.ts';
import type {MemberData} from '../../../cluster/model/simulated-options.ts';
import {childEnvironment} from '../../../cluster/real/direct.ts';
import {NotIsolated, ownNamespaces, unshareArguments} from '../../../cluster/real/namespace.ts';
import {folderOnDisk} from '../../../cluster/real/temporary-root.ts';
import {writeDataFiles} from '../../etcd-files/data-dir-files.ts';
import {canStartDirectly} from './follow-plan.ts';
import type {Copy, RehearsalFailure, RehearsalJob, RehearsalResult} from './job.ts';

export interface Rehearsal extends Pick<RehearsalJob, 'binaries' | 'flags' | 'sections'> {
  readonly data: readonly MemberData[];
  /** The program of rehearsal-worker.ts. */
  readonly worker: URL;
}

const WITHIN_MS = 60_000;
/** A member reads its whole database at the start; a slow disk does so at this rate. */
const BYTES_PER_MS = 20_000;

/**
 * The first thing that goes wrong; undefined if nothing does. Throws InputError.
 *
 * To be rolled, the copies must first start on their present release. The user's members do not get that restart, and it can repair what the next
 * release fails on. So the plan is followed once more, with new copies that all begin with the first start that the plan contains.
 */
export async function rehearse(rehearsal: Rehearsal): Promise<RehearsalFailure | undefined> {
  const rolled = await inNamespace(rehearsal, false);
  return rolled ?? (canStartDirectly(rehearsal.sections) ? inNamespace(rehearsal, true) : undefined);
}

/** Throws InputError if this machine cannot isolate these members. It starts none. */
export async function requireIsolation(data: readonly MemberData[], worker: URL): Promise<void> {
  for (const {name, addresses} of data) {
    const other = addresses.peerUrls.find((url) => !/^https?:\/\//.test(url) || !URL.canParse(url));
    if (other !== undefined)
      throw new InputError(
        `--check: ${name} has the peer URL ${other}, and a network namespace isolates only http and https; run without --check`,
      );
  }
  await inNamespace({data: [], worker, binaries: {}, flags: {}, sections: []}, false);
}

async function inNamespace(rehearsal: Rehearsal, isDirect: boolean): Promise<RehearsalFailure | undefined> {
  try {
    const {notIsolated, failure} = await runWorker(unshareArguments(), rehearsal, isDirect);
    if (notIsolated !== undefined) throw new NotIsolated(notIsolated);
    return failure;
  } catch (error) {
    if (!(error instanceof NotIsolated)) throw error;
    throw new InputError(
      `--check: copies of your data contain the addresses of your members, so they start only in a network namespace, and none can be made here (${error.message}). ` +
        'Use Linux with util-linux and iproute2, as root or with user namespaces allowed; or run without --check',
    );
  }
}

async function runWorker(
  unshare: readonly string[],
  {data, worker, ...rest}: Rehearsal,
  isDirect: boolean,
): Promise<RehearsalResult> {
  const folder = folderOnDisk('etcdsim-rehearsal-');
  const watchdog = startWatchdog(folder);
  try {
    const newestFirst = [...data].sort((a, b) => (b.lastIndex ?? 0) - (a.lastIndex ?? 0));
    const copies = newestFirst.map((member, i) => copyOf(member, join(folder, `copy-${i + 1}`)));
    const sizeBytes = data.flatMap(({files}) => [...files.values()]).reduce((sum, {length}) => sum + length, 0);
    const withinMs = WITHIN_MS + sizeBytes / BYTES_PER_MS;
    const job: RehearsalJob = {...rest, outer: ownNamespaces(), folder, copies, isDirect, withinMs};
    // In its own process group: Ctrl-C must not look like a failure of a member.
    const child = spawn('unshare', [...unshare, process.execPath, fileURLToPath(worker)], {
      detached: true,
      env: childEnvironment(),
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

function copyOf({name, addresses, files}: MemberData, dataDir: string): Copy {
  try {
    writeDataFiles(dataDir, files);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`--check cannot copy the data of ${name}: ${error.message}; set TMPDIR to a folder with room`);
  }
  return {name, dataDir, ...addresses};
}
