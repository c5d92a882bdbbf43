// base/testing/outside.ts: what the long tests need besides the clone, and the one decision about a missing part. With
// ETCDSIM_REQUIRE_ORACLES=1, everything is required. Without it, the tests say what they skip.
import {spawnSync} from 'node:child_process';
import {existsSync, readdirSync} from 'node:fs';
import {homedir} from 'node:os';
import {delimiter, dirname, join, resolve} from 'node:path';

type Environment = Readonly<Record<string, string | undefined>>;

/** The releases in Debian's packages. */
export const REAL_RELEASES = ['3.3.25', '3.4.23', '3.5.16'] as const;

/** The releases that are built from Go modules. They have a list of their own, because many slow tests loop over the one above. */
export const CURRENT_RELEASES = ['3.6.18', '3.7.5'] as const;

/** Those with which the files in docs/examples/ci/ must work. */
export const NPM_MAJORS = ['11', '12'] as const;

/** The folder with data that others recorded; it need not exist. */
export const sharedFolder = (environment: Environment = process.env): string =>
  environment['ETCDSIM_ORACLES'] ?? resolve(import.meta.dirname, '../../../shared');

/** The folder with RELEASE/etcd for each real release; it need not exist. */
export const realEtcdFolder = (environment: Environment = process.env): string =>
  environment['ETCDSIM_REAL_ETCD'] ?? join(homedir(), '.cache/real-etcd');

interface Need {
  readonly what: string;
  /** The first one that exists is used. */
  readonly paths: readonly string[];
  readonly remedy: string;
}

/** The path of what is needed; undefined if it is missing and its tests are skipped. Throws if it is required. */
function found({what, paths, remedy}: Need, environment: Environment): string | undefined {
  // Otherwise `npm test` would pass or fail depending on the machine.
  if (environment['ETCDSIM_TESTS'] === 'quick')
    throw new Error(`this test needs ${what}, and \`npm test\` needs only the clone: move it to a *.long.test.ts file`);
  const path = paths.find((one) => existsSync(one));
  if (path !== undefined) return path;
  if (environment['ETCDSIM_REQUIRE_ORACLES'] === '1') throw new Error(`required and absent: ${what}; ${remedy}`);
  console.warn(`SKIPPED: tests that need ${what}; ${remedy}`);
  return undefined;
}

/** A file or folder in the shared folder, such as `data/raft`. */
export function findShared(path: string, environment: Environment = process.env): string | undefined {
  const remedy = 'set ETCDSIM_ORACLES to a folder that has it';
  return found({what: `shared/${path}`, paths: [join(sharedFolder(environment), path)], remedy}, environment);
}

/** The folder with `etcd` and its tools, by a name that .ci/install-etcd knows. */
function findInstalled(name: string, environment: Environment): string | undefined {
  const folder = join(realEtcdFolder(environment), name);
  const remedy = `run .ci/install-etcd ${name}, or set ETCDSIM_REAL_ETCD to a folder that has ${name}/etcd`;
  return found({what: `real etcd ${name}`, paths: [join(folder, 'etcd')], remedy}, environment) && folder;
}

function findReleases(releases: readonly string[], environment: Environment): ReadonlyMap<string, string> {
  const binaries = new Map<string, string>();
  for (const release of releases) {
    const folder = findInstalled(release, environment);
    if (folder !== undefined) binaries.set(release, folder);
  }
  return binaries;
}

/** Folders with a binary `etcd`, by release. */
export const findRealBinaries = (environment: Environment = process.env): ReadonlyMap<string, string> =>
  findReleases(REAL_RELEASES, environment);

/** The same for CURRENT_RELEASES. Their folders also have `etcdctl` and `etcdutl`. */
export const findCurrentBinaries = (environment: Environment = process.env): ReadonlyMap<string, string> =>
  findReleases(CURRENT_RELEASES, environment);

/** The folder of a build that is in no table: 3.7.5, which calls itself 3.7.99 and rejects `--v2-deprecation`. */
export const findUnlistedBinary = (environment: Environment = process.env): string | undefined =>
  findInstalled('unlisted', environment);

