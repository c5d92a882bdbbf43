// history/findings/finding.ts: what a check reports: a rule and its fields. The sentence is made from them, and only people read it.
import {isBeforeCertificate} from './before-certificate.ts';
import type {CheckName} from './checks.ts';
import type {ExcuseName} from './excuses.ts';
import type {Evidence, FindingKind, Rule, Subject} from './rule.ts';
import {type FactsOf, RULES, type RuleName} from './rules.ts';
import {sentenceOf} from './sentence.ts';

export interface Finding extends Subject, Evidence {
  readonly rule: RuleName;
  readonly check: CheckName;
  readonly kind: FindingKind;
  readonly message: string;
  /** For watches and permissions: what went wrong, without who, where and when. Only people read it. */
  readonly brief?: string | undefined;
  /** The rule of the harmless difference that has led to it. */
  readonly because?: RuleName | undefined;
  /** Why a correct cluster may do this, which makes the finding `unknown`. */
  readonly excuse?: ExcuseName | undefined;
}

const KEPT = [
  'atUs',
  'untilUs',
  'atEvent',
  'operations',
  'member',
  'program',
  'key',
  'watch',
  'lease',
  'revision',
  'appliedIndex',
  'user',
  'step',
  'release',
  'rpc',
  'expectation',
  'error',
  'detail',
  'reason',
  'needsNoCertificate',
  'linearizations',
  'stack',
  'accesses',
  'source',
] as const satisfies readonly (keyof (Subject & Evidence))[];

/** The only way to make a finding. */
export function finding<Name extends RuleName>(name: Name, facts: FactsOf<Name> & Subject & Evidence): Finding {
  const rule = RULES[name] as Rule<FactsOf<Name>>;
  const kept = KEPT.flatMap((field) => (facts[field] === undefined ? [] : [[field, facts[field]] as const]));
  const detail = rule.detail?.(facts);
  const rpc = rule.rpc?.(facts);
  return {
    check: rule.check,
    kind: rule.kind,
    message: sentenceOf(rule, facts),
    rule: name,
    ...(rule.brief === undefined ? {} : {brief: sentenceOf({say: rule.brief}, facts)}),
    ...Object.fromEntries(kept),
    ...(detail === undefined ? {} : {detail}),
    ...(rpc === undefined ? {} : {rpc}),
    ...(isBeforeCertificate(rule.check, facts.stack) && {needsNoCertificate: true}),
  };
}

/** One of some rules with its facts, for a check that chooses among what it has found before it reports it. */
export type Broken<Names extends RuleName> = {
  [Name in Names]: {readonly rule: Name} & FactsOf<Name> & Subject & Evidence;
}[Names];

/** The finding for a rule that comes with its facts. */
export const findingOf = <Names extends RuleName>(broken: Broken<Names>): Finding =>
  finding<Names>(broken.rule, broken as FactsOf<Names> & Subject & Evidence);

/** Takes a finding of a check that runs after every step. */
export type Report = (found: Finding) => void;
