// A run of etcd 2 has no operations of the v3 API. Its calls take their place.
import {expect, test} from 'vitest';
import {checkHistory} from '../../checkers/check-history.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import {planOf} from '../run-scenario.ts';
import {runPlan} from './run-plan.ts';

const planFor = (release: string) =>
  planOf('healthy', {seed: 1, overrides: [{path: 'cluster.release', value: release}]});

test('check takes a record that has only calls', () => {
  const {record} = runPlan(planFor('2.3.8'), {seed: 1});
  expect(record.operations).toEqual([]);
  const {verdict, operationCount} = checkHistory(encodeRunRecord(record), {place: 'run.json'});
  expect([verdict, operationCount]).toEqual(['ok', record.statistics.operationCount]);
});
