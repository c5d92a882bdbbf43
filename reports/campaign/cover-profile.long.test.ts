// Go's own tool reads the profile, in a folder that is no module.
import {execFileSync} from 'node:child_process';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findGo} from '../../base/testing/outside.ts';
import {coverProfile} from './cover-profile.ts';

const go = findGo();

test.runIf(go !== undefined)('each line counts for its own function', {timeout: 120_000}, () => {
  const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-cover-'));
  onTestFinished(() => rmSync(cwd, {recursive: true}));
  writeFileSync(join(cwd, 'x.go'), 'package x\nfunc a() { b() }\nfunc b() {\n\ta()\n}\n');
  const lines = [2, 3, 4].map((line) => ({file: 'x.go', line, function: '', hasRun: line < 4}));
  writeFileSync(join(cwd, 'x.cover'), coverProfile(lines));
  const output = execFileSync(go, ['tool', 'cover', '-func=x.cover'], {cwd, encoding: 'utf8'});
  expect(output).toMatch(/\sa\s+100.0%\n.*\sb\s+50.0%/);
});
