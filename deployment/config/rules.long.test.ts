// The rules for configurations on real binaries, and the diffs with the real `patch`.

import {execFileSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {describe, expect, onTestFinished, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {changesOnRoute} from './on-route.ts';
import {readConfigs} from './read-config.ts';
import {readingOf} from './rules.ts';
import {realStart} from './testing/real-start.ts';
import {configFor, RULE_TABLE} from './testing/rule-table.ts';
import {SAMPLES} from './testing/samples.ts';

describe.each(sampled([...findRealBinaries()], 1))('etcd %s', (release, folder) => {
  test.each(RULE_TABLE)('%j', async (given) => {
    const [remark] = readingOf(configFor(given).settings, release).remarks;
    const {starts, log} = await realStart(join(folder, 'etcd'), given);
    expect(starts).toBe(remark?.effect !== 'rejected');
    if (remark?.message === undefined) expect(log).not.toMatch(/unrecognized environment|shadowed/);
    else expect(log.replaceAll('\\"', '"')).toContain(remark.message);
  });
});

describe.each(['\n', '\r\n'])('lines that end with %j', (lineEnd) => {
  test.each(Object.entries(SAMPLES))('patch changes %s', (_, files) => {
    const folder = mkdtempSync(join(tmpdir(), 'config-'));
    onTestFinished(() => rmSync(folder, {recursive: true}));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text.replaceAll('\n', lineEnd));
    const [config] = readConfigs(Object.keys(files).map((name) => join(folder, name)));
    const changes = changesOnRoute(config, ['3.5.16', '3.6.14', '3.7.1']);
    for (const {path, diff} of changes.flatMap(({diffs}) => diffs))
      execFileSync('patch', ['--binary', '--fuzz=0', path], {input: diff});
    for (const {path, text} of changes[1].config.files)
      expect(readFileSync(path, 'utf8')).toBe(text.replaceAll('\n', lineEnd));
  });
});
