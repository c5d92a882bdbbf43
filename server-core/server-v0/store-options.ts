// server-core/server-v0/store-options.ts: what the v2 store of etcd 0.4 does differently from that of 2.0. etcd 0.4: store/.
import {v2StoreOptionsOf} from '../v2store/by-release.ts';
import type {V2StoreOptions} from '../v2store/options.ts';

/** `release`: 0.4.9, or a build of it with fixes. */
export const storeOptionsOf0 = (release = '0.4.9'): V2StoreOptions => ({
  ...v2StoreOptionsOf('2.0.0'),
  losesModifiedIndexes: v2StoreOptionsOf(release).losesModifiedIndexes,
  comparesExisting: true,
  watcherEventsMax: 1,
});
