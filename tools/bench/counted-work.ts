// tools/bench/counted-work.ts: the testing that a campaign has done, as count-work.ts saves it.
import type {JobResult} from '../../runs/jobs/job-result.ts';

/** In the working directory of the campaign. */
export const WORK_FILE = 'work.json';

/** Of new runs. Replays, explanations and other repetitions count only with their CPU time. */
export interface CountedWork {
  runs: number;
  /** The reads and writes of keys and leases in their histories. */
  requests: number;
  faults: number;
  cpuSeconds: number;
  /** Of etcdsim's process, without the members. */
  peakBytes: number;
}

const BEGUN = /^nemesis: (?!no target)/;
/** See idleFaults(). A line without a member is about a fault that has never begun. */
const IDLE_AT_MEMBER = / by \S+(?: \((\d+) times\))?$/;

/** The faults that have begun, without those that have waited in vain, as for a failpoint. */
export function faultsThatActed({marks, idleFaults = []}: Pick<JobResult, 'marks' | 'idleFaults'>): number {
  const begun = Object.entries(marks).reduce((sum, [mark, count]) => sum + (BEGUN.test(mark) ? count : 0), 0);
  const idle = idleFaults
    .map((line) => IDLE_AT_MEMBER.exec(line))
    .reduce((sum, match) => sum + (match === null ? 0 : Number(match[1] ?? 1)), 0);
  return Math.max(0, begun - idle);
}
