// A small version of `npm run tool -- mutate-histories`: every illegal change to a recorded run is found, no legal one is reported.
import {expect, test} from 'vitest';
import {LEASE_MUTATIONS, recordLeases} from './mutated-histories/leases.ts';
import {MAINTENANCE_MUTATIONS, recordMaintenance} from './mutated-histories/maintenance.ts';
import {recordSessions, SESSION_MUTATIONS} from './mutated-histories/sessions.ts';
import {MUTATIONS, type MutationCount, recordRun, tryMutations} from './mutated-histories/try-mutations.ts';
import {recordUsers, USER_MUTATIONS} from './mutated-histories/users.ts';
import {recordV2, V2_MUTATIONS} from './mutated-histories/v2.ts';

const RUNS_MAX = 8;

test.each([
  ['leases', LEASE_MUTATIONS, recordLeases, 1],
  ['users', USER_MUTATIONS, recordUsers, 1],
  ['sessions', SESSION_MUTATIONS, recordSessions, 1],
  ['maintenance', MAINTENANCE_MUTATIONS, recordMaintenance, 1],
  ['the v2 API', V2_MUTATIONS, recordV2, 1],
  ['keys and watches', MUTATIONS, recordRun, 16],
] as const)(
  '%s: the checks find every illegal change, from the run and from its record',
  async (_, all, record, first) => {
    const counts = new Map<string, MutationCount>();
    const untried = () => all.filter(({name}) => !counts.get(name)?.tried);
    // A run may have no place for a change. Only those changes need another run.
    for (let seed = first; seed < first + RUNS_MAX && untried().length > 0; seed++)
      tryMutations(await record(seed), counts, untried());
    expect([...counts.values()].filter(({wrongSeeds}) => wrongSeeds.length > 0)).toEqual([]);
    expect(untried().map(({name}) => name)).toEqual([]);
  },
);
