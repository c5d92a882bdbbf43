// tools/prepare.js: npm's `prepare`: builds dist/ when another project installs this one from a git URL or a folder. In a checkout,
// an installation makes the bundle from which commands start faster. Plain JavaScript, because it must also start without the development tools.
import {realpathSync} from 'node:fs';
import {dirname, sep} from 'node:path';

const root = dirname(import.meta.dirname);
/** Where the user started npm. */
const started = realpathSync(process.env.INIT_CWD ?? '.');

if (!`${started}${sep}`.startsWith(`${root}${sep}`)) {
  await import('./build.ts');
} else if (['install', 'ci'].includes(process.env.npm_command)) {
  try {
    await (await import('./bundle-checkout.ts')).setup();
  } catch (error) {
    console.warn(`etcdsim: commands will start from the sources, because they could not be bundled: ${error.message}`);
  }
}
