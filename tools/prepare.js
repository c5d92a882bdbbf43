// tools/prepare.js: npm's `prepare`: builds dist/ when another project installs this one from a git URL or a folder. A checkout runs
// its sources, so `npm ci` and `npx etcdsim` in it build nothing. Plain JavaScript, because it must also start without the development tools.
import {spawnSync} from 'node:child_process';
import {realpathSync} from 'node:fs';
import {dirname, join, sep} from 'node:path';

const root = dirname(import.meta.dirname);
/** Where the user started npm. */
const started = realpathSync(process.env.INIT_CWD ?? '.');

if (!`${started}${sep}`.startsWith(`${root}${sep}`)) {
  // npm starts this file with the Node of tools/node, which runs TypeScript. Its standard output may be JSON, so the build uses the other stream.
  const {status} = spawnSync(process.execPath, [join(root, 'tools', 'build.ts')], {stdio: ['ignore', 2, 2]});
  process.exitCode = status ?? 1;
}
