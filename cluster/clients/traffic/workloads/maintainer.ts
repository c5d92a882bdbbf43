// cluster/clients/traffic/workloads/maintainer.ts: routine maintenance: status and hashes of all members, defragmentation of one after the other,
// snapshots for backups, alarms, and another leader.
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {hashKvRequest, hashRequest} from '../../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RangeResponse} from '../../../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {RecordedClient} from '../../../evidence/recorded-client.ts';
import type {Workplace} from '../workload.ts';
import {moveLeader} from './move-leader.ts';
import {defragmentAll, recoverSpace} from './space.ts';

const PAUSE_US_MIN = 300_000;
const PAUSE_US_MAX = 2_000_000;

export function* maintainer(_env: Env, {client, pause, random}: Workplace): Fiber<void> {
  const jobs = [defragmentAll, compareHashes, hashDatabases, moveLeader, saveSnapshot, recoverSpace];
  while (yield* pause(random.between(PAUSE_US_MIN, PAUSE_US_MAX))) yield* random.pick(jobs)(client);
}

/** As `etcdctl endpoint hashkv --cluster --rev`. */
function* compareHashes(client: RecordedClient): Fiber<void> {
  const seen = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest('k'));
  if (seen.kind === 'error') return;
  const request = hashKvRequest.make({revision: seen.response.header.revision});
  for (const endpoint of client.endpoints)
    yield* client.call({method: '/etcdserverpb.Maintenance/HashKV', request, endpoint});
}

function* hashDatabases(client: RecordedClient): Fiber<void> {
  const request = hashRequest.make();
  for (const endpoint of client.endpoints)
    yield* client.call({method: '/etcdserverpb.Maintenance/Hash', request, endpoint});
}

const saveSnapshot = (client: RecordedClient): Fiber<void> => client.saveSnapshot();
