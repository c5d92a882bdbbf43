// base/schedule-version.ts: the versions of the rules that turn a seed into an order of events. A stored journal opens
// only by a replay, so every version that was released stays.

/**
 * 1: up to etcdsim 0.3.0. One random stream orders all machines, and each system call or reading of the clock takes time.
 * 2: a change of the program or the plan shifts nothing else. See docs/contributors/schedules.md.
 */
export type ScheduleVersion = 1 | 2;

export const SCHEDULE_VERSION = 2;
