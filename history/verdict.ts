// history/verdict.ts: what a checker says, and what findings add up to. Four verdicts that are never mixed: a check without a result
// is not a pass, and a failure of the tester is not a bug of etcd.
import type {Finding} from './findings/finding.ts';

/** A check whose findings do not count in a run, and why. */
export interface Accepted {
  readonly check: string;
  readonly why: string;
}

/** Findings that count, and one line for each that is accepted. */
export function withoutAccepted(
  findings: readonly Finding[],
  accept: readonly Accepted[] = [],
): {readonly findings: readonly Finding[]; readonly accepted: readonly string[]} {
  const reasonFor = ({check}: Finding) => accept.find((one) => one.check === check)?.why;
  return {
    findings: findings.filter((finding) => reasonFor(finding) === undefined),
    accepted: findings.flatMap((finding) => {
      const why = reasonFor(finding);
      return why === undefined ? [] : [`accepted: ${finding.check}: ${finding.message} (${why})`];
    }),
  };
}

/** Where a finding was made. */
export interface FindingPlace {
  readonly atUs: number;
  /** In the simulation. */
  readonly atEvent?: number;
}

/**
 * ok: everything was checked and nothing was found. violation: a guarantee of etcd was broken. unknown: a check has no result, because its
 * budget was spent or the plan allows none. error: the simulator or the tester itself failed, which says nothing about etcd.
 */
export type VerdictKind = 'ok' | 'violation' | 'unknown' | 'error';

/** From the one that decides to the one that needs all others absent. */
const OF_ONE_RUN = ['error', 'violation', 'unknown'] as const;
const OF_SEVERAL_RUNS = ['violation', 'error', 'unknown'] as const;

/** The verdict of one run. An error decides: what follows a failure of the tester proves nothing. */
export function verdictOf(findings: readonly Pick<Finding, 'kind'>[]): VerdictKind {
  return OF_ONE_RUN.find((verdict) => findings.some(({kind}) => kind === verdict)) ?? 'ok';
}

/** The verdict of several runs or files. A violation decides, because a failure of another run does not change it. */
export function verdictOfAll(verdicts: readonly VerdictKind[]): VerdictKind {
  return OF_SEVERAL_RUNS.find((verdict) => verdicts.includes(verdict)) ?? 'ok';
}
