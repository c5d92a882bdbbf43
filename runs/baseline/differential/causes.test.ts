// From differences to causes. A pair of builds is a function that says what each shows for a script and a seed.

import {expect, test} from 'vitest';
import {observe} from '../../../cluster/probes/experiments/observations.ts';
import {crashResult} from '../../../cluster/probes/experiments/outcome.ts';
import {sharedTexts} from '../../../reports/baseline/differential-words.ts';
import {ONE, THREE} from '../experiments/draft.ts';
import {CauseFinder} from './causes.ts';
import {differencesOf} from './differences.ts';
import {asCaller, usualForms} from './tables/requests.ts';
import {changeOf} from './wording.ts';

const [put, read, compact, list, status] = [
  'KV/Put',
  'KV/Range',
  'KV/Compact',
  'Cluster/MemberList',
  'Maintenance/Status',
].map((kind) => usualForms().find((one) => one.kind === kind && one.fields?.length === 0));
const DENIED = {error: 'etcdserver: permission denied'};

/** `show` gets a function that notes an observation. Each request succeeds unless it says otherwise. */
function examined(script, show, known = new Set<string>()) {
  let seed = 0;
  const runOf = (own, isBuild, isShared) => {
    const observed = new Map();
    for (const {name} of own.actions) observe(observed, 'response', name, '', {});
    const has = (action) => own.actions.some(({name}) => name === action.name);
    show({...own, isBuild, isShared, seed, has, see: (...seen) => observe(observed, ...seen)});
    return {observed, isWhole: true};
  };
  const compare = (scripts) => {
    seed++;
    return scripts.map((one, at) => differencesOf(one, runOf(one, true, at > 0), runOf(one, false)));
  };
  const finder = new CauseFinder(compare, known);
  const suspects = [{script, differences: compare([script])[0]}];
  finder.examine(suspects);
  return {finder, judged: finder.scriptsToJudge(suspects)};
}

function textsOf(script, show) {
  const {finder} = examined(script, show);
  return [...new Set(sharedTexts(finder.causes.map((cause) => changeOf(cause, undefined))).values())];
}

const script = {site: THREE, actions: [list, put, compact, read, status]};

test('what varies between two seeds is no difference', () => {
  const show = ({see, seed, isBuild, has}) => {
    if (has(put)) see('response', put.name, '', {token: `${seed} ${isBuild}`});
    if (seed % 2 === Number(isBuild)) see('log', '', 'warn: slow', true);
  };
  expect(textsOf(script, show)).toEqual([]);
});

test('what differs only after another script in the same cluster is no cause', () => {
  const show = ({see, isBuild, isShared, has}) => {
    if (isBuild && has(put)) see('response', put.name, '', DENIED);
    if (isBuild && has(read) && (isShared || has(put))) see('response', read.name, '', {count: 0});
  };
  expect(textsOf(script, show)).toEqual(['Put: now fails with "permission denied"; before, it succeeded']);
});

test('a gauge must come back only if it does on the baseline', () => {
  const show = ({see, isBuild, has}) => {
    if (has(put)) see('gauge', 'm1', 'applied', 7 + Number(isBuild));
    if (has(put) && isBuild) see('gauge', 'm1', 'watchers', 1);
  };
  expect(textsOf(script, show)).toEqual([expect.stringMatching(/the gauge watchers is left changed by 1 .* by 0$/)]);
});

test('a field that varies does not hide one that differs', () => {
  const show = ({see, seed, isBuild, has}) =>
    has(read) && see('response', read.name, '', {token: `${seed} ${isBuild}`, count: Number(isBuild)});
  expect(textsOf(script, show)).toEqual(['Range: count is now 1; before, 0']);
});

test('what follows from a request that now fails is not reported', () => {
  const show = ({see, isBuild, has}) => {
    if (!has(compact)) return;
    if (isBuild) see('response', compact.name, '', DENIED);
    else if (has(read)) see('response', read.name, '', {error: 'compacted'});
    if (!isBuild) see('log', '', 'info: compacted', true);
  };
  expect(textsOf(script, show)).toEqual(['Compact: now fails with "permission denied"; before, it succeeded']);
});

