// Campaigns whose runs have made-up results on the baseline: what the same seed decides, and what the job says of a change.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {summaryMarkdown} from '../../reports/campaign/markdown.ts';
import {finalLines} from '../../reports/campaign/terminal.ts';
import {firstLine} from '../../reports/campaign/words.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {answerOf, RARE} from '../testing/trials.ts';

const BUILD = {sha256: 'ab'.repeat(32), version: '3.4.20'};
const BASELINE = {build: BUILD, release: '3.4.20', replaces: '3.4.20', changed: ['wal.(*WAL).Save']};
const EXIT = {check: 'panic', rule: 'member-exited', message: 'm1 exited unexpectedly: bad crc', error: 'bad crc'};
const DIFFERS = {check: 'model', rule: 'response-differs', message: 'm1 differs', expectation: 'Range kvs'};

/** A failed run. Each finding comes with what the baseline says of it. */
function failed(...judged) {
  const findings = judged.map(([finding]) => finding);
  const decided = judged.filter(([, verdict]) => verdict !== undefined);
  const verdicts = Object.fromEntries(decided.map(([finding, verdict]) => [signatureOf(finding), verdict]));
  return {verdict: 'violation', ...findings[0], findings, reproduce: 'run', eventCount: 1, twin: {verdicts}};
}

const passed = (effect, difference = undefined) => ({executesChange: true, twin: {effect, difference}});
const LEASE = {
  kind: 'KV/Range kvs.lease',
  text: 'KV/Range {"keysOnly":true}: kvs[0].lease is 7; on the baseline it is 0',
};

function campaign(runs, {accept = [], limits = {}, passesUndecided = false, baseline = BASELINE} = {}) {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-twins-'));
  onTestFinished(() => rmSync(out, {recursive: true}));
  const spec = fakeSpec({baseline, limits: {stopAfter: 10, ...limits}});
  const results = new CampaignResults({
    ...{out, spec, failOn: 'new', passesUndecided, state: NO_STATE, stateFolder: out, program: 'etcdsim', command: ''},
    accepted: new AcceptedFailures(accept),
    local: {baseline: {...BUILD, file: 'etcd'}},
  });
  for (const [index, line] of [...fakeLines(spec, () => undefined)].entries()) results.add({...line, ...runs[index]});
  const {causes} = results;
  let comparedCount = 0;
  for (let task = causes.take(60); task !== undefined; task = causes.take(60)) {
    if (task.kind === 'trial') comparedCount++;
    causes.finish(task, task.kind === 'trial' ? answerOf(task, RARE) : undefined);
  }
  const report = results.report(fakeFile(spec));
  const verdicts = Object.fromEntries(report.causes.map(({name, comparison}) => [name, comparison?.verdict]));
  return {report, verdicts, comparedCount, line: firstLine(report)};
}

test.each([
  ['old', 'passed'],
  ['new', 'failed'],
])('the same seed shows that a failure is %s, without any other run', (verdict, outcome) => {
  const {report, verdicts, comparedCount} = campaign([failed([STALE, verdict])]);
  expect([report.outcome, verdicts, comparedCount]).toEqual([outcome, {'stale-read': verdict}, 0]);
});

test('an old failure hides no new one with the same symptom, however many come first', () => {
  const old = Array.from({length: 25}, () => failed([STALE, 'old']));
  expect(campaign([...old, failed([STALE, 'new'])]).verdicts).toEqual({'stale-read': 'new'});
  expect(campaign([...old, failed([STALE])]).verdicts).toEqual({'stale-read': 'undecided'});
});

test('an old failure hides no new one in the same run', () => {
  expect(campaign([failed([EXIT, 'old'], [STALE, 'new'])]).verdicts).toEqual({'stale-read': 'new'});
});

test('what follows from the first difference is no further cause', () => {
  const run = {...failed([STALE, 'new'], [EXIT]), differences: [DIFFERS]};
  expect(Object.values(campaign([run]).verdicts)).toEqual(['new']);
});

test('a broken guarantee that is neither old nor new does not pass, unless the user has asked for that', () => {
  expect(campaign([failed([STALE])]).line).toMatch(/^UNDECIDED {2}a guarantee was broken.* 1 undecided: stale-read/);
  expect(campaign([failed([STALE])], {passesUndecided: true}).line).toMatch(/^PASSED .* 1 undecided: stale-read/);
});

test('a job in which no run executed the change says so in its first line', () => {
  expect(campaign([]).line).toBe('PASSED  30 runs, no failure; no passing run executed your change');
});

test('if no changed function is known, no run is said to have executed the change', () => {
  const {line, report} = campaign([passed('identical')], {baseline: {...BASELINE, changed: []}});
  expect(line).toContain('no changed function is known, so your change may be untested');
  expect(summaryMarkdown(report)).toContain('1 run passed. 1 is identical on the baseline.');
});

test('a change that the model contradicts too has one name', () => {
  const twin = {effect: 'behaviour', difference: LEASE, verdicts: {[signatureOf(DIFFERS)]: 'new'}};
  const {report} = campaign([{executesChange: true, twin, differences: [DIFFERS], reproduce: 'run'}]);
  expect(report.change.differences.map(({name}) => name)).toEqual(report.causes.map(({name}) => name));
});

test('the job says what the change does, and prints the line that accepts it', () => {
  const runs = [passed('identical'), passed('identical'), passed('timing'), passed('behaviour', LEASE)];
  const {report} = campaign([...runs, {executesChange: true}]);
  const counts =
    '5 passing runs executed your change, and 4 of them ran on the baseline too. 2 are identical on the baseline. ' +
    '1 differs only in timing. In 1, the first difference is:';
  expect(report.outcome).toBe('passed');
  expect(summaryMarkdown(report)).toContain(counts);
  const text = finalLines(report).join(' ').replace(/\s+/g, ' ');
  expect(text).toContain(`${counts} ${LEASE.text}`);

  const limits = {sameBehaviour: true};
  const [, name] = /'Etcdsim-Accept: (\S+)'/.exec(text);
  expect(campaign(runs, {limits}).line).toMatch(/^FAILED .* 1 change of behaviour/);
  expect(campaign(runs, {limits, accept: [name]}).report.outcome).toBe('passed');
  expect(campaign(runs.slice(0, 3), {limits}).report.outcome).toBe('passed');
});
