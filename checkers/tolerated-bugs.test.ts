// A rejection for want of space needs a put. That rule also shows how a known bug is tolerated.

import {expect, test} from 'vitest';
import {switchedOff} from '../history/exemptions.ts';
import type {ExemptionName, LeftOutName} from '../history/left-out.ts';
import type {KvStep} from '../history/operation.ts';
import {checkRunWithGaps} from './check-run.ts';
import {splitByGeneration} from './generations.ts';

const DELETE: KvStep = {kind: 'delete-range', key: 'a'};

function judge(release: string, step: KvStep, withoutExcuses?: readonly ExemptionName[]): string[] {
  const request: KvStep = {kind: 'txn', compare: [], success: [DELETE], failure: [step]};
  const outcome = {kind: 'error', error: 'etcdserver: mvcc: database space exceeded', effect: 'unknown'} as const;
  const operations = [{id: 0, client: 0, request, callUs: 1, returnUs: 2, outcome}];
  const timeline = [{kind: 'start', atUs: 0, member: 'm1', release} as const];
  const leftOut = new Set<LeftOutName>();
  const rules = checkRunWithGaps({operations, timeline, withoutExcuses}, leftOut).map(({rule}) => rule);
  return leftOut.has('full-database') ? [...rules, 'tolerated'] : rules;
}

test('a transaction needs space only if one of its branches has a put', () => {
  expect(judge('3.5.7', DELETE)).toEqual(['no-space-without-put']);
  expect(judge('3.5.7', {kind: 'put', key: 'b', value: ''})).toEqual([]);
});

test('a release with the bug fails only without exemptions', () => {
  expect(judge('3.5.6', DELETE)).toEqual(['tolerated']);
  expect(judge('3.5.6', DELETE, switchedOff(false))).toEqual(['no-space-without-put']);
});

test('a run without exemptions has none before or after a restore', () => {
  const generations = splitByGeneration({operations: [], earlier: [{untilUs: 5}], withoutExcuses: ['lost-token']});
  expect(generations.map(({withoutExcuses}) => withoutExcuses)).toEqual([['lost-token'], ['lost-token']]);
});
