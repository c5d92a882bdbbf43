// cluster/operator/read-history.ts: the operator reads the past of all clients' keys from one member, by reads and by a watch. The answers are part of the
// history, like those of clients. Clients choose members and revisions at random, so they rarely call a member that has just rebuilt its index.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {knownFieldsOf} from '../../server-core/mvcc/known-fields.ts';
import {maySend} from '../clients/traffic/workloads/known-defects.ts';
import {untilMet} from '../control/members/expectations.ts';
import {startRecording} from '../evidence/record-watch.ts';
import {RecordedClient} from '../evidence/recorded-client.ts';
import {recordWatch} from '../evidence/recorded-watcher.ts';
import type {ClusterPort} from '../port.ts';
import {COMMAND_TIMEOUT_US, clientAddress, rejection} from '../protocol/etcdctl/commands.ts';
import {nextClientNumber} from './operator-writes.ts';

/** Keys of readers and writers, and those with leases. */
export const KEYS = {key: 'k', rangeEnd: 'n'};
/** A member serves watches from past revisions every 100 ms. */
const WATCH_US = 250_000;
/** Reads between the oldest revision and the newest one. */
const READ_COUNT = 4;

export interface ReadOptions {
  readonly port: Pick<ClusterPort, 'recorder' | 'watches' | 'nowUs'>;
  /** Of all members. */
  readonly releases: readonly string[];
  /** Time limit for the first read, which waits until the member has caught up. */
  readonly limitUs: number;
}

/** Only a member that serves no linearizable read is a failure of the step. The checks judge its answers. */
export const readHistory = (env: Env, member: string, options: ReadOptions): Fiber<StepFailure | undefined> =>
  untilMet(env, () => tryToRead(env, member, options), options.limitUs);

function* tryToRead(env: Env, member: string, {port, releases}: ReadOptions): Fiber<StepFailure | undefined> {
  const {recorder} = port;
  const {root} = recorder;
  const number = nextClientNumber(recorder);
  const settings = {endpoints: [clientAddress(member)], requestTimeoutUs: COMMAND_TIMEOUT_US};
  const client = new RecordedClient(env, root === undefined ? settings : {...settings, user: root}, recorder, number);
  client.start();
  const read = (revision: number) =>
    client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest(KEYS.key, {rangeEnd: KEYS.rangeEnd, revision}));
  const prevKv = releases.every((release) => knownFieldsOf(release)?.sendsPrevKv !== false);
  const watch = function* (startRevision: number): Fiber<WatchLog> {
    const recording = startRecording(port, number, root?.name, {...KEYS, startRevision, prevKv});
    yield* recordWatch(client.newWatcher(), recording, port.nowUs, after(env.clock, WATCH_US));
    return recording;
  };
  const newest = yield* read(0);
  if (newest.kind === 'ok') {
    const end = (yield* watch(1)).entries.at(-1);
    const oldest = end?.kind === 'compacted' ? end.compactRevision : 1;
    const span = Math.max(0, newest.response.header.revision - oldest);
    if (oldest > 1) yield* read(oldest - 1);
    for (let at = 0; at < READ_COUNT; at++) yield* read(oldest + Math.floor((span * at) / READ_COUNT));
    if (oldest > 1) yield* watch(maySend('compacted-deletions', releases, recorder) ? oldest : oldest + 1);
  }
  client.close();
  return newest.kind === 'ok' ? undefined : rejection(newest);
}
