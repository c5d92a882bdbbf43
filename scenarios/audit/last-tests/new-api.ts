// scenarios/audit/last-tests/new-api.ts: sends the RPCs and fields that only the binary knows. Nobody has told us what they mean, so
// a member only must not crash or hang, and the members must keep equal data.

import {toBytes} from '../../../base/byte-string.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {toId64} from '../../../base/ids.ts';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {WIRE_BYTES, WIRE_VARINT, WireWriter, wireTag} from '../../../base/wire.ts';
import {type Api, type ApiField, apiOf, type NewPart, newPartsOf} from '../../../cluster/engines/binary/api-schema.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {HashKvResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {PutResponse} from '../../../server-core/etcdserverpb/types.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';

const REQUEST_COUNT = 8;
const KEY = 'etcdsim/new';
const DEPTH_MAX = 4;
/** A stream may stay open, like that of a watch. */
const STREAM_US = SECOND_US / 5;

/** In hexadecimal: small ones, the largest of each sign, and -1. */
const NUMBERS = ['1', '2', '3', '7fffffff', '7fffffffffffffff', '8000000000000000', 'ffffffffffffffff'];
const TEXTS = [KEY, KEY, '', '\0', 'x'.repeat(256)];

/** `path`: the fields that lead to the new one, which the message must have. */
function drawMessage(api: Api, type: string, path: readonly ApiField[], random: Random, depth = 0): Uint8Array {
  const writer = new WireWriter();
  const [next, ...rest] = path;
  const fields = depth < DEPTH_MAX ? (api.messages.get(type) ?? []) : [];
  const others = fields.filter((one) => one !== next && (one.name === 'key' || random.below(fields.length + 1) === 0));
  // Of the fields of a oneof, the last one counts.
  for (const field of [...others, ...(next === undefined ? [] : [next])]) {
    const {number, kind, message = ''} = field;
    if (kind === 'other') continue;
    writer.varint(wireTag(number, kind === 'number' ? WIRE_VARINT : WIRE_BYTES));
    if (kind === 'number') {
      writer.varintId(toId64(field === next ? random.pick(NUMBERS) : 1));
      continue;
    }
    const text = field.name === 'key' ? KEY : random.pick(TEXTS);
    const bytes =
      kind === 'text' ? toBytes(text) : drawMessage(api, message, field === next ? rest : [], random, depth + 1);
    writer.varint(bytes.length);
    writer.raw(bytes);
  }
  return writer.finish();
}

function* send(auditor: AuditorAfterRun, api: Api, {name, method, path}: NewPart, random: Random): Fiber<void> {
  const {patienceUs} = auditor.site.waits;
  const message = drawMessage(api, method.input, path, random);
  auditor.begin(`a request with ${name}`);
  const {kind} = yield* auditor.sendBytes(method.path, message, method.isStream ? STREAM_US : patienceUs);
  if (kind !== 'late' || method.isStream) return;
  const facts = {member: auditor.stopped, service: name, rpc: method.rpc, seconds: patienceUs / SECOND_US};
  auditor.report(finding('service-hangs', facts));
}

/** Hashes can be compared only at one revision and after one compaction. */
function* expectEqualMembers(auditor: AuditorAfterRun, {name}: NewPart): Fiber<void> {
  const {header} = yield* auditor.ask<PutResponse>('KV/Put', {key: KEY}, {member: auditor.stopped});
  const answers: HashKvResponse[] = [];
  for (const member of auditor.cluster.running()) {
    yield* auditor.ask('KV/Range', {key: KEY}, {member});
    answers.push(yield* auditor.ask('Maintenance/HashKV', {revision: header?.revision}, {member}));
  }
  const comparable = answers.filter(({compactRevision}) => compactRevision === answers[0]?.compactRevision);
  const hashes = new Set(comparable.map(({hash}) => hash));
  if (hashes.size > 1) auditor.report(finding('members-differ-after-new-request', {part: name}));
}

export function* sendNewApi(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  const {engine} = auditor.site.port;
  const {release} = auditor.cluster.specOf(auditor.stopped);
  const build = engine.program === 'binary' && engine.clock === 'virtual' ? engine.binaries[release] : undefined;
  const api = build && apiOf(build);
  const parts = api === undefined ? [] : newPartsOf(api).filter(({isOfResponse}) => !isOfResponse);
  if (api === undefined || parts.length === 0) throw new Untestable('etcdsim knows the whole API of the binary');
  const part = random.pick(parts);
  // What the run itself has left must not be blamed on the new request.
  yield* expectEqualMembers(auditor, part);
  if (auditor.findings.splice(0).length > 0) throw new Untestable('the hashes differ already');
  for (let count = 0; count < REQUEST_COUNT; count++) yield* send(auditor, api, part, random);
  yield* expectEqualMembers(auditor, part);
}
