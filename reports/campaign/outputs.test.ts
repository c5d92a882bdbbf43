// The outputs of a campaign say the same, keep their names and limits, and leave users' text as text.

import {spawnSync} from 'node:child_process';
import {marked} from 'marked';
import {SaxesParser} from 'saxes';
import {describe, expect, test} from 'vitest';
import {printable} from '../../base/printable.ts';
import {ETCD_CHECKS} from '../../history/findings/checks.ts';
import {shellWord} from '../reproduce.ts';
import {annotationLines} from './annotations.ts';
import {junitXml} from './junit.ts';
import {OTHER_TEST, testOf} from './junit-names.ts';
import {SUMMARY_BYTES_MAX, summaryMarkdown} from './markdown.ts';
import {finalLines} from './terminal.ts';
import {EXIT, LOST_WRITE, MARKUP, NIGHT, reportWith, scenario} from './testing/sample-report.ts';

/** The tests of a JUnit file, read by a strict parser. */
function testsOf(report) {
  const tests = [];
  const parser = new SaxesParser();
  parser.on('opentag', ({name, attributes}) => {
    if (name === 'testcase') tests.push({name: `${attributes.classname}: ${attributes.name}`, result: 'passed'});
    else if (!name.startsWith('testsuite')) Object.assign(tests.at(-1), {result: name, message: attributes.message});
  });
  parser.write(junitXml(report)).close();
  return tests;
}
const notPassed = (report) =>
  testsOf(report)
    .filter(({result}) => result !== 'passed')
    .map(({result, name}) => `${result} ${name}`);

const clean = [scenario('swarm', 2585), scenario('power-loss', 803)];
const trust = {...NIGHT.trust, replays: {count: 2, passCount: 2, failCount: 0}};
const PASSED = {...NIGHT, outcome: 'passed', causes: [], scenarios: clean, trust};
const withSwarm = (counts) => [scenario('swarm', 2585, counts), clean[1]];
const KNOWN = {...NIGHT, outcome: 'passed', failOn: 'new', causes: [EXIT], scenarios: withSwarm({violationCount: 14})};

const OUTCOMES = [
  ['PASSED  3,388 runs, no failure', PASSED],
  ['PASSED  no new cause; 1 known cause still fails', KNOWN],
  ['PASSED  3,388 runs, no failure except 2 accepted ones', {...PASSED, scenarios: withSwarm({acceptedCount: 2})}],
  ['FAILED  2 causes in 3,388 runs', NIGHT],
  ['FAILED  3 of 3,388 runs', {...PASSED, outcome: 'failed', scenarios: withSwarm({violationCount: 3})}],
  ['FAILED  1 cause in 3,388 runs', {...PASSED, outcome: 'failed', causes: [{...EXIT, scenarios: []}]}],
  ['INTERRUPTED  after 3,388 runs; run the same command to continue', {...PASSED, outcome: 'interrupted'}],
  [
    'NOT ENOUGH  3,388 runs in 20 minutes; --min-runs requires 4,000; raise --time',
    {...PASSED, outcome: 'not-enough', trust: {runsMin: 4000}},
  ],
  [
    'NOT ENOUGH  3,388 runs in 20 minutes; shard 7 is missing; give the folder of every shard',
    {...PASSED, outcome: 'not-enough', trust: {shards: {count: 16, missing: [7]}}},
  ],
  [
    'NOT ENOUGH  9 runs in 20 minutes; 1 of 2 scenarios did not run; raise --time, or name fewer scenarios',
    {...PASSED, outcome: 'not-enough', trust: {}, scenarios: [scenario('swarm', 9), scenario('power-loss', 0)]},
  ],
  [
    'UNDECIDED  4 runs have no verdict; repeat one with its command to see why',
    {...PASSED, outcome: 'undecided', scenarios: withSwarm({unknownCount: 4})},
  ],
  [
    'ETCDSIM FAILED  deliberate defect not found in 20 runs: do not trust this result; please report this to etcdsim',
    {...PASSED, outcome: 'etcdsim-failed', trust: {selfCheck: {defect: 'x', isFound: false, runCount: 20}}},
  ],
  ['ETCDSIM FAILED  the disk is full', {...PASSED, outcome: 'etcdsim-failed', reason: 'the disk is full'}],
];

test('cases that did not run are counted apart from scenarios', () => {
  const scenarios = [
    scenario('swarm', 8),
    scenario('power-loss', 0),
    scenario('a.case.ts', 1),
    scenario('b.case.ts', 0),
  ];
  expect(finalLines({...PASSED, scenarios})[0]).toContain('; 1 of 2 scenarios did not run; 1 case did not run');
});

