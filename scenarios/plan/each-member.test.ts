// `wait-healthy` with `each`: one member that answers wrongly fails the step, although the cluster is healthy.
import {afterEach, expect, test, vi} from 'vitest';
import {MaintenanceApi} from '../../server-core/server/maintenance-api.ts';
import {EtcdServer} from '../../server-core/server/server.ts';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

afterEach(() => vi.restoreAllMocks());

function messages(each: boolean): string {
  const steps = [
    {kind: 'add', member: 'm2', release: '3.6.14', learner: true},
    {kind: 'start', member: 'm2'},
    {kind: 'wait-healthy', ...(each ? {each} : {})},
  ];
  const cluster = {release: '3.6.14', memberCount: 1};
  const traffic = {clientCount: 1, operationsPerSecond: 1};
  const plan = parsePlan({planVersion: 1, cluster, traffic, steps, safetyUs: 1}, 'plan');
  const {findings} = runPlan(plan, {seed: 1}).record;
  return findings.map(({message}) => message).join('\n');
}

/** Changes the status of the learner. */
function statusWith(change: (answer) => object): void {
  const {status} = MaintenanceApi.prototype;
  vi.spyOn(MaintenanceApi.prototype, 'status').mockImplementation(function* (token) {
    const answer = yield* status.call(this, token);
    return answer.response?.isLearner ? change(answer) : answer;
  });
}

test('a voter and a learner pass', () => expect(messages(true)).toBe(''));

test('a learner that takes a proposal', () => {
  vi.spyOn(EtcdServer.prototype, 'isLearner', 'get').mockReturnValue(false);
  expect(messages(false)).toBe('');
  expect(messages(true)).toContain('m2 is a learner, but takes a request');
});

test.each([
  [{isLearner: false}, 'm2 reports the role voter, expected learner'],
  [{raftAppliedIndex: 1}, 'm2 reports the applied index 1, expected at least'],
])('a learner whose status has %j', (wrong, message) => {
  statusWith((answer) => ({...answer, response: {...answer.response, ...wrong}}));
  expect(messages(true)).toContain(message);
});

test('a learner that rejects a request for its status', () => {
  statusWith(() => ({kind: 'error', code: 14, message: 'broken'}));
  expect(messages(true)).toContain('m2 answers the request for its status with');
});
