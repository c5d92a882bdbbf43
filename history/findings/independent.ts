// history/findings/independent.ts: findings that hide nothing else, such as a data race or the crash of a proxy. A build
// can have several in every run, and they have nothing to do with its other failures. So such a finding does not end its
// run, and is counted, accepted, compared and shrunk by itself. The trait `independent` of its check or rule says so.
// So is any finding that names a client or proxy of etcd.
import {isIntermediary} from '../through.ts';
import type {Independence} from './checks/check.ts';
import {checkNamed} from './checks.ts';
import type {Rule} from './rule.ts';
import {RULES} from './rules.ts';

/** A record of another version can have rules and checks that this version lacks. */
interface OfRule {
  readonly check: string;
  readonly rule?: string | undefined;
  readonly program?: string | undefined;
}

const BY_NAME: ReadonlyMap<string, Rule<never>> = new Map(Object.entries(RULES));

export const ruleNamed = (name = ''): Rule<never> | undefined => BY_NAME.get(name);

const traitOf = ({check, rule}: OfRule): Independence | undefined =>
  ruleNamed(rule)?.independent ?? checkNamed(check).independent;

/** Is it a finding of an ordinary check about calls through a client or proxy? The bug can be that program's or a member's. */
export const isSeenThrough = (finding: OfRule): boolean =>
  isIntermediary(finding.program) && traitOf(finding) === undefined;

const independenceOf = (finding: OfRule): Independence | undefined =>
  isSeenThrough(finding) ? 'violation' : traitOf(finding);

export const isIndependent = (finding: OfRule): boolean => independenceOf(finding) !== undefined;

/** Does it fail its run although the user has not asked for that? */
export const isIndependentViolation = (finding: OfRule): boolean => independenceOf(finding) === 'violation';

/** Does it only say that a binary differs from the model? */
export const isDifference = (finding: OfRule): boolean => independenceOf(finding) === 'difference';

export const isWarning = (finding: OfRule): boolean => independenceOf(finding) === 'warning';

export const WARNING_RULE_NAMES: readonly string[] = [...BY_NAME].flatMap(([rule, {check}]) =>
  isWarning({check, rule}) ? [rule] : [],
);
