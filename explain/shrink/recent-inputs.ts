// explain/shrink/recent-inputs.ts: the inputs of a long served run with which experiments begin. An experiment holds its
// whole history in memory, so it gets all steps, faults and connections, but only the last requests before the failure.
import type {RunRecord} from '../../history/run-record.ts';
import type {JournalEntry} from '../../library/journal/inputs.ts';
import {ANY_EVENT} from '../../library/journal/judge-journal.ts';
import {inputsOf} from '../../library/journal/recorded-inputs.ts';

const COUNT_MAX = 20_000;
const BYTES_MAX = 32 * 2 ** 20;
/** Small requests can have large responses. The number of parts in which the run was judged shows how large. */
const PART_COUNT_MAX = 10;

/** Throws InputError. */
export function recentInputs(record: RunRecord, place: string, untilUs: number): JournalEntry[] {
  const always: [number, JournalEntry][] = [];
  const requests = new Map<number, JournalEntry>();
  const sizeOf = ({input}: JournalEntry): number =>
    input.do === 'outside' && 'data' in input.input ? input.input.data.length : 0;
  const {inputCount = 0, partCount = 1} = record.excerpt ?? {};
  const countMax = Math.min(COUNT_MAX, Math.ceil((inputCount / partCount) * PART_COUNT_MAX));
  let [count, sizeBytes] = [0, 0];
  const oldest = requests.entries();
  for (const entry of inputsOf(record, place)) {
    const {input, atUs} = entry;
    if (atUs > untilUs) break;
    if (input.do !== 'outside' || ['connect', 'close'].includes(input.input.t)) always.push([count++, entry]);
    else {
      requests.set(count++, entry);
      sizeBytes += sizeOf(entry);
    }
    while (requests.size > countMax || (sizeBytes > BYTES_MAX && requests.size > 1)) {
      const [at, dropped] = oldest.next().value as [number, JournalEntry];
      requests.delete(at);
      sizeBytes -= sizeOf(dropped);
    }
  }
  const entries = [...always, ...requests].sort(([a], [b]) => a - b).map(([, entry]) => entry);
  return entries.length === count ? entries : entries.map((entry) => ({...entry, event: ANY_EVENT}));
}
