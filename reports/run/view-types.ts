// reports/run/view-types.ts: the data of a run's page: computed once from the record, then only drawn. Times are
// microseconds of virtual time. Operations are columns (one array per property), because there may be 100,000.

import type {Finding} from '../../history/findings/finding.ts';
import type {OperatorStep} from '../../history/operator-step.ts';
import type {FaultFamily} from '../../history/timeline.ts';
import type {VerdictKind} from '../../history/verdict.ts';

const ROLES = ['down', 'starting', 'follower', 'pre-candidate', 'candidate', 'leader', 'learner'] as const;
export type LaneRole = (typeof ROLES)[number];

export const OUTCOMES = ['ok', 'error', 'unknown', 'open'] as const;
/** ok; error without effect; error whose effect is unknown; still open when the run ended. */
export type OutcomeKind = (typeof OUTCOMES)[number];

export interface Band {
  readonly fromUs: number;
  readonly toUs: number;
}

export interface PhaseBand extends Band {
  readonly phase: 'safety' | 'heal' | 'liveness';
}

export interface FaultBand extends Band {
  readonly fault: string;
  /** Determines its colour. */
  readonly family: FaultFamily;
  readonly detail: string;
  /** Positions in RunView.members. */
  readonly members: readonly number[];
  /** Names of all affected objects, including those that are not members. */
  readonly names: readonly string[];
  /** Faults of one row do not overlap. */
  readonly row: number;
  /** It was still active when the run ended. */
  readonly isOpen: boolean;
}

export interface RoleSpan extends Band {
  readonly role: LaneRole;
  /** undefined if no term is known: down or starting. */
  readonly term: number | undefined;
}

/** An event of a member. */
export interface MemberEvent {
  readonly kind: 'start' | 'kill' | 'power-off' | 'panic' | 'stop' | 'note';
  readonly atUs: number;
  readonly text: string;
}

export interface MemberLane {
  readonly name: string;
  readonly release: string | undefined;
  readonly spans: readonly RoleSpan[];
  readonly events: readonly MemberEvent[];
}

/** A release that a member ran, until its next start. */
export interface ReleaseSpan extends Band {
  readonly release: string;
}

/** What a member held at a time. Parts that were not recorded are absent. */
export interface MemberStateView {
  readonly atUs: number;
  readonly appliedIndex: number;
  /** Of its store. */
  readonly revision: number | undefined;
  /** null: not decided. */
  readonly clusterVersion: string | null | undefined;
  /** Position in RunHead.memberLists. */
  readonly list: number | undefined;
}

/** A member, and what it ran and held over time. */
export interface MemberView extends MemberLane {
  readonly releases: readonly ReleaseSpan[];
  readonly states: readonly MemberStateView[];
}

/** A step of the operator. `member`: a name, or "operator". */
export interface NotedStep {
  readonly atUs: number;
  readonly member: string;
  readonly text: string;
  readonly step: OperatorStep;
  /** It changes no member: a wait, or a pause of the clients. */
  readonly isWait: boolean;
}

/** A step of the operator, until the next one begins. */
export interface StepBand extends Band {
  readonly text: string;
  /** The text without the settings of the step. */
  readonly short: string;
  /** It changes no member: a wait, or a pause of the clients. */
  readonly isWait: boolean;
}

/** A watch from its request to its end. */
export interface WatchBand extends Band {
  readonly client: number;
  /** Its keys: "k1", or a range. */
  readonly keys: string;
  readonly row: number;
  readonly isOpen: boolean;
  /** Times at which events arrived. Of many near ones, only the first is listed. */
  readonly receivedUs: readonly number[];
  readonly eventCount: number;
  /** It resumed, or it ended for a reason of the server. */
  readonly breaks: readonly {readonly atUs: number; readonly text: string}[];
}

export type MomentKind =
  | 'leader change'
  | 'unexpected exit'
  | 'restart'
  | 'snapshot installed'
  | 'member list change'
  | 'cluster version change'
  | 'fault'
  | 'rejected request'
  | 'interrupted watch'
  | 'expired lease'
  | 'mark';

/** Something that does not happen all the time in a run. */
export interface Moment {
  readonly kind: MomentKind;
  readonly atUs: number;
  readonly text: string;
  /** Position in RunHead.members. */
  readonly member?: number | undefined;
}

/** Client lanes: a client whose operations overlap has more than one row. */
export interface ClientLane {
  readonly client: number;
  readonly firstRow: number;
  readonly rowCount: number;
  readonly operationCount: number;
}

/** One operation in an order, and the known state of the store after it. */
export interface OrderStep {
  /** Position in the columns. */
  readonly operation: number;
  /** A moment between call and return that keeps the order; where its mark is drawn. */
  readonly pointUs: number;
  readonly after: string;
}

