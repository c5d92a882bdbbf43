// tools/arm64/testing/installed.ts: the package, as npm installs it on an arm64 computer.
import {execFileSync} from 'node:child_process';
import {mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {ROOT} from '../../source-files.ts';

/** Begins a script of the machine that has that node_modules. The variable turns the output of progress off. */
export const WITH_ETCDSIM = 'export PATH="/work/node_modules/.bin:$PATH" NO_COLOR=1 ETCDSIM_PROGRESS=0';

/** Returns the path of its node_modules. */
export function installForArm64(folder: string): string {
  const npm = (cwd: string, ...args: readonly string[]): string =>
    execFileSync('npm', args, {cwd, encoding: 'utf8', stdio: 'pipe'});
  mkdirSync(folder, {recursive: true});
  const packed = npm(ROOT, 'pack', '--silent', '--pack-destination', folder).trim().split('\n').at(-1) ?? '';
  writeFileSync(join(folder, 'package.json'), '{"private": true}\n');
  npm(folder, 'install', '--os=linux', '--cpu=arm64', '--libc=glibc', '--ignore-scripts', '--no-audit', `./${packed}`);
  return join(folder, 'node_modules');
}
