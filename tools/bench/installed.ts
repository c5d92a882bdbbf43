// tools/bench/installed.ts: what users type, from the packed package, each time in a new process. The other benchmarks measure code that is already compiled.
import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join, resolve} from 'node:path';
import {ROOT} from '../source-files.ts';
import {endedChildrenSeconds} from './cpu-ticks.ts';
import {type Figure, ofTurns, turnCount} from './figure.ts';

const SHORT = 'run healthy --for 1s --release 3.6.0 --seed 1';
const COMMANDS = [SHORT, 'run swarm --seeds 1..60 --jobs 1'];

/** As npm installs it, with links in the place of its dependencies. Returns the folder of the package. */
function install(folder: string): string {
  const tarball = execFileSync('npm', ['pack', '--silent', '--pack-destination', folder], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  execFileSync('tar', ['-xzf', tarball.trim()], {cwd: folder});
  const {dependencies} = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  for (const name of Object.keys(dependencies)) {
    const link = join(folder, 'node_modules', name);
    mkdirSync(dirname(link), {recursive: true});
    symlinkSync(join(ROOT, 'node_modules', name), link);
  }
  return join(folder, 'package');
}

export interface InstalledOptions {
  /** The Node that runs the package. */
  readonly node: string;
  /** The folder of another installed etcdsim, which takes turns with this one. */
  readonly against: string | undefined;
  readonly isQuick: boolean;
}

export function installedBenches({node, against, isQuick}: InstalledOptions): Figure[] {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  // Reading these certificates is no cost of etcdsim.
  const {NODE_EXTRA_CA_CERTS: _, ...env} = process.env;
  const secondsOf = (folder: string, line: string): number => {
    const before = endedChildrenSeconds();
    execFileSync(node, [join(folder, 'bin/etcdsim.js'), ...line.split(' ')], {cwd, env, stdio: 'pipe'});
    return endedChildrenSeconds() - before;
  };
  const figure = (name: string, seconds: readonly number[]): Figure => ({
    name,
    ...ofTurns(seconds),
    unit: 'CPU s',
    better: 'lower',
  });
  try {
    const own = install(cwd);
    const folders = against === undefined ? [own] : [own, resolve(against)];
    const [first = 0] = folders.map((folder) => secondsOf(folder, SHORT));
    const figures = COMMANDS.flatMap((line) => {
      const turns = Array.from({length: turnCount(isQuick)}, () => folders.map((folder) => secondsOf(folder, line)));
      return folders.map((folder, index) =>
        figure(
          folder === own ? line : `${line}: the other package`,
          turns.map((turn) => turn[index] ?? 0),
        ),
      );
    });
    return [figure(`${SHORT}: first start`, [first]), ...figures];
  } finally {
    rmSync(cwd, {recursive: true});
  }
}