test('a campaign of experiments alone says that they have not ended', () => {
  const experiments = {
    madeCount: 89,
    drawnCount: 0,
    missedCount: 0,
    unexaminedCount: 0,
    lines: [],
    obstacles: [],
    hasEnded: false,
  };
  const firstLineOf = (scenarios) => finalLines({...PASSED, scenarios, trust: {experiments}})[0];
  expect(firstLineOf([scenario('experiments', 1)])).toBe(
    'PASSED  1 run, no failure; the systematic experiments have not ended',
  );
  expect(firstLineOf([scenario('experiments', 1), scenario('swarm', 1)])).toBe('PASSED  2 runs, no failure');
});

test.each(OUTCOMES)('all outputs agree: %s', (line, report) => {
  const isRed = report.outcome !== 'passed';
  expect(finalLines(report)[0]).toBe(line);
  expect(summaryMarkdown(report).split('\n')[0]).toBe(`## ${line}`);
  expect(testsOf(report).some(({result}) => result === 'failure' || result === 'error')).toBe(isRed);
  expect(annotationLines(report).some((one) => one.startsWith('::error '))).toBe(isRed);
  expect(testsOf(report).map(({name}) => name)).toEqual(testsOf(NIGHT).map(({name}) => name));
});

test('the final text begins with what changed', () => {
  expect(finalLines(NIGHT, 'out/index.html').join('\n')).toBe(`FAILED  2 causes in 3,388 runs

  NEW       data          An acknowledged write was lost after a power cut     7 of 803 runs
            Known bug: etcd #14370, fixed in 3.4.21 · first seen tonight · etcd 3.4.20
            Fails in every cluster of one member.
            etcdsim replay out/causes/14370/small.json   # 1 fault, 18 operations
  OPEN      availability  A member exited after a restart                   14 of 2,585 runs
            Not yet explained · 14 of 14 nights, first 4 December · etcd 3.4.20
            Name: exit-after-restart
            etcdsim replay out/runs/swarm-12/run.json
  RESOLVED  data          A watch missed an event                              replay passes
            Possibly a known bug: etcd #17529 · 9 of 14 nights, last 12 December

swarm 2,585 runs, power-loss 803.  Report: out/index.html`);
});

test('a failed campaign still says that it is incomplete', () => {
  const report = {...NIGHT, trust: {...trust, isInterrupted: true, shards: {count: 4, missing: [2, 3]}}};
  for (const text of [finalLines(report).join('\n'), summaryMarkdown(report)])
    expect(text).toMatch(/has not run to its end[\s\S]*2 of 4; shards 2 and 3 are missing/);
  expect(notPassed(report).slice(0, 2)).toEqual([
    'error etcdsim: the campaign runs to its end',
    'error etcdsim: no shard is missing',
  ]);
});

test('a failure of real members is not called not yet explained', () => {
  expect(finalLines({...NIGHT, causes: [{...EXIT, isReal: true}]})[4]).toMatch(
    / The run was in real time, so it cannot/,
  );
});

test('a self-check without a result is named', () => {
  const report = {...PASSED, outcome: 'not-enough', trust: {}};
  expect(finalLines(report)).toContain('  self-check: no result');
  expect(notPassed(report)).toContain('error etcdsim: the self-check finds its defect');
});

describe('JUnit', () => {
  test('a cause fails the test of its guarantee; with --fail-on new, an open one is skipped', () => {
    const of = (open) => [
      `${open} etcdsim: earlier failures pass`,
      `${open} etcdsim.swarm: no member exits unexpectedly`,
      'failure etcdsim.power-loss: an acknowledged write survives',
    ];
    expect(notPassed(NIGHT)).toEqual(of('failure'));
    expect(notPassed({...NIGHT, failOn: 'new'})).toEqual(of('skipped'));
  });

  test('a campaign that has stopped at its first failure has no error for too few runs', () => {
    const short = {trust: {...trust, runsMin: 1_000_000}};
    const resultOf = (report) => testsOf(report).find(({name}) => name.endsWith('there are enough runs')).result;
    expect(resultOf({...NIGHT, ...short})).toBe('skipped');
    expect(resultOf({...PASSED, ...short, outcome: 'not-enough'})).toBe('error');
  });

  test('CI systems keep the history of these names', () => {
    const names = testsOf({...PASSED, scenarios: [scenario('s', 1)]}).map(({name}) => name.split(': ')[1]);
    expect(names.join('; ')).toBe(
      'the campaign runs to its end; there are enough runs; the self-check finds its defect; no shard is missing; earlier failures pass; ' +
        'the result is valid; an acknowledged write survives; reads and writes are consistent; watches keep their guarantees; ' +
        'leases and locks hold; permissions are enforced; the API answers as documented; no member exits unexpectedly; ' +
        'the cluster recovers from faults; members have the same data; changes of members and versions work; ' +
        'the expectations of the case hold; members keep the rules of raft; no other check fails; every run has a verdict',
    );
  });

  test('every check has its test', () => {
    const checks = Object.keys(ETCD_CHECKS);
    expect(checks.filter((check) => testOf(check) === OTHER_TEST)).toEqual(['checker-disagreement']);
    const ofRaft = checks.filter((check) => testOf(check).endsWith('raft'));
    expect(ofRaft.filter((check) => !/raft/i.test(ETCD_CHECKS[check].source))).toEqual([]);
  });
});