test('requests with one effect for the same callers share a sentence', () => {
  const actions = ['dave', 'bob', 'alice', 'root'].flatMap((caller) =>
    [list, status].map((one) => asCaller(one, caller)),
  );
  const show = ({see, isBuild, actions: own}) => {
    for (const {name, caller} of own) if (isBuild && caller !== 'root') see('response', name, '', DENIED);
  };
  expect(textsOf({site: ONE, actions}, show)).toEqual([
    'MemberList and Status, for users other than root: each now fails with "permission denied"; before, it succeeded',
  ]);
});

test('a message of the log gets the request and the cluster that it needs', () => {
  const show = ({see, isBuild, has, site}) =>
    isBuild && has(put) && site.memberCount === 3 && see('log', '', 'error: lost', true);
  expect(textsOf(script, show)).toEqual(['At a follower of 3 members, after a put: the log now has "error: lost"']);
});

test('what every start shows is blamed on no request', () => {
  const show = ({see, isBuild, has}) => {
    if (isBuild) see('metric name', 'm1', 'etcd_new_total', 'counter');
    if (isBuild && has(read)) see('response', read.name, '', DENIED);
  };
  expect(textsOf(script, show)).toEqual([
    'The metric etcd_new_total is new',
    'Range: now fails with "permission denied"; before, it succeeded',
  ]);
});

test('a start with many settings is reduced to the one that matters', () => {
  const options = ['a', 'b', 'c', 'd', 'e'].map((name) => ({of: 'flag', name, value: '1'}));
  const show = ({see, isBuild, server}) =>
    server &&
    see(
      'response',
      'a start of etcd',
      '',
      isBuild && server.options.includes(options[3]) ? 'exit code 2' : 'keeps running',
    );
  expect(textsOf({site: ONE, actions: [], server: {options, channel: 'in a file', release: '3.6.18'}}, show)).toEqual([
    'A start of etcd, with --d=1 in a file: now ends with exit code 2; before, it kept running',
  ]);
});

const CRASH = 'runtime error: index out of range';

test.each([
  [CRASH, undefined, 1],
  [CRASH, 'input/output error', 1],
  ['signal #', undefined, 1],
  ['input/output error', undefined, 0],
  ['input/output error', CRASH, 0],
])('after a failed call, an exit with %s instead of %s gives the judge %i scripts', (own, before, count) => {
  const show = ({see, isBuild, failedCall}) => {
    const words = isBuild ? own : before;
    if (failedCall !== undefined && words !== undefined) see('exit', 'm1', words, true);
  };
  const failedCall = {call: 'write in wal.Save', member: 'm1', hit: 1, move: 0};
  expect(examined({site: ONE, actions: [put], failedCall}, show).judged).toHaveLength(count);
});

test('a start that is refused does not hide one that crashes', () => {
  const start = {site: ONE, actions: [], server: {options: [], channel: 'in a file', release: '3.6.18'}};
  const known = new Set<string>();
  const counts = ['exit code 2', crashResult(CRASH)].map((result) => {
    const show = ({see, isBuild, server}) =>
      server && see('response', 'a start of etcd', '', isBuild ? result : 'keeps running');
    return examined(start, show, known).judged.length;
  });
  expect(counts).toEqual([0, 1]);
});

test('what a server no longer logs after its crash is no further change', () => {
  const show = ({see, isBuild, server}) => {
    if (server === undefined) return;
    see('response', 'a start of etcd', '', isBuild ? crashResult(CRASH) : 'keeps running');
    if (!isBuild) see('log', 'a start of etcd', 'info: serving', true);
  };
  const start = {site: ONE, actions: [], server: {options: [], channel: 'in a file', release: '3.6.18'}};
  expect(examined(start, show).finder.causes).toMatchObject([{differences: [{source: 'response'}]}]);
});

test('a result that only a member of one build has is a difference', () => {
  const runWith = (results) => {
    const observed = new Map();
    observe(observed, 'response', read.name, '', results);
    return {observed, isWhole: true};
  };
  const [two, three] = [runWith({m1: 1, m2: 2}), runWith({m1: 1, m2: 2, m3: 3})];
  expect(differencesOf(script, two, three)).toMatchObject([{build: undefined, baseline: 3}]);
  expect(differencesOf(script, three, two)).toMatchObject([{build: 3, baseline: undefined}]);
});
