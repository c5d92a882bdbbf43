// Where `recover --out` may write.
import {mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {recoveryPagePath} from './recover-page.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-recover-page-'));
const at = (path: string): string => join(folder, path);
for (const name of ['m1', 'disk', 'folder.html']) mkdirSync(at(name));
symlinkSync(at('m1'), at('link'));
symlinkSync(at('disk'), at('m1/member'));
afterAll(() => rmSync(folder, {recursive: true}));

test.each(['m1', 'm1/new/page.html', 'link/new', 'disk/page.html'])('%s is in the input, and is not created', (out) => {
  expect(() => recoveryPagePath(at(out), [at('m1')])).toThrow('recover never writes to its inputs');
  expect(readdirSync(at('m1'))).toEqual(['member']);
});

test('a place next to the input is a file or its folder', () => {
  expect(recoveryPagePath(at('m1.html'), [at('m1')])).toBe(at('m1.html'));
  expect(recoveryPagePath(at('m10'), [at('m1')])).toBe(at('m10/recover.html'));
  expect(() => recoveryPagePath(at('folder.html'), [at('m1')])).toThrow('is a folder');
});
