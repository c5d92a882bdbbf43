// tools/upgrade-truth/any-order/workplace.ts: what an operator who keeps no order needs of an upgrade or a recovery.
import type {RealMachine, RealMachines} from '../machines.ts';
import type {Result, Shell} from '../shell.ts';

export interface Workplace {
  readonly cluster: RealMachines;
  /** Its text. */
  readonly script: string;
  /** Those that have steps. */
  readonly used: readonly RealMachine[];
  /** As the script calls its member. */
  nameOf(machine: RealMachine): string;
  shellOf(machine: RealMachine): Shell;
  /** `step`: a number, or `next`. */
  runStep(machine: RealMachine, step: string, values: readonly string[], seconds?: number): Promise<Result>;
  /** Does what that step shows as work by hand. */
  workByHand(machine: RealMachine, step: string): Promise<void>;
}

/** Steps that a machine takes in one visit. */
export interface Stage {
  readonly scope: string;
  readonly steps: readonly string[];
}

/** Without the optional steps. */
export function stagesIn(script: string): Stage[] {
  const [, words = ''] = /\broute=\(([^)]*)\)/.exec(script) ?? [];
  return [...words.matchAll(/([a-z]+):([\d. ]+):/g)].map(([, scope = '', steps = '']) => ({
    scope,
    steps: steps.split(' '),
  }));
}
