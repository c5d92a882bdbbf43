// Nights whose runs and experiments are made up: what they mean, and what the state keeps of them.

import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {causeText} from '../../reports/campaign/cause-words.ts';
import {reasonText} from '../../reports/campaign/words.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {readState} from '../state/state.ts';
import {attributeAll, bug, fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {AcceptedFailures} from './accepted-failures.ts';
import {CampaignResults} from './campaign-results.ts';

const EXIT = {check: 'panic', rule: 'member-exited', message: 'm1 exited unexpectedly: bad crc 7', error: 'bad crc 7'};
const UNKNOWN = {cure: undefined, certainty: 'unknown'};
const SMALL = {
  scenario: 'swarm',
  seed: 1,
  plan: {},
  releases: [],
  symptom: symptomOf(STALE),
  isReal: false,
  isSmall: false,
};

function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-nights-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  return folder;
}

/** `replay`: what the small cases do. `late`: the findings of runs for whose experiments there is no time. */
function night(stateFolder, day, {fails = [], diagnosis = bug('14370'), late = [], replay = 'passes', ...given} = {}) {
  const {accept = [], failOn = 'new', hasOther = false} = given;
  const spec = fakeSpec({id: `night-${day}`, ...given.spec});
  const [out, state, accepted] = [newFolder(), readState(stateFolder), new AcceptedFailures(accept)];
  const one = new CampaignResults({
    out,
    spec,
    state,
    stateFolder,
    accepted,
    failOn,
    local: {},
    program: 'etcdsim',
    command: '',
  });
  const {causes} = one;
  while (causes.isReplaying) {
    const finding = {...(given.replayFinding ?? STALE), kind: 'violation'};
    const run = {scenario: 'swarm', seed: 1, verdict: 'violation', findings: [finding], seconds: 0, eventCount: 1};
    causes.finish(causes.take(60), {kind: 'replay', result: replay, run, why: 'no such flag'});
  }
  const lines = [...fakeLines(spec, (seed) => [...fails, ...late][seed - 1])];
  for (const line of lines.slice(0, fails.length)) one.add(line);
  if (diagnosis !== null) attributeAll(causes, diagnosis, hasOther);
  for (const line of lines.slice(fails.length)) one.add(line);
  for (const group of [...causes.found.causes, ...causes.found.waiting]) group.small = SMALL;
  for (const group of causes.found.causes) group.explanation ??= given.explanation;
  causes.endedBy = given.endedBy;
  causes.save();
  const file = fakeFile(spec, {startedAt: `2026-12-0${day}T02:00:00.000Z`, ...given.file});
  const report = one.report(file);
  one.record(file);
  return {
    ...report,
    out,
    says: [report.outcome, ...report.causes.map(({status, name}) => `${status} ${name}`)].join(', '),
  };
}

test('failures that the time limit leaves without a cause are no further causes, in the report or in the state', () => {
  const state = newFolder();
  const lost = (rule) => ({check: 'durability', rule, message: 'acknowledged write lost'});
  const late = [lost('write-lost-by-member'), lost('write-lost-by-leader')];
  const report = night(state, 1, {fails: [EXIT], late, endedBy: 'time'});
  expect(report.says).toBe('failed, new 14370, new write-lost-by-leader');
  expect(reasonText(report)).toMatch(/^1 cause in \d+ runs, and 2 failed runs without a cause yet/);
  expect(report.causes.map((cause) => causeText(cause, report))).toEqual([
    expect.stringContaining('The time limit ended the shrinking and the proof.'),
    expect.stringContaining('The time limit ended the search for its cause.'),
  ]);
  expect(readState(state).causes.map(({name}) => name)).toEqual(['14370', 'write-lost-by-leader']);
});

const differing = (detail) => ({check: 'state-agreement', rule: 'state-differs', message: 'they differ', detail});
const [LEASES, USERS] = [differing('leases'), differing('users')];

test('an accepted cause hides no other detail of its rule, even if that has had no experiment', () => {
  const accept = ['state-differs.leases'];
  for (const runs of [{fails: [LEASES, USERS]}, {fails: [LEASES], late: [USERS]}])
    expect(
      night(newFolder(), 1, {...runs, diagnosis: UNKNOWN, accept})
        .says.split(', ')
        .sort(),
    ).toEqual(['accepted state-differs.leases', 'failed', 'new state-differs.users']);
});

test('a name without a detail accepts all of them, and the report says which', () => {
  const report = night(newFolder(), 1, {fails: [USERS, LEASES], accept: ['state-differs']});
  expect(report.outcome).toBe('passed');
  expect(report.trust.warnings).toEqual([
    expect.stringMatching(/^Accepting state-differs can .* with state-differs.leases and state-differs.users\.$/),
  ]);
});

