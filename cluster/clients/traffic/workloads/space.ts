// cluster/clients/traffic/workloads/space.ts: what an operator does when a database has reached its quota: compact, defragment all members, and
// disarm the alarm. Source: https://etcd.io/docs/latest/op-guide/maintenance/#space-quota
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {
  AlarmMember,
  AlarmRequest,
  AlarmResponse,
} from '../../../../server-core/etcdserverpb/maintenance-messages.ts';
import {alarmRequest, defragmentRequest} from '../../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RangeResponse} from '../../../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {RecordedClient} from '../../../evidence/recorded-client.ts';

/** A defragmentation stops the member for longer than other calls take. */
const DEFRAGMENT_US = 10_000_000;

function* callAlarm(client: RecordedClient, request: Partial<AlarmRequest>): Fiber<readonly AlarmMember[]> {
  const result = yield* client.ask<AlarmResponse>('/etcdserverpb.Maintenance/Alarm', alarmRequest.make(request));
  return result.kind === 'ok' ? result.response.alarms : [];
}

/** The active alarms; none if there is no response. */
export const listAlarms = (client: RecordedClient): Fiber<readonly AlarmMember[]> => callAlarm(client, {action: 'get'});

/** One member after the other. */
export function* defragmentAll(client: RecordedClient): Fiber<void> {
  for (const endpoint of client.endpoints) {
    const options = {endpoint, timeoutUs: DEFRAGMENT_US};
    yield* client.ask('/etcdserverpb.Maintenance/Defragment', defragmentRequest.make(), options);
  }
}

/** Makes room and disarms the alarms, if there are any. What a fault prevents is for the next time. */
export function* recoverSpace(client: RecordedClient): Fiber<void> {
  const raised = yield* listAlarms(client);
  if (raised.length === 0) return;
  const seen = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest('k'));
  if (seen.kind === 'error') return;
  const {revision} = seen.response.header;
  yield* client.call({method: '/etcdserverpb.KV/Compact', request: {revision, physical: true}});
  yield* defragmentAll(client);
  for (const {memberId, alarm} of raised) {
    yield* callAlarm(client, {action: 'deactivate', memberId, alarm});
    yield* listAlarms(client);
  }
}
