// reports/campaign/trust-row.ts: one answer to "Can it be trusted?".

export interface TrustRow {
  readonly label: string;
  readonly text: string;
  readonly tone: 'good' | 'warn' | 'bad';
  /** The terminal has it even if it is good. */
  readonly isAlwaysShown?: boolean | undefined;
  /** What was counted. */
  readonly items?: readonly string[] | undefined;
}
