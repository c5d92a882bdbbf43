// reports/campaign/junit-names.ts: the tests that JUnit has for every scenario, and the checks that each stands for. CI systems keep the history of a test
// under its name, so a name never changes.
import {GUARANTEES} from '../guarantees.ts';

const RAFT_TEST = 'members keep the rules of raft';
export const OTHER_TEST = 'no other check fails';

const CHECKS: Readonly<Record<string, RegExp>> = {
  'an acknowledged write survives': /^durability$/,
  'reads and writes are consistent':
    /^(linearizability|serializable-read|serves-when-ready|revision-.*|compaction|v2-api)$/,
  'watches keep their guarantees': /^watch-/,
  'leases and locks hold': /^(lease|lock)$/,
  'permissions are enforced': /^(permission|auth-answers|login)$/,
  'the API answers as documented': /^(audit|alarm|space|rejections)$/,
  'no member exits unexpectedly': /^(panic|member-death)$/,
  'the cluster recovers from faults': /^liveness$/,
  'members have the same data': /^(state-agreement|rebuilt-state|hash-.*|snapshot)$/,
  'changes of members and versions work':
    /^(cluster-|membership-|downgrade-|(member-attributes|raft-membership|version-progress|storage-progress|schema-conformance)$)/,
  'the expectations of the case hold': /^expectation$/,
};

export const TEST_NAMES: readonly string[] = [...Object.keys(CHECKS), RAFT_TEST, OTHER_TEST];

/** The test that fails if this check does. */
export function testOf(check: string): string {
  const named = Object.entries(CHECKS).find(([, checks]) => checks.test(check));
  return named?.[0] ?? (GUARANTEES[check]?.isForClients === false ? RAFT_TEST : OTHER_TEST);
}
