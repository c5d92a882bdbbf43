// Which calls are operations of a run.
import {expect, test} from 'vitest';
import {type LoggedCall, operationCounts} from './call-log.ts';

const answered = (method: string, status: number, request = {}): LoggedCall => ({
  client: 0,
  method,
  request,
  callUs: 0,
  outcome: {kind: 'ok', response: {status}},
});

test('requests for keys of the v2 API count, long polls and other calls do not', () => {
  const calls = [
    ...[201, 412, 403, 500].map((status) => answered('V2/PUT', status)),
    answered('V2/GET', 200, {wait: 'true'}),
    answered('Auth/RoleAdd', 200),
  ];
  expect(operationCounts([], calls)).toEqual({operationCount: 4, operationOkCount: 2, operationUnknownCount: 1});
});
