// Campaigns with a baseline whose runs and comparisons are made up: what fails the job, and what each output says.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {annotationLines} from '../../reports/campaign/annotations.ts';
import {junitXml} from '../../reports/campaign/junit.ts';
import {summaryMarkdown} from '../../reports/campaign/markdown.ts';
import {finalLines} from '../../reports/campaign/terminal.ts';
import {firstLine} from '../../reports/campaign/words.ts';
import {readFound} from '../causes/found.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {answerOf, NEW, OLD, RARE} from '../testing/trials.ts';

const BUILD = {sha256: 'ab'.repeat(32), version: '3.4.20'};
const BASELINE = {build: BUILD, release: '3.4.20', replaces: '3.4.20', changed: ['wal.(*WAL).Save']};
const EXIT = {check: 'panic', rule: 'member-exited', message: 'm1 exited unexpectedly: bad crc', error: 'bad crc'};
const differs = (expectation) => ({check: 'model', rule: 'response-differs', message: 'm1 differs', expectation});

/** `answerTo` undefined: the time limit ends that comparison. `failOn` undefined: the option is not given. */
function campaign({fails = [], differences = [], answerTo = () => undefined, failOn = undefined, ...given}) {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-baseline-'));
  onTestFinished(() => rmSync(out, {recursive: true}));
  const spec = fakeSpec({baseline: BASELINE, ...given.spec});
  const results = new CampaignResults({
    ...{out, spec, state: NO_STATE, stateFolder: out, program: 'etcdsim', command: '', saved: given.saved},
    failOn: failOn ?? 'new',
    passesUndecided: failOn === 'new',
    accepted: new AcceptedFailures(given.accept),
    local: given.saved === undefined ? {baseline: {...BUILD, file: 'etcd'}} : undefined,
  });
  for (const line of [...fakeLines(spec, (seed) => fails[seed - 1])].map((one) => ({
    ...one,
    executesChange: given.executesChange ?? true,
    calls: given.calls,
  })))
    results.add(line.verdict === 'ok' && differences.length > 0 ? {...line, differences, reproduce: 'run'} : line);
  const {causes} = results;
  const tasks = [];
  for (let task = causes.take(60); task !== undefined; task = causes.take(60)) {
    if (task.kind !== 'show')
      tasks.push(task.kind === 'trial' ? `${task.isQuick ? 'quick' : 'thorough'} ${task.name}` : task.kind);
    const comparison = task.kind === 'trial' ? answerTo(task) : undefined;
    if (task.kind === 'trial' && comparison === undefined) causes.endedBy = 'time';
    causes.finish(task, comparison && answerOf(task, comparison));
  }
  causes.save();
  const report = results.report(fakeFile(spec));
  return {report, tasks, line: firstLine(report), failingCount: results.failingCount, found: readFound(out)};
}

test('a new cause fails the job in every output, and an old one next to it does not', () => {
  const {report, line, failingCount, tasks} = campaign({
    fails: [STALE, EXIT],
    answerTo: ({name}) => (name === 'stale-read' ? NEW : OLD),
  });
  expect(line).toBe('FAILED  1 new cause in 30 runs; 1 old cause that the baseline has too');
  expect([failingCount, tasks]).toEqual([1, ['quick stale-read', 'quick member-exited-bad-crc', 'explain']]);
  const sentence = 'This build fails with 5 of 5 new seeds, and the baseline with none (p = 0.0040, significant at';
  for (const text of [finalLines(report).join('\n'), summaryMarkdown(report), junitXml(report)])
    expect(text).toContain(sentence);
  expect(annotationLines(report).map((one) => one.split('::')[1])).toEqual([
    'error title=NEW stale-read',
    'notice title=OLD member-exited-bad-crc',
  ]);
  expect(junitXml(report)).toContain('failures="1" errors="0"');
});

test.each([
  ['new', OLD, 'PASSED  no new cause in 30 runs; 1 old cause that the baseline has too'],
  ['undecided', OLD, 'PASSED  no new cause in 30 runs; 1 old cause that the baseline has too'],
  ['any', OLD, 'FAILED  no new cause in 30 runs; 1 old cause that the baseline has too'],
  ['new', RARE, 'PASSED  no new cause in 30 runs; 1 undecided: stale-read'],
  [undefined, OLD, 'PASSED  no new cause in 30 runs; 1 old cause that the baseline has too'],
  [
    undefined,
    RARE,
    'UNDECIDED  a guarantee was broken, but it is unclear whether this change is the cause; 1 undecided: stale-read; raise --time, or let such a cause pass with --fail-on new',
  ],
  ['undecided', RARE, 'FAILED  no new cause in 30 runs; 1 undecided: stale-read'],
])('--fail-on %s with %j', (failOn, answer, expected) => {
  const {line, failingCount} = campaign({fails: [STALE], answerTo: () => answer, failOn});
  expect([line, failingCount]).toEqual([expected, Number(expected.startsWith('FAILED'))]);
});

