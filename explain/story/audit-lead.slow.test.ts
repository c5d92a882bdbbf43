// The entry of a failed audit names the call that has failed, and the audit tries the other header of a token.

import {afterEach, expect, test, vi} from 'vitest';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {severityOf} from '../../history/findings/severity.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {ClientPort} from '../../server-core/api/client-port.ts';
import {transcriptOf} from '../script/transcript-of.ts';
import {leadOf} from './lead.ts';

afterEach(() => vi.restoreAllMocks());

/** The members get HTTP requests without these headers. */
function ignore(...names) {
  const {answerHttp} = ClientPort.prototype;
  vi.spyOn(ClientPort.prototype, 'answerHttp').mockImplementation(function (open, call, connection, payload) {
    const headers = Object.fromEntries(Object.entries(payload.headers ?? {}).filter(([name]) => !names.includes(name)));
    return answerHttp.call(this, open, call, connection, {...payload, headers});
  });
}

function failuresOf(part, release, seeds) {
  const steps = [{kind: 'wait-healthy'}, {kind: 'audit', part, rounds: 2}];
  const cluster = {release, memberCount: 1};
  const plan = parsePlan({planVersion: PLAN_VERSION, cluster, steps, safetyUs: 1_000_000}, 'plan');
  return seeds.flatMap((seed) => {
    const recording = new StepRecording();
    const {record} = runPlan(plan, {seed, steps: recording});
    return record.findings
      .filter(({check}) => check === 'audit')
      .map((finding) => ({finding, ...leadOf({record, steps: recording, finding}, transcriptOf(record))}));
  });
}

test('a refused call over gRPC has the user of its token', () => {
  const [{finding, request}] = failuresOf('users', '3.4.20', [1, 2, 3]);
  expect(request).toMatch(new RegExp(`^${finding.rpc} \\[token: <token \\d+> of "\\w+"\\] {`));
  expect(severityOf(finding)).toBe('availability');
});

test('a gateway that ignores one header is one failure, whichever call shows it', () => {
  ignore('grpc-metadata-token');
  const failures = failuresOf('http', '3.7.5', [1, 2, 3]);
  expect(new Set(failures.map(({finding}) => finding.rpc)).size).toBeGreaterThan(1);
  for (const {finding, request} of failures) {
    expect(guaranteeOf(finding).title).toBe(
      'The JSON gateway ignores the header Grpc-Metadata-Token; Authorization works',
    );
    expect(finding.message).toContain('accepts it in Authorization');
    expect(request).toMatch(/^POST \/v3\S+ \[grpc-metadata-token: <token \d+> of "(guest|root)"\]/);
  }
});

test('no header is blamed if neither works', () => {
  ignore('grpc-metadata-token', 'authorization');
  const [{finding}] = failuresOf('http', '3.7.5', [1]);
  expect(guaranteeOf(finding).title).toBe("The JSON gateway's Put rejected a valid request");
});
