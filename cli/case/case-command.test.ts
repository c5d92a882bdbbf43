// What `bisect` and `run` say about a case that fails in another way than it announces.
import {stripVTControlCharacters} from 'node:util';
import {expect, test} from 'vitest';
import {bisect} from '../../library/file/bisect.ts';
import {play} from '../../library/file/play.ts';
import {recordOf} from '../../library/journal/record.ts';
import {defineCase} from '../../library/run/define-case.ts';
import {runCase} from '../../library/run/simulate.ts';
import {bisectLines} from './case-command.ts';

const failing = (options) =>
  defineCase('t', {members: 1, ...options}, () => Promise.reject(new Error('the key is lost')));
const rowOf = async (one, releases) => stripVTControlCharacters(bisectLines(one, await bisect(one, releases))[1]);

test.each([
  [{brokenIn: '3.6', brokenAs: 'is lost'}, ''],
  [{brokenIn: '3.6', brokenAs: 'denied'}, '   <- another failure than brokenAs: denied'],
  [{brokenIn: '3.5', brokenAs: 'denied'}, '   <- brokenIn says 3.5'],
  [{brokenIn: '3.6.0', brokenAs: /denied/}, '   <- brokenIn says 3.6.0; another failure than brokenAs: /denied/'],
])('bisect names what differs from %j', async (options, note) => {
  expect(await rowOf(failing(options), '3.6.0-3.6.1')).toBe(`  fails   3.6.0-3.6.1: the key is lost${note}`);
});

test.each([
  ['is lost', 'the case expects this failure in this release (brokenIn)'],
  ['denied', 'the case expects another failure in this release (brokenAs: denied)'],
])('the record of a case with brokenAs %s says: %s', async (brokenAs, note) => {
  const {options, run} = failing({brokenAs});
  const record = recordOf(await runCase(options, run), {title: 't', name: 't', options, seed: 1, isBroken: true});
  expect(record.plan.notes).toEqual([note]);
});

test.each([
  ['healthy()', ({cluster}) => cluster.healthy({within: '3s'})],
  ['eventually()', ({cluster}) => cluster.eventually(() => false, {within: '3s'})],
  ['a step of a file', (context) => play(context, [{get: {key: 'a'}, timeout: '3s'}])],
])('bisect shows the exit of a member, after which %s had no result', async (_, wait) => {
  const one = defineCase('t', {members: 1}, async (context) => {
    await context.cluster.members[0].restart({release: '3.3.25', wait: false});
    await wait(context);
  });
  expect(await rowOf(one, '3.5.33')).toMatch(/^ {2}fails {3}3\.5\.33: panic: m1 .*exited/);
});