test('a comparison that the time limit ends leaves the cause undecided, and says so', () => {
  const answerTo = ({isQuick}) => (isQuick ? RARE : undefined);
  const {report, line, failingCount} = campaign({fails: [STALE], answerTo, failOn: 'undecided'});
  expect([line, failingCount]).toEqual(['FAILED  no new cause in 30 runs; 1 undecided: stale-read', 0]);
  expect(finalLines(report).join(' ').replace(/\s+/g, ' ')).toContain(
    'the time limit came before the comparison had finished',
  );
  const warning = expect.stringMatching(/^::warning title=UND/);
  expect(annotationLines(campaign({fails: [STALE], failOn: 'new'}).report)).toEqual([warning]);
  const error = expect.stringMatching(/^::error title=etcdsim campaign::UNDECIDED/);
  expect(annotationLines(campaign({fails: [STALE]}).report)).toEqual([error, warning]);
});

test('quick comparisons of other runs come before a plan is reduced, and --stop-after ends them all', () => {
  const answerTo = ({isQuick}) => (isQuick ? RARE : NEW);
  const {tasks, line} = campaign({fails: [STALE, STALE, EXIT], answerTo, spec: {limits: {stopAfter: 1}}});
  expect(tasks).toEqual([
    'quick stale-read',
    'quick stale-read',
    'quick member-exited-bad-crc',
    'thorough stale-read',
    'explain',
  ]);
  expect(line).toBe('FAILED  1 new cause in 30 runs; 1 undecided: member-exited-bad-crc');
});

test('an old cause is compared again in another scenario, where a new bug can have the same finding', () => {
  const targets = [{scenario: 'swarm'}, {scenario: 'power-loss'}];
  let count = 0;
  const {line} = campaign({fails: [STALE], answerTo: () => (count++ === 0 ? OLD : NEW), spec: {targets}});
  expect(line).toBe('FAILED  1 new cause in 60 runs');
});

test('in a merge, the shard that has shown a cause to be new decides', () => {
  const saved = [OLD, NEW, RARE].map((answer) => campaign({fails: [STALE], answerTo: () => answer}).found);
  expect(campaign({fails: [STALE], saved}).line).toBe('FAILED  1 new cause in 30 runs');
});

test('differences from the model fail the job if they are new and not accepted, or undecided with --fail-on undecided', () => {
  const differences = [differs('Range kvs'), differs('Put header')];
  const answerTo = ({run}) => (run.only.about === 'Range kvs' ? NEW : RARE);
  const judged = (given) => campaign({differences, answerTo, ...given});
  expect(judged({}).line).toBe('FAILED  1 new cause in 30 runs; 1 undecided: response-differs-put-header');
  const accepted = judged({accept: ['response-differs-range-kvs']});
  expect(accepted.line).toBe('PASSED  no new cause in 30 runs; 1 undecided: response-differs-put-header');
  expect(accepted.report.scenarios).toMatchObject([{violationCount: 0, acceptedCount: 0}]);
  expect(judged({accept: ['response-differs-range-kvs'], failOn: 'undecided'}).line).toBe(
    'FAILED  no new cause in 30 runs; 1 undecided: response-differs-put-header',
  );

  const {line, tasks, report} = judged({failOn: 'any', spec: {baseline: undefined}});
  expect([line, tasks]).toEqual(['PASSED  30 runs, no failure; 2 differences from the model', []]);
  expect(finalLines(report).join('\n')).toMatch(
    /DIFFERS .* 30 of 30 runs\n.*\n.*Name: response-differs-range-kvs.*\n *run --fail-on 'difference=Range kvs'/,
  );
});

test('the titles of two exits say how they differ, and old ones take one line together', () => {
  const fails = [EXIT, {...EXIT, message: 'm2 exited unexpectedly: no space', error: 'no space'}];
  const {causes} = campaign({fails, answerTo: () => NEW}).report;
  expect(causes.map(({title}) => title)).toEqual(['A member exited: bad crc', 'A member exited: no space']);
  const lines = finalLines(campaign({fails, answerTo: () => OLD}).report).filter((line) => line.includes('OLD'));
  expect(lines).toEqual([
    '  OLD  the baseline has them too: member-exited-bad-crc (1 run), member-exited-no-space (1 run)',
  ]);
});

test.each([
  [true, [], /^PASSED/],
  [false, [], /^UNDECIDED {2}your change was not tested, because no run has executed it; raise --time, or accept/],
  [false, ['untested-change'], /^PASSED .*no passing run executed your change/],
])('a pull request whose change is executed: %s, with %j accepted', (executesChange, accept, expected) => {
  const spec = {limits: {stopAfter: 1, change: 'in-build'}};
  expect(campaign({spec, accept, executesChange}).line).toMatch(expected);
});

test.each([
  [2, [], /^PASSED/],
  [3, [], /^UNDECIDED {2}most of your change was not tested; raise --time, or accept/],
  [3, ['untested-change'], /^PASSED/],
])('a pull request of whose %i branches one has run, with %j accepted', (length, accept, expected) => {
  const lines = Array.from({length}, (_, line) => ({
    file: 'a.go',
    line,
    function: 'f',
    addresses: [],
    beginsBranch: true,
  }));
  const baseline = {...BASELINE, diff: {sha256: '', lines, warnings: []}};
  const spec = {baseline, limits: {stopAfter: 1, change: 'in-build'}};
  expect(campaign({spec, accept, calls: {'a.go:0': 1}}).line).toMatch(expected);
});
