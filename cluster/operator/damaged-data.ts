// cluster/operator/damaged-data.ts: a value in the database of one member changes, as a disk or memory without error correction does it. Pages of bbolt
// have no checksum, so etcd notices it only by the comparison of hashes. Then the operator replaces the member and disarms the alarm.
// Source: https://etcd.io/docs/latest/op-guide/data_corruption/

import type {ByteString} from '../../base/byte-string.ts';
import {fromBytes, fromUtf8Text} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {missingHealth, untilMet} from '../control/members/expectations.ts';
import type {Member} from '../control/members/members.ts';
import type {ClusterPort} from '../port.ts';
import type {WriteOptions} from './operator-writes.ts';
import {putOwnValue} from './operator-writes.ts';

const DATABASE = 'member/snap/db';

/**
 * Writes a value, stops the member, and changes one bit of the value in its database. From now on the member may differ from the others. Returns what
 * went wrong.
 */
export function* damageValue(
  env: Env,
  member: Member,
  {
    port,
    writing,
    stop,
  }: {readonly port: ClusterPort; readonly writing: WriteOptions; readonly stop: () => Fiber<StepFailure | undefined>},
): Fiber<StepFailure | undefined> {
  const {name} = member;
  const value = `written for ${name} at ${port.nowUs()} us`;
  // /health reads with a quorum, so the member has applied the write.
  const failure =
    (yield* putOwnValue(env, value, writing)) ??
    (yield* untilMet(env, () => missingHealth(env, [member]), writing.limitUs));
  if (failure !== undefined) return failure;
  member.isDistrusted = true;
  yield* stop();
  return flipBit(port, name, value);
}

/** Changes one bit of the value in the database of a member that is down. */
export function flipBit(port: ClusterPort, name: string, value: string): StepFailure | undefined {
  const {files} = port;
  const bytes = files.read(name, DATABASE)?.slice() ?? new Uint8Array(0);
  // Pages that are free still have older copies.
  const places = placesOf(fromUtf8Text(value), fromBytes(bytes));
  if (places.length === 0) return {kind: 'value-not-in-database', member: name};
  for (const at of places) bytes[at] = (bytes[at] ?? 0) ^ 1;
  files.write(name, DATABASE, bytes);
  port.excuseData(name);
  return undefined;
}

function placesOf(wanted: ByteString, text: ByteString): number[] {
  const places: number[] = [];
  for (let at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + 1)) places.push(at);
  return places;
}