test.each([
  ['its small case fails', {replay: 'fails', replayFinding: LEASES}],
  ['its small case passes, but a run fails', {fails: [LEASES]}],
])('a cause that the state has without its detail stays open: %s', (_what, second) => {
  const state = newFolder();
  const options = {diagnosis: UNKNOWN};
  expect(night(state, 1, {...options, fails: [differing(undefined)]}).says).toBe('failed, new state-differs');
  for (const _ of [1, 2])
    expect(night(state, 2, {...options, ...second}).says).toBe('passed, open state-differs.leases');
  expect(readState(state).causes).toMatchObject([{name: 'state-differs.leases', formerNames: ['state-differs']}]);
  expect(night(state, 3, {...options, fails: [USERS]}).says).toMatch(/^failed, .*new state-differs.users/);
});

test('a cause is new, open, resolved, and new again; a night that runs twice counts once', () => {
  const state = newFolder();
  for (const _ of [1, 2]) expect(night(state, 1, {fails: [STALE], replay: 'fails'}).says).toBe('failed, new 14370');
  expect(night(state, 2, {replay: 'fails'}).says).toBe('passed, open 14370');
  expect(night(state, 3, {replay: 'fails', failOn: 'any'}).says).toBe('failed, open 14370');
  expect(night(state, 4, {fails: [STALE]}).says).toBe('passed, open 14370');
  for (const _ of [1, 2]) expect(night(state, 5).says).toBe('passed, resolved 14370');
  expect(night(state, 6).says).toBe('passed');
  const back = night(state, 7, {replay: 'fails'});
  expect([back.says, back.nights.length]).toEqual(['failed, new 14370', 7]);
  expect(back.causes[0]).toMatchObject({
    title: 'A read returned stale data',
    firstSeen: '2026-12-01',
    knownBug: {ids: ['14370'], fixedIn: '3.4.21'},
    detail: expect.stringContaining('It is back: it was resolved on 5 December'),
  });
});

test('a cause stays open if its small case is not replayed, or fails for another cause', () => {
  const state = newFolder();
  night(state, 1, {fails: [STALE]});
  expect(night(state, 2, {replay: 'not-run'}).trust.warnings).toEqual([
    'The cause 14370 stays open: its reproduction has no result: no such flag.',
  ]);
  expect(night(state, 3, {replay: 'fails', diagnosis: bug('13766')}).says).toBe('failed, new 13766');
  expect(night(state, 4).says).toBe('passed, resolved 13766, resolved 14370');
});

test('a failure that had no experiment keeps its past when it gets the number of a bug', () => {
  const state = newFolder();
  expect(night(state, 1, {late: [STALE]}).says).toBe('failed, new stale-read');
  const second = night(state, 2, {replay: 'fails'});
  expect([second.says, second.nights[0].causes]).toEqual(['passed, open 14370', {14370: 1}]);
  expect(readState(state).causes.map(({name}) => name)).toEqual(['14370']);
});

test('an open bug hides no failure that an experiment has distinguished from it, or that only has its symptom', () => {
  const state = newFolder();
  night(state, 1, {fails: [STALE]});
  const other = {...STALE, rule: 'revision-of-two-writes'};
  expect(night(state, 2, {late: [other]}).says).toBe('undecided, open 14370');
  expect(night(state, 3, {late: [STALE]}).says).toBe('passed, open 14370');
  expect(night(state, 4, {late: [STALE, EXIT]}).says).toBe('failed, new member-exited-bad-crc, open 14370');
  expect(night(state, 5, {fails: [STALE], diagnosis: UNKNOWN}).says).toContain('failed, new stale-read');
});

test.each([
  ['without a list', {fails: [STALE]}, 'failed, new 14370', 0],
  ['after the experiment', {fails: [STALE], accept: ['14370']}, 'passed, accepted 14370', 1],
  ['without one', {late: [STALE], accept: ['14370']}, 'failed, new stale-read', 0],
  ['like an accepted run', {fails: [STALE], late: [STALE], accept: ['14370']}, 'undecided, accepted 14370', 1],
  ['with a second failure', {fails: [STALE], hasOther: true, accept: ['14370']}, 'failed, new 14370', 0],
  ['by the name of its finding', {late: [STALE], accept: ['stale-read']}, 'passed, accepted stale-read', 1],
  ['of a deliberate defect', {late: [STALE], accept: ['stale-read'], spec: {plant: 'x'}}, 'failed, new stale-read', 0],
])('a failed run %s', (_what, given, says, acceptedCount) => {
  const report = night(newFolder(), 1, given);
  expect([report.says, report.scenarios[0].acceptedCount]).toEqual([says, acceptedCount]);
});

test('if an explanation finds the change of a later release, the other runs get an experiment with it', () => {
  const [out, spec] = [newFolder(), fakeSpec()];
  const one = new CampaignResults({
    out,
    spec,
    state: readState(out),
    accepted: new AcceptedFailures(),
    local: {},
    program: '',
  });
  for (const line of fakeLines(spec, (seed) => (seed <= 3 ? STALE : undefined))) one.add(line);
  attributeAll(one.causes, UNKNOWN);
  const diagnosis = {
    cure: {kind: 'later-release', from: '3.4.20', release: '3.4.21', change: 'abc'},
    certainty: 'proven',
  };
  const told = {folder: join(out, 'causes/abc'), story: {title: 'Old data', small: {}}, lines: [], small: SMALL};
  one.causes.finish(one.causes.take(60), {kind: 'explain', diagnosis, ...told});
  const next = one.causes.take(60);
  expect(next).toMatchObject({kind: 'attribute', changes: [diagnosis.cure]});
  one.causes.finish(next, {kind: 'attribute', diagnosis, hasOther: false});
  expect(one.report(fakeFile(spec)).causes).toMatchObject([
    {
      name: 'abc',
      title: 'Old data',
      scenarios: [{runCount: 3}],
      detail: expect.stringContaining('confirmed 1 run that'),
    },
  ]);
});

