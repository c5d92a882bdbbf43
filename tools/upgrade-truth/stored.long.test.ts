// tools/upgrade-truth/stored.long.test.ts: directories of real members with what real servers did on them. The answer must agree.
import {mkdtempSync, readdirSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {judge} from './judge.ts';
import {askStored, STORED} from './stored.ts';

const names = readdirSync(STORED).flatMap((file) => (file.endsWith('.json') ? [basename(file, '.json')] : []));

test.each(names)('%s', async (name) => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-stored-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const {answer, truth} = await askStored(name, folder);
  expect(judge(answer, truth, 'none'), JSON.stringify(answer)).toBe('right');
});
