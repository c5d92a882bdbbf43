// The code that the newest Go compiles for arm64. This needs no machine, but compiling its runtime is too slow for CI.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {must} from '../../base/assert.ts';
import {buildGo} from '../../base/testing/go-build.ts';
import {findNewestGo} from '../../base/testing/outside.ts';
import {tableOf} from '../../sim/linux/executable/go-table.ts';
import {unknownCodeIn} from '../../sim/linux/testing/unknown-code.ts';
import {ROOT} from '../source-files.ts';

const go = findNewestGo();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-newest-go-'));
afterAll(() => rmSync(folder, {recursive: true, force: true}));

test.runIf(go !== undefined)('a program of the newest Go for arm64 has only code that is recognised', () => {
  const [source, path] = [join(ROOT, 'sim/linux/testing/memory.go'), join(folder, 'program')];
  const variables = {GOOS: 'linux', GOARCH: 'arm64', GOTOOLCHAIN: 'local', GOROOT: ''};
  buildGo(must(go, 'the test needs Go'), folder, ['build', '-ldflags=-s -w', '-o', path, source], variables);
  expect(unknownCodeIn(must(tableOf(path), 'its table can be read'))).toEqual([]);
});
