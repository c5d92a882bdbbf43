// history/acts.ts: the moments of a run in which a known bug of etcd took its wrong branch. They are no part of a record: repeat the run to get them.
import type {ActSubject} from '../base/act.ts';

export interface BugAct {
  /** The id of the known bug, and of the change in the ledger whose absence (or, for a regression, presence) made the member do it. */
  readonly change: string;
  readonly atUs: number;
  /** The number of the kernel event. */
  readonly atEvent: number;
  /** Its name; for a bug of the client library, the machine of the client. */
  readonly member: string;
  readonly about: ActSubject;
}
