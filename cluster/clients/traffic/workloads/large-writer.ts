// cluster/clients/traffic/workloads/large-writer.ts: a few values of up to the largest request that etcd accepts, and larger ones, which it rejects. They are
// replicated in messages of their own, and fill pages, WAL segments and snapshots. A run has few of them: each byte costs computing time on
// every member.
// Source: https://etcd.io/docs/latest/dev-guide/limit/#request-size-limit
import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {KvRequest} from '../../../../history/operation.ts';
import {callOf} from '../../../evidence/translate.ts';
import type {Workplace} from '../workload.ts';

/** --max-request-bytes, unless a flag changes it. */
const REQUEST_BYTES_MAX = 1.5 * 1024 * 1024;
/** Key and envelope of a request need less than this. */
const ENVELOPE_BYTES = 512;
const FITTING = [10_000, 10_000, 60_000, 60_000, 300_000, REQUEST_BYTES_MAX - ENVELOPE_BYTES];
/** Rejected by the member that gets it, or already by gRPC, whose limit is half a MiB higher. */
const TOO_LARGE = [REQUEST_BYTES_MAX + 1, REQUEST_BYTES_MAX + 600_000];
const TOO_LARGE_ONE_IN = 4;

/** What all clients of this kind write in a run, together. */
const WRITTEN_BYTES_MAX = 2_500_000;
const PAUSE_US_MIN = 500_000;
const PAUSE_US_MAX = 4_000_000;
const WATCH_US = 5_000_000;

export function* largeWriter(_env: Env, {client, count, index, pause, random, watch}: Workplace): Fiber<void> {
  // Below the keys of other clients, which read and watch everything from their first key on.
  const key = `heavy${index}`;
  let leftBytes = Math.floor(WRITTEN_BYTES_MAX / count);
  // The history keeps what is rejected, too: one client sends each of these once.
  const tooLarge = index === 0 ? random.shuffle([...TOO_LARGE]) : [];
  for (let number = 0; yield* pause(random.between(PAUSE_US_MIN, PAUSE_US_MAX)); number++) {
    const rejected = random.below(TOO_LARGE_ONE_IN) === 0 ? tooLarge.pop() : undefined;
    const fitting = FITTING.filter((size) => size <= leftBytes);
    if (rejected === undefined && fitting.length === 0) continue;
    const size = rejected ?? random.pick(fitting);
    if (rejected === undefined) leftBytes -= size;
    // One watch is enough: it receives a copy of each value.
    if (number === 0) watch({key, startRevision: 0, prevKv: false, progressNotify: false, filters: []}, WATCH_US, {});
    const value = `${index}.${number}`.padEnd(size, '.');
    const requests: readonly KvRequest[] = [
      {kind: 'put', key, value},
      {kind: 'range', key},
      // The next value needs no room next to this one.
      {kind: 'delete-range', key},
    ];
    for (const request of requests) yield* client.call(callOf(request));
  }
}
