// scenarios/search/space/scene.ts: what the entries of the table of situations are, and what they draw from.
import type {Random} from '../../../base/random.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault, Target} from '../../../cluster/control/faults/fault-schema.ts';
import type {AwaitedState} from '../../../cluster/evidence/awaited-states.ts';
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {type Drawn, oneIn} from './odds.ts';
import type {Script} from './script.ts';
import {LEADER, named, type Timed} from './targets.ts';

/**
 * - peers: three voters that are up.
 * - whole cluster: no other situation lasts.
 * - snapshots: members take raft snapshots after a few entries.
 * - room: no small quota.
 * - binary: real processes on the virtual clock.
 */
export type Need =
  | 'peers'
  | 'whole cluster'
  | 'snapshots'
  | 'operator'
  | 'users'
  | 'restore tool'
  | 'downgrades'
  | 'room'
  | 'whole log'
  | 'no strict check'
  | 'binary';

export interface Entry extends Drawn {
  readonly needs?: readonly Need[];
  /** Flags that make it last longer or have more parts, with the names of 3.6. Most runs with it draw one of each list. */
  readonly flags?: Readonly<Record<string, readonly string[]>>;
  /** It costs as much as the rest of a run. */
  readonly comesOnce?: true;
  /** It is about what a process holds or serves. The crashes of later situations would take that away before it is examined. */
  readonly comesLast?: true;
  /** It comes a third as often as the others of its run. */
  readonly isRare?: true;
}

/** Who plays which part in a situation. */
export interface Cast {
  /** The member that it is about. */
  readonly member: string;
  readonly leader: string;
  /** The other voters. */
  readonly others: readonly string[];
  readonly newName: string;
  readonly release: string;
  /** More entries than the log keeps. */
  readonly backlog: Move;
  readonly hasOperator: boolean;
  /** The search draws one of these forms. Experiments take the first. */
  choose<const Form>(usual: Form, ...others: Form[]): Form;
}

/** An entry whose moves have only an order. Whoever uses it decides what happens between `enter` and `leave`. */
export interface Situation extends Entry {
  /** Of the member. Absent: any. */
  readonly role?: 'leader' | 'follower';
  readonly enter: (cast: Cast) => Move[];
  readonly leave: (cast: Cast) => Move[];
  /** What the search may do in between, beside requests: other situations, or even those of an operator. */
  readonly admits?: 'situations' | 'procedures';
  /** The failpoints and states that the member reaches after the last move. */
  readonly failpoints?: RegExp;
  readonly moments?: readonly AwaitedState[];
}

/** Moves that need their times. */
export interface Episode {
  readonly moves: readonly Timed[];
  /** Until the next one may begin. */
  readonly lengthUs: number;
}

/** What the settings of one fault are drawn from. */
export interface FaultSetting {
  readonly random: Random;
  readonly electionUs: number;
}

/** One run while it is drawn. */
export interface Scene extends FaultSetting {
  readonly script: Script;
  /** For faults that are aimed at no member in particular. */
  readonly targets: readonly Target[];
  /** More clients have sessions at once, and readers watch each recovery. */
  readonly isDense: boolean;
  /** Most situations of a run are about one member, so that each meets what the others have left. */
  member(): string;
  /** A fault of a kind that this run uses. Undefined: there is none. */
  fault(target: Fault['target'], durationUs?: number): Fault | undefined;
  /** So many requests of the kinds that this run uses. Some belong together, so there can be more. */
  calls(count: number): PlannedCall[];
  /** Writes another situation of this run, within one that lasts. */
  within(admitted: NonNullable<Situation['admits']>): void;
}

export const anyMember = ({random, script}: Scene): Target =>
  script.up.length > 1 && oneIn(random, 3) ? LEADER : named(script.other());
