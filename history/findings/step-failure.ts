// history/findings/step-failure.ts: what can go wrong with a step of an operator, as data, and the words for it. `error` is always etcd's own text.
import {masked} from './masked.ts';

interface Of {
  readonly member: string;
}
interface Said {
  readonly error: string;
}
interface Differs extends Of {
  readonly seen: string | undefined;
  readonly wanted: string;
}

/** Each key is also the name of a rule (rules/operator.ts). */
export const STEP_FAILURES = {
  'step-rejected': ({code, error}: Said & {readonly code: string}) => `${code}: ${error}`,
  'step-not-rejected': ({expected}: {readonly expected: string}) => `was not rejected; expected '${expected}'`,
  'step-rejected-otherwise': ({error, expected}: Said & {readonly expected: string}) =>
    `was rejected with '${error}'; expected '${expected}'`,
  /** A client or an offline tool of etcd gave up. */
  'tool-failed': ({member, error}: Said & Partial<Of>) => (member === undefined ? error : `${member}: ${error}`),
  'path-unanswered': ({member, path}: Partial<Of> & {readonly path: string}) =>
    member === undefined ? `no member answers ${path}` : `${member} does not answer ${path}`,
  'request-unanswered': ({member, method, path}: Of & {readonly method: string; readonly path: string}) =>
    `${method} ${path}: ${member} does not answer`,
  'connection-broke': () => 'the connection broke',
  'write-unanswered': () => 'a write has no response',
  'clients-unanswered': () => 'clients still wait for answers',

  'member-unhealthy': ({member, status, error}: Of & Said & {readonly status: number}) =>
    `${member} answers /health with ${status} ${error}`,
  'member-reads-nothing': ({member, error}: Of & Said) => `${member} does not serve a linearizable read: ${error}`,
  'member-rejects': ({member, request, error}: Of & Said & {readonly request: string; readonly rpc: string}) =>
    `${member} answers the request for ${request} with: ${error}`,
  'member-reports-otherwise': ({member, what, seen, wanted}: Differs & {readonly what: string}) =>
    `${member} reports the ${what} ${seen}, expected ${wanted}`,
  'learner-proposes': ({member}: Of) => `${member} is a learner, but takes a request that needs an entry in the log`,
  'member-without-leader': ({member}: Of) => `${member} has no leader`,
  'cluster-without-leader': () => 'the cluster has no leader',
  'no-leader-to-move': () => 'there is no leader',
  'no-member-leads': () => 'no member leads',
  'no-member-runs': () => 'no member runs',
  'other-release': ({member, seen, wanted}: Differs) => `${member} reports release ${seen}, but ${wanted} was started`,
  'other-cluster-version': ({member, seen = 'unknown', wanted}: Differs) =>
    `${member} reports cluster version ${seen}, expected ${wanted}`,
  'other-storage-version': ({member, seen, wanted}: Differs) =>
    `${member} reports storage version ${seen}, expected ${wanted}`,
  'no-corrupt-alarm': () => 'no member has raised the CORRUPT alarm',

  'other-members': (facts: Of & {readonly seen: readonly string[]; readonly wanted: readonly string[] | number}) => {
    const {member, seen, wanted} = facts;
    return `${member} lists ${seen.join(', ')}, expected ${typeof wanted === 'number' ? `${wanted} members` : wanted.join(', ')}`;
  },
  'lists-differ': ({member, other}: Of & {readonly other: string}) => `${member} and ${other} list different members`,
  'added-member-unlisted': () => 'a member that was added is not listed',
  'member-unlisted': ({member}: Of) => `${member} is not in the member list`,
  'not-the-only-member': ({count}: {readonly count: number}) => `${count} members are listed instead of one`,
  'list-outdated': (facts: {readonly asked: readonly string[]; readonly peerUrl: string; readonly lacks: boolean}) => {
    const what = facts.lacks ? 'lacks a member that was added' : 'has a member that was removed';
    return `the linearizable member list of ${facts.asked.join(', ')} ${what} before the request: ${facts.peerUrl}`;
  },

  'member-did-not-end': ({member, release, expected}: Of & {readonly release: string; readonly expected: string}) =>
    `${member} (${release}) did not end with '${expected}'`,
  'member-did-not-stop': ({member, within}: Of & {readonly within: string}) =>
    `${member} did not stop within ${within} after SIGTERM`,
  'member-did-not-serve': ({member, within}: Of & {readonly within: string}) =>
    `${member} does not serve clients within ${within}`,
  'member-is-down': ({member}: Of) => `${member} is down`,
  'member-runs-already': ({member}: Of) => `${member} runs already`,
  'binary-in-use': ({member}: Of) => `${member} runs; its binary cannot be replaced`,
  'data-in-use': ({member}: Of) => `${member} runs; stop all members first`,
  'nothing-saved': ({what}: {readonly what: 'snapshot' | 'backup'}) => `no ${what} was saved`,
  'no-downgrade-enabled': () => 'no downgrade was enabled',
  'value-not-in-database': ({member}: Of) => `the database of ${member} does not have the value`,
  'no-v3-store': ({member, release}: Of & {readonly release: string}) => `${member}: etcd ${release} has no v3 store`,
  'backup-impossible': ({release, lacks}: {readonly release: string; readonly lacks: BackupLack}) =>
    ({
      tool: `etcd ${release} has no backup; 2.0 brought it`,
      'v2-backup': `etcd ${release} has no backup of its own for the v2 API; save a snapshot`,
      'with-v3': `etcdctl ${release} has no --with-v3; 3.3 brought it`,
      'free-database': 'the member runs; stop it first: --with-v3 waits until the database is free',
      'free-log': `the member runs; stop it first: etcdctl ${release} does not read a log in use`,
    })[lacks],
};

