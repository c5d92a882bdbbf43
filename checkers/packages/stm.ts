// checkers/packages/stm.ts: what one attempt of STM may read at each level of isolation, and when it may commit.
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Attempt} from '../../history/package-calls.ts';
import type {KvSnapshot} from '../models/range-answer.ts';
import type {ReplayStore} from '../models/replay-store.ts';
import {statesFrom} from './revisions.ts';

type Step = Attempt['steps'][number];
type Read = Extract<Step, {readonly do: 'get' | 'rev'}>;
type Write = Exclude<Step, Read>;

const NO_LEASE = '0'.repeat(16);

/** STM shows an absent key as an empty value with revision 0. */
const shows = (state: KvSnapshot, read: Read): boolean =>
  read.found === (read.do === 'get' ? (state.get(read.key)?.value ?? '') : (state.get(read.key)?.modRevision ?? 0));

function hasWritten(state: KvSnapshot, write: Write): boolean {
  const kv = state.get(write.key);
  if (write.do === 'delete') return kv === undefined;
  return kv?.value === write.value && kv.modRevision === state.revision && (kv.lease ?? NO_LEASE) === write.lease;
}

function wrongRead(
  {isolation}: Attempt,
  reads: readonly Read[],
  store: ReplayStore,
): {key: string; how: string} | undefined {
  const states = statesFrom(store, 0);
  let common = states;
  for (const read of reads) {
    const {key} = read;
    if (!states.some((state) => shows(state, read))) return {key, how: 'returned what the store never had'};
    const isChanged = reads.some((other) => other.key === key && other.do === read.do && other.found !== read.found);
    if (isChanged && isolation !== 'ReadCommitted') return {key, how: 'returned different results'};
    common = common.filter((state) => shows(state, read));
    if (common.length === 0 && isolation.startsWith('Serializable'))
      return {key, how: 'came from another revision than the reads before it'};
  }
  return undefined;
}

/** A key that the attempt has used, and that was changed before the commit, which followed this state. */
function conflictIn(
  {isolation, firstRevision}: Attempt,
  reads: readonly Read[],
  writes: readonly Write[],
  before: KvSnapshot,
): {key: string; use: string} | undefined {
  const stale = isolation === 'ReadCommitted' ? undefined : reads.find((read) => !shows(before, read));
  if (stale !== undefined) return {key: stale.key, use: 'read, and changed'};
  const first = isolation === 'SerializableSnapshot' && firstRevision > 0 ? before.at(firstRevision) : undefined;
  const key = first && writes.find(({key}) => first.get(key)?.modRevision !== before.get(key)?.modRevision)?.key;
  if (key === undefined) return undefined;
  return {key, use: before.get(key) === undefined ? 'written, and deleted' : 'written, and changed'};
}

export function checkAttempt(attempt: Attempt, atUs: number, store: ReplayStore): Finding | undefined {
  const {isolation, steps, committedAt: revision} = attempt;
  const facts = {program: 'clientv3', isolation, atUs};
  const written = new Map<string, Write>();
  const reads: Read[] = [];
  for (const step of steps) {
    const own = written.get(step.key);
    if (step.do === 'put' || step.do === 'delete') written.set(step.key, step);
    else if (own === undefined || step.do === 'rev') reads.push(step);
    else if (step.found !== (own.do === 'put' ? own.value : ''))
      return finding('stm-read-wrong', {...facts, key: step.key, how: 'did not return what the attempt had written'});
  }
  const wrong = wrongRead(attempt, reads, store);
  if (wrong !== undefined) return finding('stm-read-wrong', {...facts, ...wrong});
  const after = revision === undefined ? undefined : store.at(revision);
  if (revision === undefined || after === undefined) return undefined;
  const writes = [...written.values()];
  const missing = writes.find((write) => !hasWritten(after, write));
  if (missing !== undefined) return finding('stm-write-missing', {...facts, key: missing.key, revision});
  // A commit that changes nothing has the revision of the last write before it.
  const previous = store.at(revision - 1);
  const states = [
    ...(previous === undefined ? [] : [previous]),
    ...(writes.some((write) => write.do === 'put') ? [] : [after]),
  ];
  const conflicts = states.map((before) => conflictIn(attempt, reads, writes, before));
  const conflict = conflicts.includes(undefined) ? undefined : conflicts[0];
  return conflict && finding('stm-conflict-missed', {...facts, ...conflict, revision});
}
