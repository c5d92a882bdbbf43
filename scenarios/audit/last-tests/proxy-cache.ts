// scenarios/audit/last-tests/proxy-cache.ts: grpc-proxy answers serializable reads from its cache, and an entry has no age. So
// it must drop each entry that a write through it has changed. Source: server/proxy/grpcproxy/kv.go.

import {must} from '../../../base/assert.ts';
import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import type {Random} from '../../../base/random.ts';
import {commandOf} from '../../../cluster/clients/intermediary/command-line.ts';
import {finding} from '../../../history/findings/finding.ts';
import {
  deleteRangeRequest,
  putRequest,
  type RangeRequest,
  type RangeResponse,
} from '../../../server-core/etcdserverpb/types.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';

const HOST = 'caching-proxy';
const PREFIX = 'etcdsim/proxy/';
const [BEFORE, KEY, AFTER] = [`${PREFIX}a`, `${PREFIX}b`, `${PREFIX}c`];
const ROUND_COUNT = 4;

/** Each has the key. */
const RANGES: readonly Pick<RangeRequest, 'key' | 'rangeEnd'>[] = [
  {key: KEY, rangeEnd: ''},
  {key: BEFORE, rangeEnd: AFTER},
  {key: KEY, rangeEnd: '\0'},
  {key: BEFORE, rangeEnd: '\0'},
];

function* startProxy({env, site, cluster, stopped}: AuditorAfterRun): Fiber<void> {
  const {release} = cluster.specOf(stopped);
  const command = {...commandOf({program: 'grpc-proxy'}, [stopped], release), host: HOST, release};
  const {serves} = must(site.port.guests, 'the members are binaries').start({...command, printed: () => undefined});
  yield* select(env, {serves, late: after(env.clock, site.waits.patienceUs)});
  if (!serves.ready()) throw new Untestable('the proxy does not start');
}

export function* readAfterWritesThroughProxy(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  const proxy = {member: HOST};
  // The proxy has one member, which has applied a write when it answers.
  const read = function* (request: object, member: string): Fiber<string> {
    const {kvs} = yield* auditor.ask<RangeResponse>('KV/Range', request, {member});
    return kvs.find(({key}) => key === KEY)?.value ?? 'no key';
  };
  yield* startProxy(auditor);
  for (let round = 1; round <= ROUND_COUNT; round++) {
    // With another limit, each round has its own entry.
    const request = {...random.pick(RANGES), serializable: true, limit: round};
    const put = putRequest(KEY, 'the new value');
    const {key, rangeEnd} = random.pick(RANGES);
    const deletion = deleteRangeRequest(key, {rangeEnd});
    const [rpc, write] = random.pick([
      ['KV/Put', put],
      ['KV/DeleteRange', deletion],
      ['KV/Txn', {success: [{kind: 'put', request: put}]}],
      ['KV/Txn', {success: [{kind: 'delete-range', request: deletion}]}],
    ] as const);
    yield* auditor.ask('KV/Put', {key: KEY, value: 'the old value'}, proxy);
    yield* read(request, HOST);
    yield* auditor.ask(rpc, write, proxy);
    const [got, expected] = [yield* read(request, HOST), yield* read(request, auditor.stopped)];
    const promise = 'grpc-proxy forgets what a write through it has changed';
    if (got !== expected)
      return auditor.report(finding('answers-disagree', {promise, request: JSON.stringify(request), got, expected}));
  }
}
