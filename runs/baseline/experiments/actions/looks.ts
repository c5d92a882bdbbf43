// runs/baseline/experiments/actions/looks.ts: how an experiment looks at the cluster afterwards. It first reads, on every member. Then it
// writes, because what a member has only in memory, such as the lease of a key, shows only in what it does next.
import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {call} from '../../../../scenarios/search/space/calls.ts';
import {requests} from '../../../../scenarios/search/space/moves.ts';
import {readsOf, TOKENS} from '../../../../scenarios/search/space/probes.ts';
import {onAll, renamed, type Subject} from './action.ts';
import {powerCutOfAll} from './events.ts';
import {KEYS, LEASES, REVISIONS, revoke, txnOf} from './histories.ts';

const ALL_KEYS = {key: '\0', range_end: '\0'} as const;
export const AFTER_RESTART = ' after a restart';
const HISTORY_STREAM = 1;
const [, SECOND = 0, , LAST = 0] = REVISIONS;

const READS: Readonly<Partial<Record<Subject, readonly Move[]>>> = readsOf({
  keys: ALL_KEYS,
  revisions: [SECOND, LAST],
  leases: Object.values(LEASES),
  stream: HISTORY_STREAM,
});

const WRITES: Readonly<Partial<Record<Subject, readonly Move[]>>> = {
  users: (['alice', 'bob'] as const).map((as) =>
    requests(`a later put with ${TOKENS[as]}`, {...call('KV/Put', {key: 'a', value: as}), as}),
  ),
  history: [
    requests(
      'a later put of each key',
      txnOf(KEYS.filter((key) => key !== 'b').map((key) => ({request_put: {key, value: 'later'}}))),
    ),
  ],
  keys: [
    requests('a later revocation', revoke(LEASES.withKeys)),
    onAll(requests('the last read of all keys', call('KV/Range', ALL_KEYS))),
  ],
};

const ofSubjects = (table: typeof READS, subjects: ReadonlySet<Subject>): Move[] =>
  Object.entries(table).flatMap(([subject, moves]) => (subjects.has(subject as Subject) ? moves : []));

export function looksAt(subjects: ReadonlySet<Subject>, restarts: boolean, repeated: readonly Move[]): Move[] {
  const reads = ofSubjects(READS, subjects);
  const unary = reads.filter((move) => move.do !== 'requests' || move.calls.every(({op}) => op === 'call'));
  const again = restarts ? [...powerCutOfAll(), ...renamed(unary, (name) => `${name}${AFTER_RESTART}`)] : [];
  return [...reads, ...again, ...repeated, ...ofSubjects(WRITES, subjects)];
}
