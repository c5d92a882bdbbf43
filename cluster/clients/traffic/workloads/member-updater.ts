// cluster/clients/traffic/workloads/member-updater.ts: tools of an operator that make sure that members have the right peer URLs, as init scripts do at each start.
// The members do not change by it, but each update is a membership change in the log, and several clients request one at the same time. Now and then one
// of them moves the leadership in the meantime, as before a restart.
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {sleepUs} from '../../../../base/env/fiber.ts';
import type {MembersResponse} from '../../../../server-core/etcdserverpb/cluster-messages.ts';
import {memberListRequest, memberUpdateRequest} from '../../../../server-core/etcdserverpb/cluster-messages.ts';
import type {Workplace} from '../workload.ts';
import {findTransfer, requestTransfer} from './move-leader.ts';

const PAUSE_US_MIN = 50_000;
const PAUSE_US_MAX = 400_000;
const MOVES_ONE_IN = 4;
/** A change takes a few round trips and fsyncs. */
const CHANGE_US_MAX = 20_000;

export function* memberUpdater(env: Env, {client, connect, pause, beside, random}: Workplace): Fiber<void> {
  const mover = connect({});
  let members: MembersResponse['members'] = [];
  while (yield* pause(random.between(PAUSE_US_MIN, PAUSE_US_MAX))) {
    if (members.length === 0) {
      const request = memberListRequest.make({linearizable: true});
      const listed = yield* client.ask<MembersResponse>('/etcdserverpb.Cluster/MemberList', request);
      if (listed.kind === 'ok') members = listed.response.members;
      continue;
    }
    // Without a leader, the request waits for the next one, which then has it before it has committed anything.
    const {id, peerUrls} = random.pick(members);
    const transfer = random.below(MOVES_ONE_IN) === 0 ? yield* findTransfer(mover) : undefined;
    if (transfer !== undefined) {
      const afterUs = random.below(CHANGE_US_MAX);
      const move = function* (): Fiber<void> {
        yield* sleepUs(env.clock, afterUs);
        yield* requestTransfer(mover, transfer);
      };
      beside('move', move());
    }
    const request = memberUpdateRequest.make({id, peerUrls});
    yield* client.call({method: '/etcdserverpb.Cluster/MemberUpdate', request});
  }
}
