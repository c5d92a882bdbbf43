// checkers/models/partition-by-key.ts: splits a history of independent keys.
import type {Call, Partition} from '../porcupine/model.ts';

/** The calls of each key, in order of the keys. Calls without a key are one part. */
export function partitionByKey<Input extends {readonly key?: string}, Output>(
  calls: readonly Call<Input, Output>[],
): Partition<Input, Output>[] {
  const byKey = new Map<string, Call<Input, Output>[]>();
  for (const call of calls) {
    const {key = ''} = call.input;
    const list = byKey.get(key);
    if (list === undefined) byKey.set(key, [call]);
    else list.push(call);
  }
  return [...byKey].map(([key, part]) => ({key, calls: part})).sort((a, b) => (a.key < b.key ? -1 : 1));
}
