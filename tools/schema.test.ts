// The version of records is that of the package.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {CODE_VERSION} from '../base/code-version.ts';
import {ROOT} from './source-files.ts';

test('the code version is the version in package.json', () => {
  const {version} = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {version: string};
  expect(CODE_VERSION).toBe(version);
});
