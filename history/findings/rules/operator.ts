// history/findings/rules/operator.ts: the rules for steps of an operator: one for each failure, and one for each thing that was awaited too long.
import type {Rule} from '../rule.ts';
import {rule, withDetail} from '../rule.ts';
import type {StepFailure} from '../step-failure.ts';
import {describeStepFailure, detailOfStepFailure, STEP_FAILURES} from '../step-failure.ts';

/** A step of a plan. */
export interface StepAt {
  readonly index: number;
  /** The step as one line. */
  readonly line: string;
}

const about = ({index, line}: StepAt, text: string): string => `step ${index} (${line}): ${text}`;

/** A wait that has ended at its limit, by what was still missing. */
const WAIT_RULES = [
  'unhealthy-too-long',
  'silent-too-long',
  'other-version-too-long',
  'other-members-too-long',
  'waited-too-long',
] as const;

type StepRule = keyof typeof STEP_FAILURES | 'no-member-list' | (typeof WAIT_RULES)[number];

export function ruleOfStepFailure(failure: StepFailure): StepRule {
  if (failure.kind !== 'late') return failure.kind;
  switch (failure.cause.kind) {
    case 'member-unhealthy':
      return 'unhealthy-too-long';
    case 'path-unanswered':
    case 'no-member-list':
      return 'silent-too-long';
    case 'other-release':
    case 'other-cluster-version':
    case 'other-storage-version':
      return 'other-version-too-long';
    case 'other-members':
    case 'lists-differ':
      return 'other-members-too-long';
    default:
      return 'waited-too-long';
  }
}

/** Is this the rule of a wait that took too long? */
export const isWait = (name: string | undefined): boolean =>
  [...WAIT_RULES, 'audit-response-late', 'audit-members-late'].some((one) => one === name);

export const NOT_AUDITABLE = 'not executed: all members must run, vote, and have the same release';

type Failed = StepAt & {readonly failure: StepFailure};
const brief = ({failure}: Failed): string => describeStepFailure(failure);
const failed = withDetail(
  {...rule('cluster-life', (facts: Failed) => about(facts, brief(facts))), brief},
  ({failure}) => detailOfStepFailure(failure),
);

const names = [...Object.keys(STEP_FAILURES), 'no-member-list', ...WAIT_RULES];

export const OPERATOR_RULES = {
  ...(Object.fromEntries(names.map((name) => [name, failed])) as Record<StepRule, typeof failed>),
  'audit-not-executed': rule('audit', (step: StepAt) => about(step, NOT_AUDITABLE), 'unknown'),
} satisfies Record<string, Rule<never>>;
