// server-core/mvcc/behaviours.ts: what the store does depending on the release: the switches of the ledger, and what follows from them.
import {remembered} from '../../base/remembered.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {COMPACTION_CHANGES} from '../release/ledger/compaction.ts';
import {KV_CHANGES} from '../release/ledger/kv.ts';
import {LEASE_CHANGES} from '../release/ledger/lease.ts';
import type {GoSort} from './go-sort.ts';
import type {KnownFields} from './known-fields.ts';
import {knownFieldsOf} from './known-fields.ts';

export interface MvccBehaviours extends Switches<typeof KV_CHANGES>, Switches<typeof COMPACTION_CHANGES> {
  /** What decides the order of equal elements in a sorted range. */
  readonly sort: GoSort;
  /** The request fields of the release; undefined: all. */
  readonly knownFields: KnownFields | undefined;
  readonly attachesFormerKeys: boolean;
  readonly exitsAtLostLease: boolean;
}

/** The behaviours of a release, frozen. */
export const mvccBehaviours = remembered((release): MvccBehaviours => {
  const switches = switchesOf(KV_CHANGES, release);
  const laterSort = switches.sortsWithGo123 ? 'pdq' : 'pdq-1.19';
  const {attachesFormerKeys, exitsAtLostLease} = switchesOf(LEASE_CHANGES, release);
  return Object.freeze({
    ...switches,
    ...switchesOf(COMPACTION_CHANGES, release),
    sort: switches.sortsWithGo119 ? laterSort : 'quicksort',
    knownFields: knownFieldsOf(release),
    attachesFormerKeys,
    exitsAtLostLease,
  });
});
