import {execFileSync} from 'node:child_process';
import {cpSync, mkdirSync, mkdtempSync, realpathSync, statSync, utimesSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {expect, test} from 'vitest';
import {stampOf} from '../bin/checkout-bundle.js';
import {ROOT} from './source-files.ts';

test('a checkout starts from its bundle unless it is profiled, and only until a source changes', () => {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-')));
  for (const name of ['bin', 'package.json']) cpSync(join(ROOT, name), join(root, name), {recursive: true});
  const [main, bundle] = [join(root, 'main.ts'), join(root, 'node_modules/.cache/etcdsim-bundle/etcdsim.cjs')];
  mkdirSync(dirname(bundle), {recursive: true});
  writeFileSync(main, "export const from = 'source';");
  writeFileSync(bundle, "exports.main = () => ({from: 'bundle'});");
  writeFileSync(`${bundle}.json`, JSON.stringify({bundle, programs: {main}, stamps: {[main]: stampOf(main)}}));
  const code = `import {load} from './bin/checkout.js'; process.stdout.write((await load('${pathToFileURL(main)}')).from);`;
  const start = (...flags) =>
    execFileSync(process.execPath, [...flags, '--input-type=module', '-e', code], {
      cwd: root,
      env: {},
      encoding: 'utf8',
    });

  expect([start(), start('--cpu-prof')]).toEqual(['bundle', 'source']);
  const {atime, mtime} = statSync(main);
  writeFileSync(main, "export const from = 'edited';");
  utimesSync(main, atime, mtime);
  expect(start()).toBe('edited');
});