export type BackupLack = 'tool' | 'v2-backup' | 'with-v3' | 'free-database' | 'free-log';

type Name = keyof typeof STEP_FAILURES;
type FactsOf<N extends Name> = Parameters<(typeof STEP_FAILURES)[N]> extends [infer Facts] ? Facts : unknown;

export type StepFailure =
  | {readonly [N in Name]: {readonly kind: N} & FactsOf<N>}[Name]
  | {readonly kind: 'no-member-list'; readonly member: string; readonly cause: StepFailure}
  /** A wait has ended at its limit. `cause`: what was missing at the last look. */
  | {readonly kind: 'late'; readonly limitUs: number; readonly cause: StepFailure};

export function describeStepFailure(failure: StepFailure): string {
  if (failure.kind === 'late') return `after ${failure.limitUs / 1_000_000} s: ${describeStepFailure(failure.cause)}`;
  if (failure.kind === 'no-member-list')
    return `${failure.member} does not list the members: ${describeStepFailure(failure.cause)}`;
  return (STEP_FAILURES[failure.kind] as (facts: StepFailure) => string)(failure);
}

/** What tells a failure from others of its kind, for the detail of a finding. For a wait, that is what was still missing. */
export function detailOfStepFailure(failure: StepFailure): string | undefined {
  switch (failure.kind) {
    case 'late':
    case 'no-member-list':
      return kindOfStepFailure(failure.cause);
    case 'step-not-rejected':
    case 'member-did-not-end':
      return masked(failure.expected);
    case 'path-unanswered':
      return failure.path;
    case 'member-rejects':
      return failure.rpc;
    case 'member-reports-otherwise':
      return failure.what;
    case 'list-outdated':
      return failure.lacks ? 'added' : 'removed';
    case 'backup-impossible':
      return failure.lacks;
    default:
      return undefined;
  }
}

/** Its kind with its detail. */
export const kindOfStepFailure = (failure: StepFailure): string =>
  `${failure.kind} ${detailOfStepFailure(failure) ?? ''}`.trim();

/** The member that a failure is about, and what etcd said, as far as they are known. */
export function subjectOf(failure: StepFailure): {readonly member?: string; readonly error?: string} {
  return {
    ...('cause' in failure ? subjectOf(failure.cause) : {}),
    ...('member' in failure && failure.member !== undefined ? {member: failure.member} : {}),
    ...('error' in failure ? {error: failure.error} : {}),
  };
}
