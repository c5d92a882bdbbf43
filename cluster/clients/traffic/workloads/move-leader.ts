// cluster/clients/traffic/workloads/move-leader.ts: transfers the leadership, as operators do before they stop a leader.

import type {Fiber} from '../../../../base/env/fiber.ts';
import type {MemberId} from '../../../../base/ids.ts';
import type {StatusResponse} from '../../../../server-core/etcdserverpb/maintenance-messages.ts';
import {moveLeaderRequest, statusRequest} from '../../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RecordedClient} from '../../../evidence/recorded-client.ts';

/** Where the request goes, and the id of the member that shall lead. */
export interface Transfer {
  readonly endpoint: string;
  readonly targetId: MemberId;
}

/** Transfers the leadership to another member. */
export function* moveLeader(client: RecordedClient): Fiber<void> {
  const transfer = yield* findTransfer(client);
  if (transfer !== undefined) yield* requestTransfer(client, transfer);
}

/** A possible transfer; undefined: there is no leader, or no other member responds. */
export function* findTransfer(client: RecordedClient): Fiber<Transfer | undefined> {
  let leader: string | undefined;
  let other: MemberId | undefined;
  for (const endpoint of client.endpoints) {
    const request = statusRequest.make();
    const status = yield* client.ask<StatusResponse>('/etcdserverpb.Maintenance/Status', request, {endpoint});
    const id = status.kind === 'ok' ? status.response.header?.memberId : undefined;
    if (status.kind === 'error' || id === undefined) continue;
    if (status.response.leader === id) leader = endpoint;
    else other = id;
  }
  return leader === undefined || other === undefined ? undefined : {endpoint: leader, targetId: other};
}

export function* requestTransfer(client: RecordedClient, {endpoint, targetId}: Transfer): Fiber<void> {
  const request = moveLeaderRequest.make({targetId});
  yield* client.call({method: '/etcdserverpb.Maintenance/MoveLeader', request, endpoint});
}
