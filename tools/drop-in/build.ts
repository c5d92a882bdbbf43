// tools/drop-in/build.ts: `node tools/drop-in/build.ts FILE RELEASE` writes an executable that stands in for the `etcd` of that release, so that
// test suites which start etcd themselves can judge server-core/. It is bundled, because a suite starts hundreds of members.
import {writeFileSync} from 'node:fs';
import {resolve} from 'node:path';
import {build} from 'rolldown';
import {quote} from 'shlex';
import {parseRelease} from '../../server-core/release/release.ts';

const [given, release = ''] = process.argv.slice(2);
if (given === undefined || parseRelease(release) === undefined) {
  console.error('usage: node tools/drop-in/build.ts FILE RELEASE, as in bin/etcd 3.6.14');
  process.exit(2);
}
const file = resolve(given);
await build({
  input: resolve(import.meta.dirname, 'main.ts'),
  platform: 'node',
  output: {file: `${file}.mjs`, format: 'esm', codeSplitting: false},
});
const script = [
  '#!/bin/sh',
  `if [ "$1" = --version ]; then printf 'etcd Version: ${release}\\nGit SHA: etcdsim\\n'; exit; fi`,
  `export NODE_COMPILE_CACHE=${quote(`${file}.cache`)}`,
  `exec ${quote(process.execPath)} ${quote(`${file}.mjs`)} ${release} "$@"`,
];
writeFileSync(file, `${script.join('\n')}\n`, {mode: 0o755});