/** A longest partial linearization, or its end. */
export interface OrderView {
  readonly steps: readonly OrderStep[];
  /** Number of operations in the order before the first step shown. */
  readonly hiddenCount: number;
  /** The known state of the keys of the operation that does not fit, at its position in the order. */
  readonly known: string | undefined;
}

export interface FindingView {
  readonly check: string;
  readonly kind: Finding['kind'];
  readonly message: string;
  readonly atUs: number | undefined;
  readonly atEvent: number | undefined;
  readonly key: string | undefined;
  /** Positions in the columns, the one that does not fit first. */
  readonly operations: readonly number[];
  readonly orders: readonly OrderView[];
  /** Position in RunHead.members of the member that the message names first. */
  readonly member: number | undefined;
  /** The time range to show. */
  readonly focus: Band;
}

/** The operations, in order of calls. Every column has `count` entries. */
export interface OperationColumns {
  readonly count: number;
  /** The id in the record. */
  readonly id: ArrayLike<number>;
  readonly callUs: ArrayLike<number>;
  /** -1: open. */
  readonly returnUs: ArrayLike<number>;
  /** Row in the picture, over all clients. */
  readonly row: ArrayLike<number>;
  /** Position in RunView.clients. */
  readonly client: ArrayLike<number>;
  /** Position in KINDS. */
  readonly kind: ArrayLike<number>;
  /** Position in OUTCOMES. */
  readonly outcome: ArrayLike<number>;
  /** 1: serializable. */
  readonly serializable: ArrayLike<number>;
  /** Position in RunView.keySets. */
  readonly keySet: ArrayLike<number>;
  /** Header revision of the response; 0: none. */
  readonly revision: ArrayLike<number>;
  /** 1 + position in RunView.members of the member that responded; 0: none. */
  readonly member: ArrayLike<number>;
}

/** Messages between members that a page has. */
export interface MessagePeriod extends Band {
  readonly count: number;
}

/** Everything on a page except the operations. */
export interface RunHead {
  readonly title: string;
  readonly scenario: string;
  readonly seed: number;
  readonly verdict: VerdictKind;
  /** Present if only the user's program has failed: what the checks say about etcd. */
  readonly aboutEtcd?: string | undefined;
  /** The last output of the user's program. */
  readonly output?: string | undefined;
  readonly digest: string;
  readonly codeVersion: string;
  readonly plant: string | undefined;
  readonly releases: readonly string[];
  /** The command that reproduces the run from its seed. */
  readonly reproduce: string;
  /** The command that replays the record; options may follow. */
  readonly replay: string;
  /** The command that looks into a moment of the record; the time follows. Undefined: there is none for its engine. */
  readonly atMoment: {readonly purpose: string; readonly command: string} | undefined;
  readonly planSummary: readonly string[];
  readonly plan: Readonly<Record<string, unknown>>;
  readonly endUs: number;
  readonly simulatedUs: number;
  readonly eventCount: number;
  readonly okCount: number;
  readonly errorCount: number;
  readonly unknownCount: number;
  readonly marks: readonly (readonly [string, number])[];
  readonly findings: readonly FindingView[];
  /** Where a binary has behaved differently from the model. */
  readonly differences?: readonly {readonly atUs?: number | undefined; readonly message: string}[] | undefined;
  /** Mistakes in the requests of the user's program. */
  readonly warnings?: readonly {readonly atUs?: number | undefined; readonly message: string}[] | undefined;
  /** Number of findings that are not shown; the record has them. */
  readonly hiddenFindingCount: number;
  readonly phases: readonly PhaseBand[];
  readonly faults: readonly FaultBand[];
  readonly faultRowCount: number;
  readonly steps: readonly StepBand[];
  readonly watches: readonly WatchBand[];
  readonly watchRowCount: number;
  readonly members: readonly MemberView[];
  /** Each member list that a member had: "m1 voter", sorted. */
  readonly memberLists: readonly (readonly string[])[];
  /** Absent: the page has no messages. */
  readonly messages?: MessagePeriod | undefined;
  /** In order of time. */
  readonly moments: readonly Moment[];
  readonly clients: readonly ClientLane[];
  readonly rowCount: number;
  /** Every key in a request. */
  readonly keys: readonly string[];
  /**
   * Keys (positions in `keys`) that an operation may touch. The first set represents too many keys to list: it matches
   * any key.
   */
  readonly keySets: readonly (readonly number[])[];
  /** Values in texts are cut at this number of bytes; 0: none was cut. */
  readonly valueSizeMax: number;
}

export interface RunView {
  readonly head: RunHead;
  readonly operations: OperationColumns;
  /** One line per operation: request, tab, outcome. */
  readonly texts: readonly string[];
}
