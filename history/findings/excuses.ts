// history/findings/excuses.ts: every reason for which a correct cluster may do what a check has found, with its sentence.

/** A setting, and how slow the world is, as the part that reads the setting describes it. */
interface Described {
  readonly description: string;
}

/** Records contain the names, so a released one never changes. */
export const EXCUSES = {
  'quorum-stopped': ({running, voters}: {readonly running: number; readonly voters: number}) =>
    `the steps of the plan leave ${running} of ${voters} voters running, which is no quorum`,
  'quorum-damaged': ({members}: {readonly members: readonly string[]}) =>
    `the disks of ${members.join(', ')} have lost or damaged votes or entries, so no quorum of good copies was left`,
  'documented-error': ({source, description}: Described & {readonly source: string}) =>
    `etcd documents this (${source}): ${description}`,
  'slow-setting': ({description}: Described) => description,
  'slow-logins': ({release}: {readonly release: string}) =>
    `etcd ${release} has no --bcrypt-cost, so the logins of this plan may need more CPU time than this computer has`,
  'session-write': ({method}: {readonly method: string}) =>
    `a call of ${method} without a lease can have written a key that the history lacks, and the members' log is not known`,
  'lowered-limit': ({description}: Described) => `${description}, and this may follow from the small value alone`,
  'busy-computer': ({description}: Described) => description,
};

export type ExcuseName = keyof typeof EXCUSES;
