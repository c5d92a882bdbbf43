// tools/changelog.ts: `npm run tool -- changelog ETCD_CHECKOUT`: lists the entries of etcd's changelogs that nobody has examined.
// Enter each in the ledger or the catalogue with the number of its pull request, or add that number to changelog-entries.ts.
// Exit code 1: there are such entries.
import {globSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {InputError} from '../base/input-error.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {counted} from '../reports/format.ts';
import {unexaminedIn} from './changelog-entries.ts';
import {runTool} from './run-tool.ts';

async function main(): Promise<number> {
  const [checkout = '.'] = parseArgs({allowPositionals: true}).positionals;
  const paths = globSync('CHANGELOG/CHANGELOG-3.*.md', {cwd: checkout}).sort();
  if (paths.length === 0) throw new InputError(`${checkout}: has no folder CHANGELOG; give a checkout of etcd's main`);
  const entries = paths.flatMap((path) => unexaminedIn(readFileSync(join(checkout, path), 'utf8')));
  for (const {release, text} of entries) console.log(`${release}: ${text}`);
  console.log(`${counted(entries.length, 'entry', 'entries')} to examine`);
  return entries.length === 0 ? EXIT_OK : EXIT_VIOLATION;
}

await runTool('changelog', main);
