// cluster/engines/binary/etcd-binary.ts: finds the etcd binary at a given path, and its release.
import {spawn} from 'node:child_process';
import {existsSync, mkdtempSync, statSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {InputError} from '../../../base/input-error.ts';
import {isReleased} from '../../../server-core/release/released.ts';
import {startWatchdog, type Watchdog} from './watchdog.ts';

const VERSION_TIMEOUT_MS = 10_000;
/** More than any etcd prints for its version. */
const OUTPUT_SIZE_MAX = 10_000;

export interface EtcdBinary {
  readonly path: string;
  readonly release: string;
  /** The minor of the Go that built it: 26 for go1.26.8. */
  readonly goMinor?: number;
}

/** Releases of Go after which equal elements of a sorted range have another order: `go1.19` and `go1.23` in the ledger. */
const GO_MINORS = [19, 23];

/** The release for simulated members that are compared with this binary: `3.4.20+go1.19+go1.23`. */
export const simulatedBuild = ({release, goMinor = 0}: EtcdBinary): string =>
  [release, ...GO_MINORS.filter((minor) => minor <= goMinor).map((minor) => `go1.${minor}`)].join('+');

/**
 * The binary at `given` (a file, or a folder with a file `etcd`). Its release must be `wanted`, if given. It has
 * `timeoutMs` to print its release.
 */
export async function findEtcd(
  given: string,
  wanted: string | undefined,
  timeoutMs = VERSION_TIMEOUT_MS,
): Promise<EtcdBinary> {
  if (!existsSync(given)) throw new InputError(`--real-time ${given}: no such file or folder`);
  const path = resolve(statSync(given).isDirectory() ? join(given, 'etcd') : given);
  if (!existsSync(path)) throw new InputError(`--real-time ${given}: the folder contains no file named etcd`);
  const output = await askVersion(path, timeoutMs);
  const release = /^etcd (?:Version:|version) (\d+\.\d+\.\d+[^\s]*)/m.exec(output)?.[1];
  if (release === undefined) {
    throw new InputError(`--real-time ${given}: 'etcd --version' does not print a release: ${firstLine(output)}`);
  }
  // A build from etcd's source, such as 3.8.0-alpha.0, may stand for the release that it is nearest to.
  if (wanted !== undefined && wanted !== release && isReleased(release)) {
    throw new InputError(`--real-time ${given}: the binary is ${release}, not ${wanted}`);
  }
  const goMinor = Number(/^Go Version: go1\.(\d+)/m.exec(output)?.[1] ?? 0);
  return {path, release, goMinor};
}

/**
 * The output of `etcd --version`. A file that is not etcd may do anything instead: it runs in its own folder and
 * process group, and everything that it started has ended when this returns.
 */
async function askVersion(path: string, timeoutMs: number): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-version-'));
  const watchdog = startWatchdog(folder);
  try {
    return await firstOutput(path, folder, watchdog, timeoutMs);
  } catch (error) {
    const reason = error instanceof Error ? firstLine(error.message) : String(error);
    throw new InputError(`--real-time ${path}: cannot be run: ${reason}`);
  } finally {
    watchdog.close();
  }
}

function firstOutput(path: string, cwd: string, watchdog: Watchdog, timeoutMs: number): Promise<string> {
  return new Promise((done, failed) => {
    const child = spawn(path, ['--version'], {cwd, detached: true, stdio: ['ignore', 'pipe', 'pipe']});
    watchdog.guardGroup(child);
    const timer = setTimeout(() => {
      for (const stream of [child.stdout, child.stderr]) stream.destroy();
      failed(
        new Error(`no response to --version within ${timeoutMs / 1000} s; it was killed, with its child processes`),
      );
    }, timeoutMs);
    const said = {stdout: '', stderr: ''};
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text: string) => {
        said[name] = (said[name] + text).slice(0, OUTPUT_SIZE_MAX);
      });
    }
    child.once('error', (error) => {
      clearTimeout(timer);
      failed(error);
    });
    child.once('close', (code, signal) => {
      clearTimeout(timer);
      if (code === 0) done(said.stdout);
      else failed(new Error(`${signal ?? `exit code ${code}`}: ${firstLine(said.stderr) || firstLine(said.stdout)}`));
    });
  });
}

function firstLine(text: string): string {
  return text.trim().split('\n')[0]?.slice(0, 200) ?? '';
}
