// A small version of `npm run mutate-histories`: every illegal change to a few recorded runs is found, no legal one is reported.
import {expect, test} from 'vitest';
import {LEASE_MUTATIONS, recordLeases} from './mutated-histories/leases.ts';
import {MAINTENANCE_MUTATIONS, recordMaintenance} from './mutated-histories/maintenance.ts';
import {recordSessions, SESSION_MUTATIONS} from './mutated-histories/sessions.ts';
import {MUTATIONS, type MutationCount, recordRun, tryMutations} from './mutated-histories/try-mutations.ts';
import {recordUsers, USER_MUTATIONS} from './mutated-histories/users.ts';
import {recordV2, V2_MUTATIONS} from './mutated-histories/v2.ts';

const RUNS_MAX = 8;
const LEASE_RUNS = 3;
const USER_RUNS = 2;
const SESSION_RUNS = 3;
const MAINTENANCE_RUNS = 2;
const V2_RUNS = 2;

test('the checks find every illegal change, from the run and from its record', async () => {
  const counts = new Map<string, MutationCount>();
  const rows = () => [...counts.values()];
  for (let seed = 1; seed <= LEASE_RUNS; seed++) tryMutations(await recordLeases(seed), counts, LEASE_MUTATIONS);
  for (let seed = 1; seed <= USER_RUNS; seed++) tryMutations(await recordUsers(seed), counts, USER_MUTATIONS);
  for (let seed = 1; seed <= SESSION_RUNS; seed++) tryMutations(recordSessions(seed), counts, SESSION_MUTATIONS);
  for (let seed = 1; seed <= MAINTENANCE_RUNS; seed++)
    tryMutations(recordMaintenance(seed), counts, MAINTENANCE_MUTATIONS);
  for (let seed = 1; seed <= V2_RUNS; seed++) tryMutations(recordV2(seed), counts, V2_MUTATIONS);
  const tables = [MUTATIONS, LEASE_MUTATIONS, SESSION_MUTATIONS, USER_MUTATIONS, MAINTENANCE_MUTATIONS, V2_MUTATIONS];
  const count = tables.flat().length;
  const isComplete = () => counts.size === count && rows().every(({tried}) => tried > 0);
  for (let seed = 16; seed < 16 + RUNS_MAX && !isComplete(); seed++) tryMutations(recordRun(seed), counts);
  expect(rows().filter(({wrongSeeds}) => wrongSeeds.length > 0)).toEqual([]);
  expect(rows().filter(({tried}) => tried === 0)).toEqual([]);
});
