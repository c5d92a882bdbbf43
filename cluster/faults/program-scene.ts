// cluster/faults/program-scene.ts: what a fault that is aimed at the user's program has at its moment.
import type {FaultedProgram, FaultProgress, ProgramActivity, ProgramMessage} from '../evidence/program-activity.ts';
import type {ClusterPort} from '../port.ts';

/** One fault, from its moment on. */
export interface Action extends FaultProgress {
  readonly isOver: boolean;
  /** Says what it has done, for people. `acting`: the effect is complete only at the end. */
  did(text: string, state?: 'acting' | 'acted'): void;
  atEnd(release: () => void): void;
  /** Undefined: it lasts as long as the fault. */
  endAfter(us: number | undefined): void;
  /** It ends without having had an effect. */
  giveUp(reason: string): void;
}

export interface ProgramScene {
  readonly port: ClusterPort;
  readonly activity: ProgramActivity;
  readonly program: FaultedProgram;
  readonly targets: readonly string[];
  /** The message for which the fault has waited; undefined: it has waited for none. */
  readonly trigger: ProgramMessage | undefined;
  readonly action: Action;
}
