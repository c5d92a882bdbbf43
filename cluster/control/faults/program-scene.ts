// cluster/control/faults/program-scene.ts: what a fault that is aimed at the user's program has at its moment.
import type {FaultedProgram, FaultProgress, ProgramActivity, ProgramMessage} from '../../evidence/program-activity.ts';
import type {ClusterPort} from '../../port.ts';

/** One fault, from its moment on. */
export interface Action extends FaultProgress {
  readonly isOver: boolean;
  /** What texts call its target: `the program`, or the name of a client or proxy of etcd. */
  readonly who: string;
  /** Says what it has done, for people. `acting`: the effect is complete only at the end. */
  did(text: string, state?: 'acting' | 'acted'): void;
  /** Why it would have had no effect if it ended now. Undefined: it has had its effect. */
  doubt: string | undefined;
  /** The members that it hits, besides the program. */
  members: readonly string[];
  atEnd(release: () => void): void;
  /** Calls what atEnd() has got, before the end. */
  letGo(): void;
  /** Undefined: it lasts as long as the fault. */
  endAfter(us: number | undefined): void;
  /** It ends without having had an effect. */
  giveUp(reason: string): void;
}

export interface ProgramScene {
  readonly port: ClusterPort;
  readonly activity: ProgramActivity;
  readonly program: FaultedProgram;
  /** Members. */
  readonly targets: readonly string[];
  /** The machine of the program that it hits; undefined: all. */
  readonly replica: string | undefined;
  /** Cuts a member off from everything, until the result is called. */
  isolate(member: string): () => void;
  /** The message for which the fault has waited; undefined: it has waited for none. */
  readonly trigger: ProgramMessage | undefined;
  readonly action: Action;
}

/** Is this call or lease of the replica that a fault hits? */
export const isOf = (replica: string | undefined, one: {readonly replica: string | undefined}): boolean =>
  replica === undefined || one.replica === replica;
