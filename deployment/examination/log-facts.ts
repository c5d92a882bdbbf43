// deployment/examination/log-facts.ts: what the text logs of members show about their cluster, as of their last lines.

/** `member`: its name, or else whatever tells its log from the others. */
export interface LogFacts {
  /** Of each member's last start. */
  readonly releases: readonly {readonly member: string; readonly release: string}[];
  /** As in `3.5` or `3.5.0`. */
  readonly clusterVersion?: string | undefined;
  /** The members that seem to have other data than their peers. `sign`: why, as a clause without a period. */
  readonly diverged: readonly {readonly member: string; readonly sign: string}[];
  /** NOSPACE or CORRUPT, raised and not disarmed. */
  readonly alarms: readonly {readonly member: string; readonly alarm: string}[];
}
