// history/timeline.ts: what happened to members and to the world during a run; few events, kept in every run record.

export type MemberRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner';

/** What a fault hits. */
export type FaultFamily = 'network' | 'process' | 'disk' | 'clock' | 'other';

/** Every kind of fault. The compiler requires an entry for each kind that plans have: cluster/faults/fault-effects.ts reads the table. */
export const FAULT_FAMILIES = {
  partition: 'network',
  'bad-link': 'network',
  clog: 'network',
  'reset-connections': 'network',
  kill: 'process',
  'power-off': 'process',
  'power-off-before-fsync': 'process',
  pause: 'process',
  failpoint: 'process',
  'slow-disk': 'disk',
  'stall-disk': 'disk',
  'fsync-error': 'disk',
  'disk-full': 'disk',
  'bad-sectors': 'disk',
  'disk-error': 'disk',
  'ignored-directory-fsync': 'disk',
  clock: 'clock',
} as const satisfies Readonly<Record<string, FaultFamily>>;

const FAMILIES: ReadonlyMap<string, FaultFamily> = new Map(Object.entries(FAULT_FAMILIES));

/** The family of a recorded fault; records of other programs may have kinds of their own. */
export const familyOf = (fault: string): FaultFamily => FAMILIES.get(fault) ?? 'other';

/** What happened to one member, or a fault that lasted for a while. Times in microseconds of virtual time. */
export type TimelineEvent =
  | {readonly kind: 'start'; readonly atUs: number; readonly member: string; readonly release: string}
  /** The process has ended: killed, power cut, panic (with its message) or stopped. */
  | {
      readonly kind: 'stop';
      readonly atUs: number;
      readonly member: string;
      readonly how: 'kill' | 'power-off' | 'panic' | 'stop';
      readonly message?: string | undefined;
    }
  | {
      readonly kind: 'role';
      readonly atUs: number;
      readonly member: string;
      readonly role: MemberRole;
      readonly term: number;
    }
  /** A fault of the plan: `untilUs` undefined while it lasts to the end. */
  | {
      readonly kind: 'fault';
      readonly atUs: number;
      readonly untilUs?: number | undefined;
      /** partition, clog, pause, slow-disk, … */
      readonly fault: string;
      readonly members: readonly string[];
      readonly detail: string;
    }
  /** A phase of the run begins: safety (faults on), heal, liveness. */
  | {readonly kind: 'phase'; readonly atUs: number; readonly phase: 'safety' | 'heal' | 'liveness'}
  /** Something else worth a line: a snapshot installed, a log compacted. */
  | {readonly kind: 'note'; readonly atUs: number; readonly member: string; readonly text: string};

/** Starts the note about a step of the operator that is part of another one, and so not in the plan. */
export const INNER_STEP = 'within the step: ';

/** The `detail` of a fault of the kind `failpoint`. Records have the name only in this text, so its form must not change. */
export const failpointDetail = (how: string, name: string, afterHits: number): string =>
  `${how} at ${name}, hit ${afterHits}`;

/** Is this event a fault that delays members at the failpoint? Reads the text of failpointDetail(). */
export const isDelayAt = (event: TimelineEvent, name: string): boolean =>
  event.kind === 'fault' && event.fault === 'failpoint' && event.detail.startsWith(`delay at ${name},`);
