// commands/upgrade/gate-result.ts: what gate.ts says about an answer, as the JSON has it.

/** A reason makes the verdict NOT SAFE. A notice does not. */
export interface GateItem {
  readonly kind: 'reason' | 'notice';
  /** Absent: it cannot be accepted, because the steps do not avoid it and every such cluster has it. */
  readonly name?: string | undefined;
  readonly text: string;
  readonly isAccepted: boolean;
  readonly fails: boolean;
}

export type GateResult = 'up-to-date' | 'passed' | 'accepted' | 'undecided' | 'failed';

export interface Gate {
  readonly result: GateResult;
  readonly items: readonly GateItem[];
}
