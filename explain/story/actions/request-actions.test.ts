// The requests with which etcdsim only looks at the cluster are listed if a member has crashed at one.

import {expect, test} from 'vitest';
import {Transcript} from '../../../cluster/control/members/transcript.ts';
import {StepRecording} from '../../../cluster/evidence/step-recording.ts';
import {finding} from '../../../history/findings/finding.ts';
import {statusRequest} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {requestActions} from './request-actions.ts';

function listedFor(handler: string): string[] {
  const transcript = new Transcript();
  for (const member of ['m1', 'm2'])
    transcript
      .tap('status', member, () => 5)
      .sent({kind: 'call', id: 1, method: '/etcdserverpb.Maintenance/Status', request: statusRequest.make()});
  const stack = `go.etcd.io/etcd/api/v3/etcdserverpb.${handler}(0x1)\n\t/rpc.pb.go:1`;
  const exit = finding('member-exited', {member: 'm2', error: 'boom', said: 'boom', atUs: 9, stack});
  const record = {findings: [exit], timeline: [], members: ['m1', 'm2'], plan: {}};
  return requestActions({record, finding: exit, steps: new StepRecording()}, transcript, 9).map(({text}) => text);
}

test('only the request on the stack of the crashed member is listed', () => {
  expect(listedFor('_Maintenance_Status_Handler')).toEqual(['Maintenance/Status {}, to m2, sent by etcdsim itself']);
  expect(listedFor('_KV_Range_Handler')).toEqual([]);
});
