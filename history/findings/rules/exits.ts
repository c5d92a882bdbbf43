// history/findings/rules/exits.ts: the rules for processes that ended on their own, members or programs of the tester, and for their data races.
import {crashSiteOf} from '../crash-site.ts';
import {type Names, rule, withDetail, withTitle} from '../rule.ts';

interface Exit {
  readonly member: string;
  readonly error: string;
}

interface IntermediaryExit {
  readonly program: 'clientv3' | 'grpc-proxy' | 'gateway';
  readonly error: string;
  /** Of the goroutine that has panicked. */
  readonly stack: string | undefined;
  readonly atUs: number;
}

interface OnHost {
  readonly host: string;
}

export const EXIT_RULES = {
  /** `said`: the last message, with what the simulation puts before them. */
  'member-exited': withDetail(
    rule(
      'panic',
      ({
        member,
        error,
        said = error,
      }: Exit & {readonly release: string | undefined; readonly said?: string; readonly stack?: string | undefined}) =>
        `${member} exited unexpectedly: ${said}`,
    ),
    ({error, stack}) => crashSiteOf(error, stack),
  ),
  'intermediary-exited': withTitle(
    withDetail(
      rule('intermediary-crash', ({program, error}: IntermediaryExit) => `${program} exited unexpectedly: ${error}`),
      ({error, stack}) => crashSiteOf(error, stack),
    ),
    ({program, detail, error}) => [`${program} crashed${detail === undefined ? '' : ` in ${detail}`}`, error],
  ),
  'data-race': withTitle(
    rule(
      'data-race',
      ({member, later, earlier}: Names<'member' | 'later' | 'earlier'>) =>
        `${member} has a data race: nothing orders a ${later} after a ${earlier}`,
    ),
    ({expectation}) => ['Data race', expectation],
  ),
  'store-unreadable': rule(
    'panic',
    ({member, error}: Exit) => `a read of all keys of ${member} at the end of the run fails: ${error}`,
  ),
  'program-failed': rule(
    'simulator',
    ({host, thrown}: OnHost & {readonly thrown: string}) => `the program on ${host} failed: ${thrown}`,
    'error',
  ),
  'client-stopped-early': rule(
    'simulator',
    ({host}: OnHost) => `the client on ${host} stopped before the end of the run`,
    'error',
  ),
  'port-taken': rule(
    'simulator',
    ({member, error}: Exit) => `another program has taken a port of ${member} (${error}); repeat the run`,
    'error',
  ),
  'no-room-for-member': rule(
    'simulator',
    ({member, error}: Exit) =>
      `this computer has no room for the files of ${member} (${error}); each member needs at least 130 MB, so set TMPDIR to a folder that has room`,
    'error',
  ),
  'signal-from-outside': rule(
    'simulator',
    ({member, signal}: {readonly member: string; readonly signal: string}) =>
      `${member} got ${signal} from another program, or from the kernel for lack of memory; repeat the run`,
    'error',
  ),
};
