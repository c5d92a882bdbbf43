// history/findings/severities.ts: the severities and their order. Pages use this without the tables of checks and rules.

/** The worst first. */
export const SEVERITIES = ['security', 'data', 'availability', 'minor'] as const;

export type Severity = (typeof SEVERITIES)[number];

/** Of no severities, it is the mildest. */
export const worstOf = (all: readonly (Severity | undefined)[]): Severity =>
  SEVERITIES.find((one) => all.includes(one)) ?? 'minor';

export const rankOfSeverity = (severity: Severity): number => SEVERITIES.indexOf(severity);
