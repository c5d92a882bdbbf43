// scenarios/audit/last-tests/compacted-watch.ts: a watch that the server has ended no longer affects its stream. Source: rpc.proto,
// WatchProgressRequest, which is answered "as soon as possible".

import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {PutResponse} from '../../../server-core/etcdserverpb/types.ts';
import {
  type WatchResponse,
  watchCreateRequest,
  watchRequest,
} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';
import type {Opened} from '../streamed-call.ts';

const KEY = 'etcdsim/compacted-watch';
/** Ten periods of the loop that syncs watches. */
const ANSWER_US = SECOND_US;

export function* requestProgressAfterCompaction(auditor: AuditorAfterRun): Fiber<void> {
  const {env, stopped: member} = auditor;
  yield* auditor.ask('KV/Put', {key: KEY}, {member});
  const {revision} = (yield* auditor.ask<PutResponse>('KV/Put', {key: KEY}, {member})).header;
  yield* auditor.ask('KV/Compact', {revision}, {member});
  const watchFrom = (startRevision: number): object => ({create: watchCreateRequest.make({key: KEY, startRevision})});
  const {stream} = yield* auditor.ask<Opened<WatchResponse>>('Watch/Watch', watchFrom(revision), {member});
  const hears = function* (fits: (response: WatchResponse) => boolean): Fiber<boolean> {
    for (;;) {
      const next = yield* select(env, {event: stream.receive, late: after(env.clock, ANSWER_US)});
      if (next.kind === 'late') return false;
      if (next.value.kind !== 'message') throw new Untestable('the stream has ended');
      if (fits(next.value.message as WatchResponse)) return true;
    }
  };
  const getsProgress = (): Fiber<boolean> => {
    stream.send(watchRequest.make({progress: {}}));
    return hears(({watchId}) => watchId < 0);
  };
  if (!(yield* hears(({events}) => events.length > 0)) || !(yield* getsProgress()))
    throw new Untestable('the stream answers no progress request');
  stream.send(watchRequest.make(watchFrom(revision - 1)));
  if (!(yield* hears(({compactRevision}) => compactRevision > 0))) throw new Untestable('the watch has not ended');
  if (!(yield* getsProgress())) auditor.report(finding('compacted-watch-remains', {member}));
}
