// history/timeline.ts: what happened to members and to the world during a run; few events, kept in every run record.
import type {OperatorStep} from './operator-step.ts';
import type {UnexpectedResponse} from './unexpected-response.ts';

export type MemberRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner';

/** What a fault hits. */
export type FaultFamily = 'network' | 'process' | 'disk' | 'clock' | 'other';

/** The family of every kind of fault, for pictures. */
const FAULT_FAMILIES = {
  partition: 'network',
  'bad-link': 'network',
  clog: 'network',
  'hold-message': 'network',
  'reset-connections': 'network',
  'unknown-host': 'network',
  kill: 'process',
  'power-off': 'process',
  'power-off-before-fsync': 'process',
  pause: 'process',
  failpoint: 'process',
  function: 'process',
  stalls: 'process',
  'block-log': 'process',
  'no-descriptors': 'process',
  'slow-disk': 'disk',
  'stall-disk': 'disk',
  'fsync-error': 'disk',
  'disk-full': 'disk',
  'bad-sectors': 'disk',
  'disk-error': 'disk',
  'ignored-directory-fsync': 'disk',
  clock: 'clock',
  'pause-client': 'process',
  'expire-leases': 'network',
  'cut-connections': 'network',
  'delay-request': 'network',
  'lose-response': 'network',
  'silence-member': 'network',
  'refuse-streams': 'network',
  compact: 'other',
  'expire-tokens': 'other',
  'fill-quota': 'other',
} as const satisfies Readonly<Record<string, FaultFamily>>;

export type KindWithFamily = keyof typeof FAULT_FAMILIES;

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
      /** Of a panic: what etcd itself said. `message` has the name of the goroutine before it. */
      readonly lastWords?: string | undefined;
    }
  | {
      readonly kind: 'role';
      readonly atUs: number;
      readonly member: string;
      readonly role: MemberRole;
      readonly term: number;
    }
  /** A fault of the plan: `untilUs` undefined while it lasts to the end. */
  | (FaultSettings & {
      readonly kind: 'fault';
      readonly atUs: number;
      readonly untilUs?: number | undefined;
      /** partition, clog, pause, slow-disk, … */
      readonly fault: string;
      /** Empty: it hits the user's program. */
      readonly members: readonly string[];
      /** The state of a member for which it has waited, and when that was reached. */
      readonly awaited?: {readonly state: string; readonly member: string; readonly atUs: number} | undefined;
    })
  /** A phase of the run begins: safety (faults on), heal, liveness. */
  | {readonly kind: 'phase'; readonly atUs: number; readonly phase: 'safety' | 'heal' | 'liveness'}
  | Note;

export type FaultEvent = Extract<TimelineEvent, {kind: 'fault'}>;

/** Something else worth a line. Only people read `text`. */
export interface Note {
  readonly kind: 'note';
  readonly atUs: number;
  readonly member: string;
  readonly text: string;
  /** Absent: a line of etcd's log, or a remark for people. */
  readonly about?: NoteAbout | undefined;
  /** Of the goroutine at which a fault has acted, innermost first. */
  readonly stack?: readonly StackFrame[] | undefined;
}

export interface StackFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

export interface StalledPlace {
  /** A function with the number of the lock in it, as in `mvcc.(*store).Compact#2`, or a line of the plan. */
  readonly name: string;
  /** The innermost frames of the first goroutine that stalled there. */
  readonly stack: readonly StackFrame[];
}

/** `place`: an index into the places of the same note. */
export type Stall = readonly [atUs: number, delayUs: number, place: number];

export interface LostFileChange {
  readonly path: string;
  readonly change: 'write' | 'creation' | 'rename' | 'removal';
}

export type NoteAbout =
  /** A step of the operator begins. `isInner`: it is a part of another step, and so not in the plan. */
  | {readonly kind: 'step'; readonly step: OperatorStep; readonly isInner?: boolean | undefined}
  /** The member has replaced its data by a snapshot of the leader. */
  | {readonly kind: 'snapshot-installed'; readonly index: number}
  /** A power cut has undone these changes, which were not synced. Paths are relative to the data directory. */
  | {readonly kind: 'lost-changes'; readonly lost: readonly LostFileChange[]}
  /** A fault at a Go function acts. `hits`: the calls of that function since the fault began, with this one. */
  | {
      readonly kind: 'function-hit';
      readonly name: string;
      readonly hits: number;
      readonly how: 'stall' | 'kill' | 'power-off';
      readonly delayUs: number;
    }
  /** All stalls that one fault has caused in a member. The note has the time of the first. */
  | {
      readonly kind: 'stalls';
      readonly at: 'locks' | 'lines';
      readonly places: readonly StalledPlace[];
      readonly stalls: readonly Stall[];
    }
  /** The first start of a binary: which of the plan's Go variables it has. */
  | {readonly kind: 'go-variables'; readonly set: readonly string[]; readonly missing: readonly string[]}
  /** The user's program or test has marked this moment. `isFailure`: it has failed there. */
  | {readonly kind: 'mark'; readonly text: string; readonly isFailure?: boolean | undefined}
  /** A certificate is rotated or revoked, or callers have tried the listeners. Only people read `text`. */
  | {readonly kind: 'tls'; readonly text: string}
  /** A listed connection sends its bytes. Only people read `text`. */
  | {readonly kind: 'connection'; readonly text: string}
  | UnexpectedResponse
  /** A fault of the plan did nothing. Only people read `reason`. */
  | {readonly kind: 'idle-fault'; readonly reason: string}
  /** So many requests of the plan were never sent. Only people read `reason`. */
  | {readonly kind: 'unsent-requests'; readonly count: number; readonly reason: string};

export interface ArmedFailpoint {
  readonly name: string;
  /** What happens there: `delay`, or the way in which the member crashes. */
  readonly how: string;
  readonly afterHits: number;
}

export interface PartitionSettings {
  readonly shape: string;
  readonly clientsToo: boolean;
}

/** What exactly a fault did. Only people read `detail`. */
export interface FaultSettings {
  readonly detail: string;
  readonly failpoint?: ArmedFailpoint | undefined;
  readonly partition?: PartitionSettings | undefined;
  /** Of a clock fault. Absent in older records. */
  readonly clock?: {readonly stepUs: number} | undefined;
}

export const failpointSettings = ({name, how, afterHits}: ArmedFailpoint): FaultSettings => ({
  detail: `${how} at ${name}, hit ${afterHits}`,
  failpoint: {name, how, afterHits},
});

export const partitionSettings = ({
  shape,
  clientsToo,
  loses,
}: PartitionSettings & {readonly loses?: boolean | undefined}): FaultSettings => ({
  detail: `${shape}${clientsToo ? ', clients too' : ''}${loses === true ? ', messages are lost' : ''}`,
  partition: {shape, clientsToo},
});

/** Is this event a fault that delays members at the failpoint? */
export const isDelayAt = (event: TimelineEvent, name: string): boolean =>
  event.kind === 'fault' && event.failpoint?.how === 'delay' && event.failpoint.name === name;
