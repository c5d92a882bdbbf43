// cli/testing/installed-package.ts: the files of this checkout, packed and installed as a user gets them. That is outside of the
// checkout, because Node would otherwise find the development dependencies in a folder above.
import {execFileSync} from 'node:child_process';
import {createHash} from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {CODE_VERSION} from '../../base/code-version.ts';

const ROOT = join(import.meta.dirname, '../..');
const LISTING_SIZE_MAX = 2 ** 24;

/** Also those that are not committed yet. Tests are not packed, so an edit of one needs no new package. */
function filesOfCheckout(): string[] {
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const paths = execFileSync('git', listing, {cwd: ROOT, encoding: 'utf8', maxBuffer: LISTING_SIZE_MAX}).split('\0');
  return paths.filter(
    (path) => path !== '' && !/\.test\.ts$|^cli\/testing\/stored\//.test(path) && existsSync(join(ROOT, path)),
  );
}

function install(files: readonly string[], folder: string): void {
  using work = mkdtempDisposableSync(`${folder}.part-`);
  const [source, project] = [join(work.path, 'source'), join(work.path, 'project')];
  for (const file of files) cpSync(join(ROOT, file), join(source, file));
  symlinkSync(join(ROOT, 'node_modules'), join(source, 'node_modules'));
  // vitest sets NODE_ENV, with which the pages would be built for development.
  const {NODE_ENV: _, ...env} = process.env;
  const npm = (cwd: string, ...words: string[]): unknown => execFileSync('npm', words, {cwd, env, stdio: 'pipe'});
  npm(source, 'pack');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{}');
  npm(project, 'install', '--no-audit', '--no-fund', join(source, `etcdsim-${CODE_VERSION}.tgz`));
  // Another test can have been faster.
  if (!existsSync(folder)) renameSync(project, folder);
}

let program: string | undefined;

/** The path of the command. The first call after a change takes half a minute, and needs a registry. */
export function installedProgram(): string {
  if (program !== undefined) return program;
  const files = filesOfCheckout();
  const hash = createHash('sha256');
  for (const file of files) hash.update(`${file}\0`).update(readFileSync(join(ROOT, file)));
  const folder = join(tmpdir(), `etcdsim-installed-${hash.digest('hex').slice(0, 16)}`);
  if (!existsSync(folder)) install(files, folder);
  program = join(folder, 'node_modules/.bin/etcdsim');
  return program;
}
