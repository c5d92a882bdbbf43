// tools/mutants/all.ts: every mutant, in the order in which they are searched.
import {AUTH_MUTANTS} from './auth.ts';
import {DETAIL_MUTANTS} from './details.ts';
import {ELECTION_MUTANTS} from './election.ts';
import {KV_MUTANTS} from './kv.ts';
import {LEASE_MUTANTS} from './lease.ts';
import {MAINTENANCE_MUTANTS} from './maintenance.ts';
import {MEMBERSHIP_MUTANTS} from './membership.ts';
import type {Mutant} from './mutant.ts';
import {REPLICATION_MUTANTS} from './replication.ts';
import {STORAGE_MUTANTS} from './storage.ts';
import {V2_MUTANTS} from './v2.ts';
import {WATCH_MUTANTS} from './watch.ts';

export const MUTANTS: readonly Mutant[] = [
  ...ELECTION_MUTANTS,
  ...REPLICATION_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...KV_MUTANTS,
  ...WATCH_MUTANTS,
  ...LEASE_MUTANTS,
  ...AUTH_MUTANTS,
  ...MAINTENANCE_MUTANTS,
  ...STORAGE_MUTANTS,
  ...V2_MUTANTS,
  ...DETAIL_MUTANTS,
];
