// tools/arm64/testing/installed.ts: the package, as npm installs it on an arm64 computer.
import {execFileSync} from 'node:child_process';
import {mkdirSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {ROOT} from '../../source-files.ts';

/** etcdsim takes an event for endless after 20 CPU seconds, and emulation makes each 50 times as long. */
const SLOWER_CPU_CLOCK = `const {cpuUsage} = process;
process.cpuUsage = (since = {user: 0, system: 0}) => {
  const {user, system} = cpuUsage();
  return {user: user / 50 - since.user, system: system / 50 - since.system};
};`;

/** Begins a script of the machine that has that node_modules. */
export const WITH_ETCDSIM = `echo '${SLOWER_CPU_CLOCK}' >/work/slower.cjs
export PATH="/work/node_modules/.bin:$PATH" NO_COLOR=1 ETCDSIM_PROGRESS=0 NODE_OPTIONS=--require=/work/slower.cjs`;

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
