// tools/exchange/drive.ts: runs a sequence on one cluster, real or simulated, and leaves calls in progress for the
// crash. Responses are not checked here (`etcdsim compare` does that). They only provide values for later calls, and
// the newest acknowledged revision, which must survive every crash.
import {InputError} from '../../base/input-error.ts';
import {fixedCall} from '../../cluster/protocol/generator/arbitraries.ts';
import type {Shared} from '../../cluster/protocol/generator/bindings.ts';
import {
  type Bindings,
  bindAnswer,
  emptyBindings,
  fieldsOf,
  metadataOf,
  nameAdded,
  noteHeader,
  resolve,
} from '../../cluster/protocol/generator/bindings.ts';
import type {CallOp} from '../../cluster/protocol/generator/call-sequence.ts';
import type {Codec, Plain} from '../../cluster/protocol/generator/codec.ts';
import type {ComparedCluster, Reply} from '../../commands/fidelity/wire/compared-cluster.ts';
import type {PendingCall} from '../../commands/fidelity/wire/wire-calls.ts';
import {type InFlightRound, ROOT_PASSWORD} from './sequence.ts';

/** Each costs ten seconds; a cluster that no longer responds is useless here. */
const SILENCES_MAX = 2;

/** The state of a cluster while a sequence runs. */
export interface Driven {
  readonly world: ComparedCluster;
  readonly codec: Codec;
  readonly bindings: Bindings;
  readonly shared: Shared;
  okCount: number;
  refusedCount: number;
  silenceCount: number;
}

export function startDriving(world: ComparedCluster, codec: Codec): Driven {
  return {
    world,
    codec,
    bindings: emptyBindings(),
    shared: {headRevision: 1, compactedRevision: 0, authEnabled: false, v2Index: 0},
    okCount: 0,
    refusedCount: 0,
    silenceCount: 0,
  };
}

/** The ids of the members, which calls refer to by position. */
export async function learnMembers(driven: Driven): Promise<void> {
  const {world, codec, bindings} = driven;
  const rpc = codec.rpc('Cluster/MemberList');
  const reply = await world.call(0, rpc.path, codec.encode(rpc, {}), {});
  const answer = reply.kind === 'ok' ? fieldsOf(codec.decode(rpc, reply.response)) : undefined;
  const listed = Array.isArray(answer?.['members']) ? (answer['members'] as readonly Plain[]) : [];
  for (const [index, {peerUrl}] of world.members.entries()) {
    const found = listed.map(fieldsOf).find((fields) => JSON.stringify(fields?.['peerURLs']) === `["${peerUrl}"]`);
    bindings.memberIds[index] = String(found?.['ID'] ?? '');
  }
}

/** Makes the calls, each after the response to the previous one. */
export async function drive(driven: Driven, calls: readonly CallOp[]): Promise<void> {
  for (const call of calls) {
    await driveOne(driven, call);
    if (call.rpc === 'Auth/AuthEnable' && driven.shared.authEnabled) await driveOne(driven, rootLogin);
  }
}

const rootLogin = fixedCall(
  'Auth/Authenticate',
  {name: 'root', password: ROOT_PASSWORD},
  {as: 'nobody', bind: {kind: 'token', slot: 'root'}},
);

async function driveOne(driven: Driven, call: CallOp): Promise<void> {
  const {world} = driven;
  note(driven, call, await world.call(call.member, ...encoded(driven, call)));
  if (driven.silenceCount > SILENCES_MAX) throw new InputError(`the ${world.name} cluster stopped responding`);
}

function encoded({world, codec, bindings, shared}: Driven, call: CallOp): [string, Uint8Array, Record<string, string>] {
  const rpc = codec.rpc(call.rpc);
  return [
    rpc.path,
    codec.encode(rpc, resolve(call.request, bindings, shared, world)),
    metadataOf(call.as, bindings, shared),
  ];
}

function note(driven: Driven, call: CallOp, reply: Reply): void {
  const {codec, bindings, shared, world} = driven;
  if (reply.kind === 'silence') driven.silenceCount++;
  if (reply.kind === 'error') driven.refusedCount++;
  if (reply.kind !== 'ok') return;
  driven.okCount++;
  const answer = fieldsOf(codec.decode(codec.rpc(call.rpc), reply.response)) ?? {};
  noteHeader(answer, shared);
  if (call.bind !== undefined) bindAnswer(call.bind, answer, bindings);
  if (call.rpc === 'Cluster/MemberAdd') nameAdded(answer, bindings);
  if (call.rpc === 'Auth/AuthEnable') shared.authEnabled = true;
  if (call.rpc === 'Auth/AuthDisable') shared.authEnabled = false;
  if (call.rpc === 'KV/Compact') {
    const revision = Number(fieldsOf(resolve(call.request, bindings, shared, world))?.['revision'] ?? 0);
    shared.compactedRevision = Math.max(shared.compactedRevision, revision);
  }
}

/** Calls whose response was not awaited. */
export interface InFlight {
  readonly count: number;
  /** Records which of them had a response before the crash; returns how many. Call it after the crash. */
  settle(): number;
}

/** Starts the rounds. The last calls are in progress when this returns, so that the caller can crash the members. */
export async function beginRounds(driven: Driven, rounds: readonly InFlightRound[]): Promise<InFlight> {
  const {world} = driven;
  const begun: {readonly call: CallOp; readonly pending: PendingCall}[] = [];
  for (const {calls, gapMs} of rounds) {
    for (const call of calls) begun.push({call, pending: world.begin(call.member, ...encoded(driven, call))});
    await world.sleep(gapMs);
  }
  return {
    count: begun.length,
    settle() {
      let answered = 0;
      for (const {call, pending} of begun) {
        if (pending.outcome?.kind !== 'ok') continue;
        note(driven, call, pending.outcome);
        answered++;
      }
      return answered;
    },
  };
}
