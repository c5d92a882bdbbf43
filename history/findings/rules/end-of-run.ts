// history/findings/rules/end-of-run.ts: the rules for progress at the end of a run, for what a case expects, and for runs that cannot be judged.
import {printable} from '../../../base/printable.ts';
import {masked} from '../masked.ts';
import {rule, withDetail} from '../rule.ts';

/** The error that clients received most often; absent: they received no response. */
export interface FrequentError {
  readonly error?: string | undefined;
  readonly errorCount: number;
  readonly errorTotal: number;
}

interface Standstill extends FrequentError {
  readonly seconds: number;
}

export type RequestKind = 'write' | 'read';

const sinceHealed = ({seconds, error, errorCount, errorTotal}: Standstill): string =>
  `in the ${seconds} s after the last fault ended; ${
    error === undefined
      ? 'these clients received no response'
      : `the most frequent error was "${error}" (${errorCount} of ${errorTotal})`
  }`;

interface ProgramEnd {
  readonly name: string;
  readonly exitCode: number;
  readonly signal: string | undefined;
  /** The text of its last mark. */
  readonly mark: string | undefined;
}

function describeProgramEnd({name, exitCode, signal, mark}: ProgramEnd): string {
  const how = signal === undefined ? `failed with exit code ${exitCode}` : `was ended by ${signal}`;
  return printable(`your program (${name}) ${how}${mark === undefined ? '' : `, after the mark "${mark}"`}`);
}

/** The text of an error that was thrown. */
interface Thrown {
  readonly thrown: string;
}

/** How often a recorded failure was searched for. */
export interface FailureSearch {
  readonly recordedSeed: number;
  readonly seedsTried: number;
}

/** The start of what is said about a recorded failure that is absent. */
export const describeAbsence = ({recordedSeed, seedsTried}: FailureSearch): string =>
  `The recorded failure does not recur with seed ${recordedSeed}${
    seedsTried === 0 ? '' : ` or ${seedsTried} other ${seedsTried === 1 ? 'seed' : 'seeds'}`
  }`;

export const describeNotFound = (search: FailureSearch): string =>
  `${describeAbsence(search)}: unknown. This does not show that it is fixed.`;

export const END_OF_RUN_RULES = {
  'no-leader': rule('liveness', (facts: Standstill) => `the cluster had no leader ${sinceHealed(facts)}`),
  'clients-without-progress': withDetail(
    rule(
      'liveness',
      (facts: Standstill & {readonly request: RequestKind; readonly waiting: number; readonly clients: number}) =>
        `${facts.waiting} of ${facts.clients} clients had no successful ${facts.request} ${sinceHealed(facts)}`,
    ),
    ({request}) => request,
  ),
  'v2-client-without-progress': withDetail(
    rule(
      'liveness',
      (facts: Standstill & {readonly request: RequestKind}) =>
        `a client of the v2 API had no successful ${facts.request} ${sinceHealed(facts)}`,
    ),
    ({request}) => request,
  ),
  'member-without-progress': withDetail(
    rule(
      'liveness',
      (facts: {
        readonly member: string;
        readonly request: RequestKind;
        readonly seconds: number;
        readonly error?: string | undefined;
      }) =>
        `${facts.member} completed no ${facts.request} in the ${facts.seconds} s after the case and its faults ended, although a quorum was running; ${
          facts.error === undefined ? 'it did not respond' : `the last error was "${facts.error}"`
        }`,
    ),
    ({request}) => request,
  ),
  'rejected-without-reason': rule(
    'liveness',
    ({error, count}: {readonly error: string; readonly count: number}) =>
      `${count} ${count === 1 ? 'request was' : 'requests were'} rejected with "${error}", although the limit that the flags set was not reached`,
  ),
  'kind-never-succeeds': withDetail(
    rule(
      'liveness',
      (facts: {
        readonly request: string;
        readonly count: number;
        readonly total: number;
        readonly error?: string | undefined;
      }) =>
        `none of ${facts.total} ${facts.request} requests succeeded, although other requests did; ${facts.count} of them failed without any fault, the first ${
          facts.error === undefined ? 'without a response' : `with "${facts.error}"`
        }`,
    ),
    ({request}) => request,
  ),
  'progress-too-late': rule(
    'liveness',
    ({seconds}: {readonly seconds: number}) => `progress took more than ${seconds} s`,
  ),
  'members-not-idle': rule(
    'liveness',
    ({seconds}: {readonly seconds: number}) =>
      `members did not reach the same applied index within ${seconds} s after the last operation`,
  ),
  'no-proxy-fallback': rule(
    'cluster-life',
    ({member}: {readonly member: string}) =>
      `${member} has started with the discovery token of a full cluster, but has not become a proxy`,
  ),
  'case-failed': rule('expectation', ({thrown}: Thrown) => thrown),
  'case-mistake': rule('expectation', ({thrown}: Thrown) => thrown, 'unknown'),
  'case-needs-simulation': rule('expectation', ({thrown}: Thrown) => thrown, 'unknown'),
  'user-program-failed': rule('program', describeProgramEnd),
  'test-failed': rule('program', ({test, source, error}: Readonly<Record<'test' | 'source' | 'error', string>>) =>
    printable(`${test} failed${source === '' ? '' : ` at ${source}`}: ${error}`),
  ),
  'test-not-run': rule(
    'program',
    ({test, why}: Readonly<Record<'test' | 'why', string>>) => printable(`${test} was not tested: ${why}`),
    'unknown',
  ),
  'program-without-requests': rule(
    'program',
    ({name}: Pick<ProgramEnd, 'name'>) =>
      printable(
        `your program (${name}) passed without a request to etcd's API; it finds the members in ETCDCTL_ENDPOINTS`,
      ),
    'unknown',
  ),
  'program-without-faults': rule(
    'program',
    ({name}: Pick<ProgramEnd, 'name'>) =>
      printable(`your program (${name}) passed before any fault acted; let it run longer, as with -test.count`),
    'unknown',
  ),
  'user-reported-failure': withDetail(
    rule('program', ({text}: {readonly text: string}) => `your program reports a failure: ${printable(text)}`),
    ({text}) => masked(text),
  ),
  'simulator-failed': rule('simulator', ({thrown}: Thrown) => thrown, 'error'),
  'runs-differ': rule(
    'determinism',
    ({digest, otherDigest}: {readonly digest: string; readonly otherDigest: string}) =>
      `two runs of this seed differ: digests ${digest} and ${otherDigest}`,
    'error',
  ),
  'run-differs-from-record': rule(
    'determinism',
    ({recordedDigest}: {readonly recordedDigest: string}) => `the record has digest ${recordedDigest}`,
    'error',
  ),
  'recorded-failure-not-found': rule('recorded-failure', describeNotFound, 'unknown'),
  'run-checked-in-part': rule(
    'run-size',
    ({seconds, why}: {readonly seconds: number; readonly why: string}) =>
      `only the first ${seconds} s of this run were checked: ${why}`,
    'unknown',
  ),
  'inputs-without-case': rule(
    'recorded-failure',
    (_facts: object) => 'the recorded inputs cannot be judged without their case',
    'unknown',
  ),
};
