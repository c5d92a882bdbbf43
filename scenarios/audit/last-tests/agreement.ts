// scenarios/audit/last-tests/agreement.ts: requests that mean the same get the same answer. No model is needed for that, so a
// mistake that the model shares with etcd cannot hide here.

import {toBytes} from '../../../base/byte-string.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {Random} from '../../../base/random.ts';
import {WIRE_BYTES, WIRE_VARINT, WireWriter, wireTag} from '../../../base/wire.ts';
import {PREFIX_SIZE} from '../../../cluster/protocol/wire/grpc-call.ts';
import {finding} from '../../../history/findings/finding.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {RangeRequest, RangeResponse} from '../../../server-core/etcdserverpb/types.ts';
import {ENDED} from '../auditor.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';
import {METHODS} from '../calls.ts';

const PREFIX = 'etcdsim/agreement/';
const ALL = {key: PREFIX, rangeEnd: 'etcdsim/agreement0'};
const KEY_COUNT = 6;
/** The first chunk of a stream has ten. */
const CHUNKED_KEY_COUNT = 14;
const REQUEST_COUNT = 4;

/** No two have the same value or revision, and each sort target gives another order. */
function* writeKeys(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  const numbers = Array.from({length: KEY_COUNT}, (_, at) => at);
  const values = random.shuffle(numbers);
  for (const at of [...random.shuffle(numbers), ...random.shuffle(numbers)])
    yield* auditor.ask('KV/Put', {key: `${PREFIX}${at}`, value: `${values[at]}`});
}

const pairsOf = (kvs: RangeResponse['kvs']): string =>
  kvs.map(({key, value}) => `${key.replace(PREFIX, '')}=${value.slice(0, 8)}`).join(' ');

const textOf = ({kvs, count, more}: Omit<RangeResponse, 'header'>): string =>
  `[${pairsOf(kvs)}], count ${count}${more ? ', more' : ''}`;

function expectSame(auditor: AuditorAfterRun, promise: string, request: object, got: string, expected: string): void {
  if (got !== expected)
    auditor.report(finding('answers-disagree', {promise, request: JSON.stringify(request), got, expected}));
}

/** Undefined: the member has no RangeStream, or rejects the request, as it does with most sort orders. */
function* streamed(auditor: AuditorAfterRun, request: Partial<RangeRequest>): Fiber<RangeResponse[] | undefined> {
  if (!auditor.serves('KV/RangeStream')) return undefined;
  const stream = yield* auditor.subscribe('KV/RangeStream', request);
  const parts: RangeResponse[] = [];
  for (;;) {
    const part = yield* auditor.receive<{rangeResponse?: RangeResponse}>(stream, 'range-stream', 'a part of a range');
    if (typeof part === 'string') return part === ENDED ? parts : undefined;
    if (part.rangeResponse !== undefined) parts.push(part.rangeResponse);
  }
}

const merged = (parts: readonly RangeResponse[]): Omit<RangeResponse, 'header'> => ({
  kvs: parts.flatMap(({kvs}) => kvs),
  count: parts.findLast(({count}) => count > 0)?.count ?? 0,
  more: parts.some(({more}) => more),
});

/** Range takes a negative limit for none. A stream that does not is one message, however large the range is. */
function* compareChunks(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  for (let at = KEY_COUNT; at < CHUNKED_KEY_COUNT; at++) yield* auditor.ask('KV/Put', {key: `${PREFIX}${at}`});
  const request = {...ALL, limit: random.pick([-1, 0, CHUNKED_KEY_COUNT, 2 ** 31])};
  const [parts, usual] = [yield* streamed(auditor, request), yield* streamed(auditor, ALL)];
  if (parts === undefined || usual === undefined) return;
  const sizesOf = (some: readonly RangeResponse[]): string =>
    `chunks of ${some.map(({kvs}) => kvs.length).join(', ')} keys`;
  expectSame(auditor, 'a limit that cuts nothing is like none', request, sizesOf(parts), sizesOf(usual));
}

export function* compareRanges(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  yield* writeKeys(auditor, random);
  for (let count = 0; count < REQUEST_COUNT; count++) {
    const limit = random.between(1, KEY_COUNT - 2);
    const unlimited = {
      ...ALL,
      sortTarget: random.pick(['key', 'key', 'create', 'mod', 'value'] as const),
      sortOrder: random.pick(['none', 'none', 'ascend', 'descend'] as const),
    };
    const request = {...unlimited, limit};
    const all = yield* auditor.ask<RangeResponse>('KV/Range', unlimited);
    const some = yield* auditor.ask<RangeResponse>('KV/Range', request);
    expectSame(auditor, 'a sort comes before a limit', request, pairsOf(some.kvs), pairsOf(all.kvs.slice(0, limit)));
    const parts = yield* streamed(auditor, request);
    if (parts !== undefined)
      expectSame(auditor, 'RangeStream gives what Range gives', request, textOf(merged(parts)), textOf(some));
  }
  yield* compareChunks(auditor, random);
}

/** Of RangeRequest: the key, the end of the range, and the last of its numbers. */
const FIELD = {key: 1, rangeEnd: 2, last: 13, unknown: 1_000} as const;

/** What a message may have beside its key, without another meaning. Protocol Buffers, "Encoding" and "Field Presence". */
const ADDITIONS: Readonly<Record<string, (writer: WireWriter) => void>> = {
  'a field with its default value is like an absent one': (writer) => {
    for (let field: number = FIELD.rangeEnd; field <= FIELD.last; field++) {
      writer.varint(wireTag(field, field === FIELD.rangeEnd ? WIRE_BYTES : WIRE_VARINT));
      writer.varint(0);
    }
  },
  'an unknown field is ignored': (writer) => writer.text(FIELD.unknown, 'later'),
  'the last value of a field counts': (writer) => writer.text(FIELD.key, `${PREFIX}0`),
};

export function* compareEncodings(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  yield* writeKeys(auditor, random);
  const request = {key: `${PREFIX}1`};
  const path = METHODS['KV/Range'];
  const expected = textOf(yield* auditor.ask<RangeResponse>('KV/Range', request));
  for (const [promise, add] of Object.entries(ADDITIONS)) {
    const writer = new WireWriter();
    add(writer);
    writer.bytes(FIELD.key, toBytes(request.key));
    const result = yield* auditor.sendBytes(path, writer.finish());
    if (result.kind !== 'ok') throw new Untestable('the read has failed');
    const response = RPCS[path].response.decode(result.body.subarray(PREFIX_SIZE)) as RangeResponse;
    expectSame(auditor, promise, request, textOf(response), expected);
  }
}
