// reports/campaign/junit-names.ts: the tests that JUnit has for every scenario, one for each group of checks. CI
// systems keep the history of a test under its name, so a name never changes.
import type {CheckGroup} from '../../history/findings/checks/check.ts';
import {checkNamed} from '../../history/findings/checks.ts';

export const OTHER_TEST = 'no other check fails';

const TESTS: Readonly<Record<CheckGroup, string>> = {
  durability: 'an acknowledged write survives',
  consistency: 'reads and writes are consistent',
  watches: 'watches keep their guarantees',
  leases: 'leases and locks hold',
  permissions: 'permissions are enforced',
  api: 'the API answers as documented',
  exits: 'no member exits unexpectedly',
  recovery: 'the cluster recovers from faults',
  agreement: 'members have the same data',
  operations: 'changes of members and versions work',
  case: 'the expectations of the case hold',
  raft: 'members keep the rules of raft',
  other: OTHER_TEST,
};

export const TEST_NAMES: readonly string[] = Object.values(TESTS);

/** The test that fails if this check does. */
export const testOf = (check: string): string => TESTS[checkNamed(check).group];
