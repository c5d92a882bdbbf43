// base/act.ts: how a member reports that a known bug has just made it do the wrong thing. history/acts.ts has what a run keeps of it.
import type {ByteString} from './byte-string.ts';

/** What an act was about; each bug gives the fields that it has. */
export interface ActSubject {
  readonly key?: ByteString | undefined;
  /** As in a range request: '' or absent for one key, "\0" for all keys from `key` on. */
  readonly rangeEnd?: ByteString | undefined;
  readonly revision?: number | undefined;
  /** Of an entry of the raft log. */
  readonly index?: number | undefined;
  /** The act was also about the entries from this one up to `index`. */
  readonly firstIndex?: number | undefined;
  /** 16 hexadecimal digits. */
  readonly lease?: string | undefined;
  /** The id of a watch in its stream, which is not its id in a record. */
  readonly watch?: number | undefined;
  readonly user?: string | undefined;
  /** The id of another member. */
  readonly peer?: string | undefined;
  /** Which of its wrong things the bug did, if it has several; or the kind of the request. */
  readonly how?: string | undefined;
}

/** Takes an act back: the member has made up for it before it had any effect, for example with the next commit. */
export type Withdraw = () => void;

/**
 * Reports an act. `change`: the id of the known bug, which is also that of its change in the ledger. Call it only where the result differs from that of
 * the fixed code. It changes nothing in the run.
 */
export type ReportAct = (change: string, about?: ActSubject) => Withdraw;

/** For code that runs outside a simulated member. */
export const IGNORE_ACTS: ReportAct = () => () => undefined;
