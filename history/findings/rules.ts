// history/findings/rules.ts: every rule by its name. Records and accept files contain the names, so a released one never changes.

import type {Rule} from './rule.ts';
import {AGREEMENT_RULES} from './rules/agreement.ts';
import {AUDIT_RULES} from './rules/audit.ts';
import {AUTH_RULES} from './rules/auth.ts';
import {CLIENT_RULES} from './rules/client.ts';
import {CLIENT_PACKAGE_RULES} from './rules/client-packages.ts';
import {CLUSTER_RULES} from './rules/cluster.ts';
import {END_OF_RUN_RULES} from './rules/end-of-run.ts';
import {EXIT_RULES} from './rules/exits.ts';
import {EXPERIMENT_RULES} from './rules/experiment.ts';
import {HISTORY_RULES} from './rules/history.ts';
import {KEY_RULES} from './rules/keys.ts';
import {LEASE_RULES} from './rules/lease.ts';
import {MAINTENANCE_RULES} from './rules/maintenance.ts';
import {MIGRATION_RULES} from './rules/migration.ts';
import {MODEL_RULES} from './rules/model.ts';
import {OPERATOR_RULES} from './rules/operator.ts';
import {ORDER_RULES} from './rules/order.ts';
import {PROCESS_RULES} from './rules/processes.ts';
import {PROGRAM_TRAFFIC_RULES} from './rules/program-traffic.ts';
import {PROTOCOL_RULES} from './rules/protocol.ts';
import {RAFT_RULES} from './rules/raft.ts';
import {REBUILT_RULES} from './rules/rebuilt.ts';
import {TLS_RULES} from './rules/tls.ts';
import {TOOL_RULES} from './rules/tools.ts';
import {UNSIMULATED_RULES} from './rules/unsimulated.ts';
import {UPGRADE_RULES} from './rules/upgrade.ts';
import {V2_RULES} from './rules/v2.ts';
import {WATCH_RULES} from './rules/watch.ts';

export const RULES = {
  ...AUDIT_RULES,
  ...END_OF_RUN_RULES,
  ...EXIT_RULES,
  ...LEASE_RULES,
  ...UNSIMULATED_RULES,
  ...MAINTENANCE_RULES,
  ...HISTORY_RULES,
  ...V2_RULES,
  ...CLUSTER_RULES,
  ...AUTH_RULES,
  ...TLS_RULES,
  ...TOOL_RULES,
  ...AGREEMENT_RULES,
  ...WATCH_RULES,
  ...PROTOCOL_RULES,
  ...ORDER_RULES,
  ...KEY_RULES,
  ...RAFT_RULES,
  ...REBUILT_RULES,
  ...OPERATOR_RULES,
  ...UPGRADE_RULES,
  ...MIGRATION_RULES,
  ...MODEL_RULES,
  ...PROGRAM_TRAFFIC_RULES,
  ...EXPERIMENT_RULES,
  ...CLIENT_RULES,
  ...CLIENT_PACKAGE_RULES,
  ...PROCESS_RULES,
};

export type RuleName = keyof typeof RULES;

/** What a check must know to report the rule. */
export type FactsOf<Name extends RuleName> = (typeof RULES)[Name] extends Rule<infer Facts> ? Facts : never;
