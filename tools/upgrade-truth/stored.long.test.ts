// tools/upgrade-truth/stored.long.test.ts: directories of real members with what real servers did on them. The answer must agree.

import {mkdtempSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {sampled} from '../../base/testing/sample.ts';
import {ask} from './ask.ts';
import {judge} from './judge.ts';
import {run} from './machines.ts';
import {FOLDER, rewrite, STORED, type Stored} from './stored.ts';

const names = readdirSync(STORED).flatMap((file) => (file.endsWith('.json') ? [basename(file, '.json')] : []));

test.each(sampled(names, 1))('%s', async (name) => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-stored-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const {question, truth, step = ''}: Stored = JSON.parse(readFileSync(join(STORED, `${name}.json`), 'utf8'));
  await run('tar', ['-xzf', join(STORED, `${name}.tar.gz`), '-C', folder]);
  rewrite(question, folder, [FOLDER, folder]);
  const answer = await ask(question.map((word) => word.replace(FOLDER, folder)));
  expect(judge(answer, truth, 'none'), JSON.stringify(answer)).toBe('right');
  if (step !== '') expect(answer.plan.join('\n')).toContain(step);
});
