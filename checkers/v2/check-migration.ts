// checkers/v2/check-migration.ts: what `etcdctl migrate` promises: the v3 store has every key of the v2 API with its last value.
// Source: https://github.com/etcd-io/etcd/blob/v3.4.45/Documentation/op-guide/v2-migration.md ("Offline migration").

import {type Finding, finding} from '../../history/findings/finding.ts';
import {notesAbout} from '../../history/notes.ts';
import type {StoreState} from '../../history/run-record.ts';
import type {RunEvidence} from '../run-evidence.ts';
import {keysLeftBy} from './case-writes.ts';
import type {V2Change} from './v2-history.ts';
import {answeredCalls, changedOtherwise, changesIn, unresolvedCalls} from './v2-history.ts';

/** `generations`: the evidence of each, in order; a migration is between two of them. At most one finding for each migration. */
export function checkMigrations(
  generations: readonly RunEvidence[],
  {earlier = [], timeline = []}: Pick<RunEvidence, 'earlier' | 'timeline'>,
): Finding[] {
  return earlier.flatMap(({untilUs}, i) => {
    const fromUs = earlier[i - 1]?.untilUs ?? 0;
    const isMigrated = notesAbout(timeline, 'step').some(
      ({about, atUs}) => about.step.kind === 'migrate' && atUs >= fromUs && atUs <= untilUs,
    );
    const [before, after] = [generations[i], generations[i + 1]?.initial];
    if (!isMigrated || before === undefined || after === undefined) return [];
    // A record does not tell a new store from one that was not seen.
    if (after.revision <= 1 && after.kvs.length === 0) return [];
    return missingIn(after, before, untilUs) ?? [];
  });
}

/** The tool lists the keys, and no list has a name that begins with `_`. etcd: readKeys in migrate_command.go. */
const isHidden = (key: string): boolean => key.includes('/_');

function missingIn({kvs}: StoreState, {calls = []}: RunEvidence, atUs: number): Finding | undefined {
  const last = new Map<string, V2Change>();
  for (const change of answeredCalls(calls).flatMap(changesIn)) {
    if (change.index >= (last.get(change.key)?.index ?? 0)) last.set(change.key, change);
  }
  // A write without a response may have come later, and a time to live may have ended.
  const isOpen = unresolvedCalls(calls, ['V2/PUT', 'V2/POST', 'V2/DELETE']);
  const isChanged = changedOtherwise(calls);
  const plain = [...last.values()].filter(({key}) => !isChanged(key, atUs));
  for (const {key, value, expires, index} of [...plain, ...keysLeftBy(calls)]) {
    if (value === undefined || expires || isOpen.has(key) || isHidden(key)) continue;
    const found = kvs.find((kv) => kv.key === key)?.value;
    if (found === value) continue;
    const facts = {key, value, index, atUs};
    return found === undefined
      ? finding('migration-lost-key', facts)
      : finding('migration-wrong-value', {...facts, found});
  }
  return undefined;
}