/** The program of the browser for tests of pages. */
export function findChromium(environment: Environment = process.env): string | undefined {
  const paths = (environment['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'chromium'));
  return found({what: 'Chromium', paths, remedy: 'install it, so that `chromium` is on the PATH'}, environment);
}

/** Go's compiler, for the small programs that test the supervisor. */
export function findGo(environment: Environment = process.env): string | undefined {
  const folders = [...(environment['PATH'] ?? '').split(delimiter), '/usr/local/go/bin'];
  const paths = folders.map((folder) => join(folder, 'go'));
  return found({what: 'Go', paths, remedy: 'install it, so that `go` is on the PATH'}, environment);
}

/** The compiler of the newest release of Go. */
export function findNewestGo(environment: Environment = process.env): string | undefined {
  const folder = environment['ETCDSIM_NEWEST_GO'] ?? join(homedir(), '.cache/etcdsim-newest-go');
  const remedy = 'run .ci/install-newest-go';
  return found({what: 'the newest Go', paths: [join(folder, 'bin/go')], remedy}, environment);
}

/** The C compiler, without which Go builds nothing with -race. */
export function findCompiler(environment: Environment = process.env): string | undefined {
  const paths = (environment['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'gcc'));
  return found({what: 'a C compiler', paths, remedy: 'install gcc'}, environment);
}

/** The scripts of bug reports need it. */
export function findJq(environment: Environment = process.env): string | undefined {
  const paths = (environment['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'jq'));
  return found({what: 'jq', paths, remedy: 'install the package jq'}, environment);
}

/** The folders with `npm` and `npx`, by the major of npm. */
export function findNpms(environment: Environment = process.env): ReadonlyMap<string, string> {
  const root = environment['ETCDSIM_NPM'] ?? join(homedir(), '.cache/etcdsim-npm');
  const folders = new Map<string, string>();
  for (const major of NPM_MAJORS) {
    const paths = [join(root, major, 'node_modules/.bin')];
    const folder = found({what: `npm ${major}`, paths, remedy: 'run .ci/install-npm'}, environment);
    if (folder !== undefined) folders.set(major, folder);
  }
  return folders;
}

/** Delve's program. */
export function findDelve(environment: Environment = process.env): string | undefined {
  const folder = environment['ETCDSIM_DELVE'] ?? join(homedir(), '.cache/etcdsim-delve');
  return found({what: 'Delve', paths: [join(folder, 'bin/dlv')], remedy: 'run .ci/install-delve'}, environment);
}

/** The folder with the programs of a PostgreSQL server: ETCDSIM_POSTGRES, or where Debian has them, or on the PATH. */
export function findPostgres(environment: Environment = process.env): string | undefined {
  const root = '/usr/lib/postgresql';
  const ofDebian = existsSync(root) ? readdirSync(root).map((major) => join(root, major, 'bin')) : [];
  const given = environment['ETCDSIM_POSTGRES'];
  const folders = given === undefined ? [...ofDebian, ...(environment['PATH'] ?? '').split(delimiter)] : [given];
  const remedy = 'install the package postgresql, or set ETCDSIM_POSTGRES to the folder with initdb';
  const path = found({what: 'PostgreSQL', paths: folders.map((one) => join(one, 'initdb')), remedy}, environment);
  return path && dirname(path);
}

/** The program pgbouncer: on the PATH, or where Debian has it. */
export function findPgBouncer(environment: Environment = process.env): string | undefined {
  const folders = [...(environment['PATH'] ?? '').split(delimiter), '/usr/sbin'];
  const paths = folders.map((folder) => join(folder, 'pgbouncer'));
  return found({what: 'PgBouncer', paths, remedy: 'install the package pgbouncer'}, environment);
}

/** The programs that make and convert images. */
export function findImageTools(environment: Environment = process.env): {umoci: string; skopeo: string} | undefined {
  const [umoci, skopeo] = ['umoci', 'skopeo'].map((what) => {
    const paths = (environment['PATH'] ?? '').split(delimiter).map((folder) => join(folder, what));
    return found({what, paths, remedy: `install the package ${what}`}, environment);
  });
  return umoci === undefined || skopeo === undefined ? undefined : {umoci, skopeo};
}

/** The folder with actionlint, check-jsonschema and kubernetes-validate, which check the files for CI systems, docker-compose and ShellCheck. */
export function findWorkflowChecks(environment: Environment = process.env): string | undefined {
  const folder = join(
    environment['ETCDSIM_WORKFLOW_CHECKS'] ?? join(homedir(), '.cache/etcdsim-workflow-checks'),
    'bin',
  );
  const remedy = 'run .ci/install-workflow-checks, which needs micromamba';
  // That script installs kubernetes-validate last.
  const need = {
    what: 'the checks of workflows',
    paths: ['shellcheck', 'kubernetes-validate'].map((name) => join(folder, name)),
    remedy,
  };
  return found(need, environment) && folder;
}

/** The folder with kube-apiserver and kubectl. */
export function findKubernetes(environment: Environment = process.env): string | undefined {
  const folder = environment['ETCDSIM_KUBERNETES'] ?? join(homedir(), '.cache/etcdsim-kubernetes');
  const remedy = 'run .ci/install-kubernetes, which needs micromamba';
  const path = found({what: 'kube-apiserver', paths: [join(folder, 'bin/kube-apiserver')], remedy}, environment);
  return path && dirname(path);
}

/** The folder with the parts of the emulated arm64 machine. With 'all', it also has RELEASE/etcd for 3.4.23 and 3.7.5. */
export function findArm64Machine(parts?: 'all', environment: Environment = process.env): string | undefined {
  const folder = environment['ETCDSIM_ARM64_MACHINE'] ?? join(homedir(), '.cache/etcdsim-arm64');
  const [last, option] = parts === 'all' ? ['3.7.5', ' --all'] : ['system.cpio', ''];
  const remedy = `run .ci/install-arm64-machine${option}`;
  return found({what: 'the emulated arm64 machine', paths: [join(folder, last)], remedy}, environment) && folder;
}

/** Can this user make network namespaces? They are never required: containers often forbid them, and no file can be added for them. */
export function hasNamespaces(environment: Environment = process.env): boolean {
  const env = {PATH: `${environment['PATH']}:/usr/sbin:/sbin`};
  const inside = ['--net', '--mount', '--pid', '--fork', 'ip', 'link', 'set', 'lo', 'up'];
  const ways = [inside, ['--user', '--map-root-user', ...inside]];
  if (ways.some((way) => spawnSync('unshare', way, {env}).status === 0)) return true;
  console.warn(
    'SKIPPED: tests that need network namespaces; install util-linux and iproute2, and allow user namespaces',
  );
  return false;
}

/** Can bubblewrap make what `pull-request --heads` needs? As with namespaces, that depends on the machine. */
export function hasSandbox(environment: Environment = process.env): boolean {
  const args = [
    '--unshare-all',
    '--ro-bind',
    '/',
    '/',
    '--proc',
    '/proc',
    '--overlay-src',
    '/etc',
    '--tmp-overlay',
    '/tmp',
    'true',
  ];
  if (spawnSync('bwrap', args, {env: {PATH: environment['PATH']}}).status === 0) return true;
  console.warn('SKIPPED: tests that need a sandbox; install bubblewrap 0.11 or newer, and allow user namespaces');
  return false;
}
