// server-core/v2store/options.ts: what the v2 store does differently from release to release, from 2.0 to 3.6.
import type {ReportAct} from '../../base/act.ts';

/** From 2.0 on. */
export const WATCHER_EVENTS_MAX = 100;

export interface V2StoreOptions {
  /** 2.0 has a field ACL in the JSON of each node. */
  readonly savesAcl: boolean;
  /** 2.0.0: a snapshot has the index of a key's creation in the place of that of its last change. */
  readonly losesModifiedIndexes: boolean;
  /** Up to 2.0.6 a snapshot exchanges the number of watchers and the number of expired keys. */
  readonly confusesV2Stats: boolean;
  /** Events that a watcher may be behind; with more it is removed. */
  readonly watcherEventsMax: number;
  /** Since 2.0.10 an update with a condition checks it. Before, it was ignored. */
  readonly comparesExisting: boolean;
  /** Since 2.2 the name of an in-order key has 20 digits. Before, it had as many as the index. */
  readonly padsInOrderNames: boolean;
  /** Since 2.3 a request can renew the time to live only. Before, such an entry writes an empty value. */
  readonly renewsTtl: boolean;
  /** Up to 2.3.6 a request that compares and renews the time to live empties the value. */
  readonly emptiesComparedRefresh: boolean;
  /** Up to 2.3.5 the history lacks changes that only renew the time to live. */
  readonly omitsRefreshes: boolean;
  /** An update of a file as if it were a directory empties it. */
  readonly emptiesFilesAsDirectories: boolean;
  /** Since 2.3 failed requests are counted after they have ended, so some errors are counted as successes. */
  readonly miscountsErrors: boolean;
  /** Since 2.3 a watch with an index in the past finds the removal of a directory above its key. */
  readonly findsRemovedDirectories: boolean;
  /** 2.3 and 3.0: a recursive watch with an index in the past finds events of the watched key itself only in the first place. */
  readonly losesWatchedKey: boolean;
  /** Since 3.2 the event of an expired directory says that it was one. */
  readonly marksExpiredDirectories: boolean;
  /**
   * Up to 3.4 an update without a value renews a directory's time to live. From 3.5 it is rejected, but counted as a
   * success: an error that was ignored before is returned there.
   */
  readonly updatesDirectories: boolean;
  readonly act?: ReportAct;
}

/** The store of 3.5 and 3.6. */
export const NEWEST_V2_STORE: V2StoreOptions = Object.freeze({
  savesAcl: false,
  losesModifiedIndexes: false,
  confusesV2Stats: false,
  watcherEventsMax: WATCHER_EVENTS_MAX,
  comparesExisting: true,
  padsInOrderNames: true,
  renewsTtl: true,
  emptiesComparedRefresh: false,
  omitsRefreshes: false,
  emptiesFilesAsDirectories: true,
  miscountsErrors: true,
  findsRemovedDirectories: true,
  losesWatchedKey: false,
  marksExpiredDirectories: true,
  updatesDirectories: false,
});

/** A path of the store as clients name it: without the directory /1 of all keys. For reports of acts. */
export const clientKey = (path: string): string => path.replace(/^\/1\//, '/');
