// commands/upgrade/gate-result.ts: what gate.ts says about an answer, as the JSON has it.

/** A reason makes the verdict NOT SAFE, and a gap makes it UNDECIDED. A notice does neither. */
export interface GateItem {
  readonly kind: 'reason' | 'gap' | 'notice';
  /** Absent: it cannot be accepted, because the steps do not avoid it and every such cluster has it. */
  readonly name?: string | undefined;
  readonly text: string;
  readonly isAccepted: boolean;
  readonly fails: boolean;
}

/** `same-release`: a change leaves the release as it is, and no other target was given. */
export type GateResult = 'up-to-date' | 'same-release' | 'passed' | 'accepted' | 'undecided' | 'failed';

export interface Gate {
  readonly result: GateResult;
  readonly items: readonly GateItem[];
}
