// history/findings/rules.ts: every rule by its name. Records and accept files contain the names, so a released one never changes.
import type {Rule} from './rule.ts';
import {AUDIT_RULES} from './rules/audit.ts';
import {EXIT_RULES} from './rules/exits.ts';
import {LEASE_RULES} from './rules/lease.ts';
import {MAINTENANCE_RULES} from './rules/maintenance.ts';
import {MIGRATION_RULES} from './rules/migration.ts';

export const RULES = {
  ...AUDIT_RULES,
  ...EXIT_RULES,
  ...LEASE_RULES,
  ...MAINTENANCE_RULES,
  ...MIGRATION_RULES,
};

export type RuleName = keyof typeof RULES;

/** What a check must know to report the rule. */
export type FactsOf<Name extends RuleName> = (typeof RULES)[Name] extends Rule<infer Facts> ? Facts : never;
