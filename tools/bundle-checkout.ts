// tools/bundle-checkout.ts: runs after `npm install` (tools/prepare.js) and before the tests (vitest.config.ts). Each thread of a command would load more than
// a thousand files, which takes longer than a short run. bin/checkout.js takes this bundle instead, as long as none of them has changed.
import {mkdirSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, isAbsolute, join} from 'node:path';
import {pathToFileURL} from 'node:url';
import type {Plugin} from 'rolldown';
import {BUNDLE, bundledPrograms, CONTENTS, stampOf} from '../bin/checkout-bundle.js';
import {bundle, PROGRAMS} from './bundle.ts';
import {ROOT} from './source-files.ts';

/** They decide what the bundle is, and are not in it. */
const TOOLS = ['package.json', 'package-lock.json', 'tools/bundle.ts', 'tools/bundle-checkout.ts'];

export async function setup(): Promise<void> {
  if (bundledPrograms() !== undefined) return;
  const stamps = Object.fromEntries(TOOLS.map((name) => [join(ROOT, name), stampOf(join(ROOT, name))]));
  const asCheckout: Plugin = {
    name: 'as-checkout',
    // Before the file is read, so that an edit in between counts as a change.
    load(id) {
      if (isAbsolute(id)) stamps[id] = stampOf(id);
    },
    // Each module still finds the files next to its source.
    transform: (code, id) =>
      id.endsWith('.ts')
        ? code
            .replaceAll('import.meta.url', () => JSON.stringify(pathToFileURL(id).href))
            .replaceAll('import.meta.dirname', () => JSON.stringify(dirname(id)))
        : null,
  };
  const programs = {...PROGRAMS, 'case-hooks': join(ROOT, 'library/file/case-hooks.ts')};
  const {code} = await bundle(programs, asCheckout);
  rmSync(dirname(BUNDLE), {recursive: true, force: true});
  mkdirSync(dirname(BUNDLE), {recursive: true});
  writeFileSync(BUNDLE, code);
  writeFileSync(CONTENTS, JSON.stringify({bundle: BUNDLE, programs, stamps: {...stamps, [BUNDLE]: stampOf(BUNDLE)}}));
}
