// commands/pull-request/heads/sandbox.ts: runs a command under bubblewrap, for the code of strangers.
// Guarantee: it sees only the system's programs and what is listed here. Without `isOnline`, it has no network and none of the
// user's credentials for one. It can write only to its own folder and to `writable`.

import {spawn, spawnSync} from 'node:child_process';
import {once} from 'node:events';
import {existsSync, mkdirSync, realpathSync} from 'node:fs';
import {delimiter, dirname, isAbsolute, join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {ROOT} from '../../../base/host/package-root.ts';
import {InputError} from '../../../base/input-error.ts';

const SYSTEM = ['/usr', '/bin', '/sbin', '/lib', '/lib64', '/sys/devices/system/cpu', '/sys/fs/cgroup'];
/** The rest of /etc can have passwords and keys. */
const OF_ETC = ['alternatives', 'ld.so.cache', 'passwd', 'group', 'hosts', 'nsswitch.conf', 'localtime'];
const OF_ETC_ONLINE = ['resolv.conf', 'ssl/certs', 'pki/tls/certs', 'pki/ca-trust'];
/** They change what is built, and hold no secret. */
const GO_SETTINGS = ['GOFLAGS', 'GOTOOLCHAIN', 'GOEXPERIMENT', 'GOMODCACHE', 'GOPATH'];
const GO_SETTINGS_ONLINE = ['GOPROXY', 'GOSUMDB', 'GONOSUMDB', 'GONOPROXY', 'GOPRIVATE'];
const VARIABLES = /^(?:PATH|LANG|TZ|CGO_ENABLED)$/;
const VARIABLES_ONLINE = /^(?:(?:https?|no)_proxy|SSL_CERT_(?:FILE|DIR))$/i;

/** The same in each sandbox, because Go's cache knows files by their paths. */
export const INSIDE = {own: '/sandbox', cache: '/sandbox-cache'} as const;

export interface Confined {
  readonly command: readonly string[];
  /** Its own folder, which it sees as INSIDE.own. It has its home and /tmp. */
  readonly folder: string;
  /** From that folder. */
  readonly cwd: string;
  /** Only for commands that execute nothing of a stranger. It can then download modules, and add to the cache. */
  readonly isOnline?: boolean;
  readonly writable?: readonly string[];
  readonly output: readonly [out: number, error: number];
  readonly timeoutMs?: number;
}

export interface SandboxOptions {
  /** Of Go and of etcdsim. What an offline command adds to it is gone afterwards. */
  readonly cache: string;
  readonly readable: readonly string[];
  /** Ends the running command. */
  readonly signal: AbortSignal;
}

function goSettings(): Readonly<Record<string, string>> {
  const names = ['GOROOT', ...GO_SETTINGS, ...GO_SETTINGS_ONLINE];
  const {status, stdout} = spawnSync('go', ['env', '-json', ...names], {cwd: '/', encoding: 'utf8'});
  if (status !== 0) throw new InputError('--heads needs Go on the PATH, to download the modules of each head');
  return JSON.parse(stdout);
}

/** A package's libraries lie beside it. */
function foldersOfEtcdsim(): string[] {
  const root = realpathSync(fileURLToPath(ROOT));
  return [/^.*?\/node_modules(?=\/)/.exec(root)?.[0] ?? root, dirname(process.execPath)];
}

const bound = (how: string, paths: readonly string[]): string[] => paths.flatMap((path) => [how, path, path]);

export class Sandbox {
  private readonly options: SandboxOptions;
  private readonly go = goSettings();

  /** Throws InputError. */
  constructor(options: SandboxOptions) {
    this.options = options;
    for (const folder of [options.cache, ...this.modules]) mkdirSync(folder, {recursive: true});
    const probe = ['--unshare-all', ...bound('--ro-bind-try', SYSTEM), ...this.cacheFor(false), 'true'];
    const {status, error, stderr} = spawnSync('bwrap', probe, {encoding: 'utf8'});
    if (status === 0) return;
    const why = error === undefined ? `it says "${stderr.trim()}"` : 'it is not installed';
    throw new InputError(`--heads builds and runs strangers' code under bubblewrap 0.11 or newer, but ${why}`);
  }

  /** With the checksums by which Go verifies a toolchain that it has downloaded. */
  private get modules(): string[] {
    const {GOMODCACHE = '', GOPATH = ''} = this.go;
    return [GOMODCACHE, join(GOPATH.split(delimiter)[0] ?? '', 'pkg', 'sumdb')];
  }

  private cacheFor(isOnline: boolean): string[] {
    const {cache} = this.options;
    return isOnline ? ['--bind', cache, INSIDE.cache] : ['--overlay-src', cache, '--tmp-overlay', INSIDE.cache];
  }

  private variables(isOnline: boolean): Record<string, string | undefined> {
    const isPassed = (name: string): boolean => VARIABLES.test(name) || (isOnline && VARIABLES_ONLINE.test(name));
    const ofGo = [...GO_SETTINGS, ...(isOnline ? GO_SETTINGS_ONLINE : [])];
    return {
      // etcd needs no C compiler, whose files can be anywhere.
      CGO_ENABLED: '0',
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => isPassed(name))),
      GOPROXY: 'off',
      ...Object.fromEntries(ofGo.map((name) => [name, this.go[name]])),
      HOME: join(INSIDE.own, 'home'),
      XDG_CACHE_HOME: INSIDE.cache,
      NO_COLOR: '1',
    };
  }

  private mounts({folder, isOnline = false, writable = []}: Confined): string[] {
    const onPath = (process.env['PATH'] ?? '').split(delimiter).filter((one) => isAbsolute(one) && existsSync(one));
    const ofEtc = [...OF_ETC, ...(isOnline ? OF_ETC_ONLINE : [])].map((name) => join('/etc', name));
    const readable = [...SYSTEM, ...ofEtc, ...onPath, this.go['GOROOT'] ?? '', ...foldersOfEtcdsim()];
    return [
      ...['--bind', folder, INSIDE.own, '--bind', join(folder, 'tmp'), '/tmp', '--proc', '/proc', '--dev', '/dev'],
      ...this.cacheFor(isOnline),
      ...bound('--ro-bind-try', [...new Set([...readable, ...this.options.readable])]),
      ...bound(isOnline ? '--bind' : '--ro-bind', this.modules),
      ...bound('--bind', writable),
    ];
  }

  /** Returns the exit code; undefined: it was ended. */
  async run(confined: Confined): Promise<number | undefined> {
    const {command, folder, cwd, isOnline = false, output, timeoutMs} = confined;
    const {signal} = this.options;
    if (signal.aborted) return undefined;
    for (const name of ['home', 'tmp']) mkdirSync(join(folder, name), {recursive: true});
    const namespaces = ['--unshare-all', ...(isOnline ? ['--share-net'] : []), '--die-with-parent', '--new-session'];
    // As root, it could otherwise mount the folders again, for writing.
    const rest = ['--cap-drop', 'ALL', '--chdir', join(INSIDE.own, cwd), '--', ...command];
    const child = spawn('bwrap', [...namespaces, ...this.mounts(confined), ...rest], {
      env: this.variables(isOnline),
      stdio: ['ignore', ...output],
      killSignal: 'SIGKILL',
      ...(timeoutMs !== undefined && {timeout: timeoutMs}),
    });
    const end = (): void => void child.kill('SIGKILL');
    signal.addEventListener('abort', end);
    const [code] = await once(child, 'exit').finally(() => signal.removeEventListener('abort', end));
    return code ?? undefined;
  }
}