test('a line that accepts no run is reported', () => {
  const {trust} = night(newFolder(), 1, {fails: [STALE], accept: ['14370', 'member-exited-bad-crx']});
  expect(trust.warnings).toEqual(['The accept file lists member-exited-bad-crx, which no run had.']);
});

test('a cause keeps its ten shortest runs, and counts the others', () => {
  const {causes, out} = night(newFolder(), 1, {fails: Array(25).fill(STALE)});
  expect([causes[0].scenarios[0].runCount, causes[0].runs.length]).toEqual([25, 10]);
  expect(readFileSync(join(out, 'causes/14370/seeds.txt'), 'utf8')).toMatch(/--seed 10\n# 15 longer runs not listed/);
});

test.each([
  [{spec: {limits: {stopAfter: 1, minRuns: 31}}}, 'not-enough', 1],
  [{spec: {shard: {index: 1, count: 2}}}, 'passed', 0],
  [{fails: [STALE], file: {selfCheck: {plant: 'x', isFound: false, runCount: 20}}}, 'etcdsim-failed', 0],
  [{file: {ended: undefined}}, 'interrupted', 1],
])('%j is %s, and leaves %i nights', (given, outcome, count) => {
  const state = newFolder();
  expect([night(state, 1, given).outcome, readState(state).nights.length]).toEqual([outcome, count]);
});

test.each([
  [(text) => text.slice(0, -9), 'damaged: not complete JSON; restore it'],
  [() => 'null', 'damaged: its format is not etcdsim-state'],
  [(text) => text.replace('"name":"14370"', '"name":"../x"'), 'damaged: causes.0.name: '],
  [(text) => text.replace('"formatVersion":2', '"formatVersion":3'), 'a newer etcdsim wrote it'],
])('a state that cannot be read is not overwritten: %#', (change, message) => {
  const stateFolder = newFolder();
  night(stateFolder, 1, {fails: [STALE]});
  const path = join(stateFolder, 'state.json');
  const running = new CampaignResults({
    ...{out: newFolder(), spec: fakeSpec(), accepted: new AcceptedFailures(), local: {}},
    ...{state: readState(stateFolder), stateFolder},
  });
  const text = change(readFileSync(path, 'utf8'));
  writeFileSync(path, text);
  expect(() => readState(stateFolder)).toThrow(`${path}: ${message}`);
  expect(() => running.record(fakeFile(fakeSpec()))).toThrow(message);
  expect(readFileSync(path, 'utf8')).toBe(text);
});

test('only a proven bug gives its title to a failure, whatever an older state has stored', () => {
  const {title} = KNOWN_BUGS.get('14370');
  const hidden = {check: 'state-agreement', rule: 'state-differs', message: 'they differ'};
  const possible = {fails: [hidden], diagnosis: {...bug('14370'), certainty: 'possible'}};
  expect(night(newFolder(), 1, {fails: [hidden]}).causes[0].title).toBe(title);
  const state = newFolder();
  for (const [at, given] of [possible, possible, {}].entries()) {
    expect(night(state, at + 1, given).causes[0].title).not.toContain(title);
    const old = readState(state);
    const causes = old.causes.map((one) => ({...one, title, isExplained: true}));
    writeFileSync(
      join(state, 'state.json'),
      JSON.stringify({...old, causes, format: 'etcdsim-state', formatVersion: 1}),
    );
  }
  expect(readState(state).nights[0].builds).toEqual(['3.4.20']);
});

test('the folder of a cause has its printed name, and the state its whole name', () => {
  const state = newFolder();
  const given = {fails: [{...EXIT, error: 'failed to find database snapshot file'}], diagnosis: UNKNOWN};
  const {
    out,
    causes: [{name, printedName}],
  } = night(state, 1, given);
  expect([readdirSync(join(out, 'causes')), readState(state).causes[0].name]).toEqual([[printedName], name]);
  const {says, trust} = night(state, 2, {...given, accept: [printedName]});
  expect([says, trust.warnings]).toEqual([`passed, accepted ${name}`, []]);
});

test('the bug with which the model fails is only possibly that of a binary, and does not accept it', () => {
  const report = night(newFolder(), 1, {
    fails: [STALE],
    diagnosis: UNKNOWN,
    explanation: {folder: 'causes/stale-read', title: 'A read returned stale data', lines: [], bugsOnModel: ['14370']},
    accept: ['14370'],
  });
  expect(report.says).toBe('failed, new stale-read');
  expect(causeText(report.causes[0], report)).toContain('Possibly a known bug: etcd #14370, fixed in 3.4.21');
});
