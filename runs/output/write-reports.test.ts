// The reports of a campaign reach its folder, the terminal and GitHub Actions.
import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {SUMMARY_BYTES_MAX, summaryMarkdown} from '../../reports/campaign/markdown.ts';
import {NIGHT} from '../../reports/campaign/testing/sample-report.ts';
import {renderStoryPage} from '../../reports/story/story-page.ts';
import {lostWrite} from '../../reports/testing/stories/lost-write.ts';
import {printReport, writeReports} from './write-reports.ts';

const root = mkdtempSync(join(tmpdir(), 'etcdsim-reports-'));
afterAll(() => rmSync(root, {recursive: true}));

function printed(report, env) {
  const [out, errors] = [[], []];
  printReport('out', report, {print: (line) => out.push(line), printError: (line) => errors.push(line), env});
  return {out, errors};
}

test('a file that cannot be written is a warning, and the others exist', async () => {
  const folder = join(root, 'out');
  mkdirSync(join(folder, 'junit.xml'), {recursive: true});
  const warnings = [];
  await writeReports(folder, NIGHT, (line) => warnings.push(line));
  expect(warnings).toEqual([expect.stringMatching(/^warning: no junit\.xml: /)]);
  expect(readdirSync(folder).sort()).toEqual(['index.html', 'junit.xml', 'summary.md']);
  const page = readFileSync(join(folder, 'index.html'), 'utf8');
  expect(page).toContain('<title>etcdsim: FAILED  2 causes in 3,388 runs</title>');
  expect(page).not.toMatch(/<(script|link|img)[^>]*\s(src|href)="(?!data:)/);
});

test('the page of a cause gets its range of commits and its baseline, and loses them when they no longer hold', async () => {
  const folder = join(root, 'origin');
  const path = join(folder, 'cause.html');
  mkdirSync(folder);
  writeFileSync(path, await renderStoryPage(lostWrite, {places: []}));
  const originAfter = async (regression) => {
    const [{comparison: _, age: _age, ...cause}] = NIGHT.causes;
    await writeReports(folder, {...NIGHT, causes: [{...cause, page: 'cause.html', regression}]});
    return /<meta name="origin" content="([^"]*)"/.exec(readFileSync(path, 'utf8'))[1];
  };
  const [without, first] = ['c34dc7ee0', 'ebc79446e'].map((commit) => ({version: '3.8.0', sha256: 'ab', commit}));
  expect(await originAfter({without, first, functions: []})).toMatch(
    /^It came with the commits c34dc7ee0\.\.ebc79446e\. The baseline is etcd 3\.8\.0 .*c34dc7ee0/,
  );
  expect(await originAfter(undefined)).toBe('');
});

test('GitHub gets annotations and the summary, but not from a single shard', () => {
  const path = join(root, 'step.md');
  const env = {GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: path};
  writeFileSync(path, 'earlier\n');
  expect(printed(NIGHT, {}).errors).toEqual([]);
  expect(printed({...NIGHT, shard: '3/16'}, env).errors).toEqual([]);
  const {out, errors} = printed(NIGHT, env);
  expect([out[0], errors.length]).toEqual(['FAILED  2 causes in 3,388 runs', 3]);
  expect(readFileSync(path, 'utf8')).toBe(`earlier\n\n${summaryMarkdown(NIGHT)}`);
});

test('what the step has written before counts for the limit', () => {
  const path = join(root, 'full.md');
  writeFileSync(path, 'x'.repeat(SUMMARY_BYTES_MAX - 600));
  printed(NIGHT, {GITHUB_STEP_SUMMARY: path});
  expect(statSync(path).size).toBeLessThanOrEqual(SUMMARY_BYTES_MAX);
  expect(readFileSync(path, 'utf8').slice(-600)).toContain('\n## FAILED');
  expect(printed(NIGHT, {GITHUB_STEP_SUMMARY: root}).errors).toEqual([expect.stringContaining('no job summary')]);
});
