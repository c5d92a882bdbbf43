// cluster/setup/waits.ts: how long a check waits for a healthy cluster. Every time follows from the settings of the run,
// because a fixed one blames etcd for a long election timeout or a slow disk.
import {SECOND_US} from '../../base/time-units.ts';

/** What makes a cluster fast or slow when no fault acts. */
export interface Pace {
  readonly heartbeatUs: number;
  readonly electionUs: number;
  /** The longest time that a write needs on the links and disks of the run. */
  readonly writeUs: number;
  /** Of a simple token. */
  readonly tokenUs: number;
}

export interface Waits extends Pace {
  /** A member that hears no peer has given up its leader by then. raft: randomizedElectionTimeout, CheckQuorum. */
  readonly leaderlessUs: number;
  /** A call or a task that is not done by then will never be. */
  readonly patienceUs: number;
  /** Every timeout of a member has expired by then. */
  readonly longTimeUs: number;
}

/** etcd: the default of --election-timeout. A shorter one does not speed up etcd's other timers. */
const ELECTION_US_MIN = SECOND_US;
/** Votes can be split several times. */
const ELECTION_COUNT = 8;
/** A proposal that the old leader has lost must time out, and so can its repetition. */
const TIMEOUT_COUNT = 2;
/** The longest use of a service has five writes, and each can wait for those of other uses. */
const WRITE_COUNT = 20;
/** The longest timeouts that have no flag. etcd: ReadHeaderTimeout in embed/serve.go. */
const HEADER_US = 300 * SECOND_US;
/** etcd looks for some expired things only once a second. */
const AFTER_TIMEOUT_US = 10 * SECOND_US;

/** etcd: ServerConfig.ReqTimeout. */
export const requestTimeoutUs = (electionUs: number): number => 5 * SECOND_US + 2 * electionUs;

export function waitsFor(pace: Pace): Waits {
  const electionUs = Math.max(ELECTION_US_MIN, pace.electionUs);
  const patienceUs =
    ELECTION_COUNT * 2 * electionUs + TIMEOUT_COUNT * requestTimeoutUs(electionUs) + WRITE_COUNT * pace.writeUs;
  return {
    ...pace,
    leaderlessUs: 2 * pace.electionUs + pace.heartbeatUs,
    patienceUs: Math.ceil(patienceUs / SECOND_US) * SECOND_US,
    longTimeUs: Math.max(HEADER_US, pace.tokenUs) + AFTER_TIMEOUT_US,
  };
}