const manyCauses = (count, cause) => Array.from({length: count}, (_, at) => ({...cause, name: `${cause.name}-${at}`}));

test('one annotation for each cause, new ones first, and no more than GitHub keeps', () => {
  const heads = (report) => annotationLines(report).map((line) => line.split('::')[1]);
  expect(heads({...NIGHT, failOn: 'new'})).toEqual([
    'error title=NEW 14370',
    'warning title=OPEN exit-after-restart',
    'notice title=RESOLVED 17529',
  ]);
  const many = heads({...NIGHT, causes: [...manyCauses(11, EXIT), LOST_WRITE]});
  expect([many.length, many[0], many[9]]).toEqual([10, 'error title=NEW 14370', 'error title=3 causes more']);
});

test('the summary stays within its limit, and keeps the new causes and the trust', () => {
  const report = {...NIGHT, causes: [...manyCauses(300, {...EXIT, title: '🔑'.repeat(1500)}), LOST_WRITE]};
  const text = summaryMarkdown(report);
  expect(Buffer.byteLength(text)).toBeLessThanOrEqual(SUMMARY_BYTES_MAX);
  expect(text).toMatch(
    /^## FAILED.*\n\n.*\n\n\| status.*\n.*\n\| NEW[\s\S]*283 further causes in the report: 283 OPEN availability[\s\S]*Can it be trusted\?[\s\S]*<\/details>\n$/,
  );
  for (let limit = 0; limit < 2500; limit += 97)
    expect(Buffer.byteLength(summaryMarkdown(NIGHT, limit))).toBeLessThanOrEqual(limit);
});

describe("users' text stays text", () => {
  const report = reportWith(MARKUP);

  test('in XML', () => {
    const {message} = testsOf(report).find(({result}) => result === 'failure');
    expect(message).toBe(
      `NEW  ${MARKUP.replace(/\r?\n/g, ' ').replace('\u001b[2J\uffff\ud800', '\ufffd[2J\ufffd\ufffd')}`,
    );
  });

  test('in Markdown', () => {
    const tagsOf = (one) => marked.parse(summaryMarkdown(one)).match(/<[^>]*>/g);
    expect(tagsOf(report)).toEqual(tagsOf(reportWith('plain')));
    const tokens = marked.lexer(summaryMarkdown(report));
    expect(tokens.find(({type}) => type === 'code').text).toBe(printable(MARKUP));
    expect(tokens[0].tokens.map(({text}) => text).join('')).toBe(`FAILED  ${printable(MARKUP)}`);
  });

  test('in workflow commands', () => {
    const [line, ...others] = annotationLines(report);
    const [, title, message] = /^::error title=([^:,]*)::(.*)$/.exec(line);
    const decoded = (text) => text.replace(/%(25|0A|3A|2C)/g, (code) => decodeURIComponent(code));
    expect([others, decoded(title)]).toEqual([[], `NEW ${printable(MARKUP)}`]);
    expect(decoded(message).split('\n')).toHaveLength(4);
  });

  test('in a log, where its commands can still be pasted', () => {
    for (const line of finalLines(report, MARKUP)) expect(line).not.toMatch(/^\s*::|##\[|\p{Cc}/u);
    const path = "##[a] it's $(b) `c`";
    const lines = finalLines({...NIGHT, causes: [{...LOST_WRITE, command: `printf %s ${shellWord(path, false)}`}]});
    expect(spawnSync('sh', ['-c', lines[5]], {encoding: 'utf8'}).stdout).toBe(path);
  });
});

test('a cause that nothing explains has the label of the guide, and its size counts all that it does', () => {
  const small = {path: 'small.json', faults: 4, steps: 1, operations: 0, requests: 8};
  const cause = {...LOST_WRITE, knownBug: undefined, certainty: 'unknown', isExplained: true, small};
  const text = finalLines({...NIGHT, causes: [cause]}).join('\n');
  expect(text).toMatch(/Root cause: unknown · .*# 4 faults, 1 step, 8 requests/s);
});
