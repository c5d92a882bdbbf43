// history/findings/rules/processes.ts: the rules for leaks, hangs, limits and recovered panics of real processes.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Names, type Numbers, type Rule, rule, type Subject, withDetail, withTitle} from '../rule.ts';

/** A member, or a client or proxy of etcd. */
type Process = Pick<Subject, 'member' | 'program'>;

/** A connection to the peer port has come just before. */
interface FromPeerPort {
  readonly isFromPeerPort?: boolean | undefined;
}

/** `place`: the function that has created the resource, or the name of a gauge. `count`: for each repetition. */
type Leak = Process & Names<'place' | 'action'> & Numbers<'count'>;

/** `listener`: 'client', 'peer' and so on. */
type OnListener = Names<'member' | 'listener'> & Pick<Subject, 'needsNoCertificate'>;

const who = ({member, program}: Process): string => member ?? program ?? 'a process';
const megabytes = (bytes: number): string => `${Number((bytes / 2 ** 20).toFixed(1))} MiB`;

export const TRUSTED_PEERS = '; this came from the peer port, and etcd trusts its peers';
const trustOf = ({listener, needsNoCertificate}: OnListener): string =>
  listener === 'peer' && needsNoCertificate !== true ? TRUSTED_PEERS : '';

/** For a rule whose source promises nothing, such as a limit that the release does not have. */
const asWarning = <Facts>(plain: Rule<Facts>): Rule<Facts> => ({...plain, independent: 'warning'});

/** `title`: its words, to which the detail is added. */
const named = <Facts>(plain: Rule<Facts>, title: string, detail: (facts: Facts) => string): Rule<Facts> =>
  withTitle(withDetail(plain, detail), ({program, detail: fact}) => [
    program === undefined ? title : `${program}: ${title}`,
    fact,
  ]);

const leak = (title: string, what: (facts: Leak) => string): Rule<Leak> =>
  named(
    rule(
      'leaks',
      (facts: Leak) => `${who(facts)} keeps ${what(facts)}, each time that this is repeated: ${facts.action}`,
    ),
    title,
    ({place}) => place,
  );

const more = (count: number, noun: string): string => `${count} more ${noun}${count === 1 ? '' : 's'}`;

const KEPT_IN_MEMORY = named(
  rule(
    'limits',
    (facts: OnListener & Names<'route'> & Numbers<'sentBytes' | 'grownBytes' | 'limitBytes'>) =>
      `${facts.member} read ${megabytes(facts.sentBytes)} of one request for ${facts.route} on its ${facts.listener} listener, and took ${megabytes(facts.grownBytes)} more memory, although its limit for a request is ${megabytes(facts.limitBytes)}${trustOf(facts)}`,
  ),
  'A request of unlimited size is read into memory',
  ({listener, route}) => `${route} on the ${listener} listener`,
);

export const PROCESS_RULES = {
  'goroutines-leak': leak('Goroutines leak', ({count, place}) => `${more(count, 'goroutine')}, started by ${place}`),
  'connections-leak': leak('Connections leak', ({count, place}) => `${more(count, 'connection')}, opened by ${place}`),
  'files-leak': leak('Open files leak', ({count, place}) => `${more(count, 'file')} open, opened by ${place}`),
  'memory-leaks': leak('Memory leaks', ({count, place}) => `${more(count, 'object')}, allocated by ${place}`),
  'gauge-leaks': leak(
    'A gauge does not return to its baseline',
    ({count, place}) => `${count} more in its gauge ${place}`,
  ),
  'service-hangs': named(
    rule(
      'hangs',
      ({member, service, rpc, seconds}: Names<'member' | 'service' | 'rpc'> & Numbers<'seconds'>) =>
        `the service ${service} of ${member} did not complete ${rpc} in ${seconds} s, although the faults had ended and the cluster made progress`,
    ),
    'A service hangs',
    ({service}) => service,
  ),
  'stream-without-end': named(
    rule(
      'hangs',
      (facts: Process & Names<'method'>) =>
        `${who(facts)} sent the same message of ${facts.method} again and again, and neither advanced nor ended the stream`,
    ),
    'A stream never ends',
    ({method}) => method,
  ),
  'goroutine-spins': named(
    rule(
      'hangs',
      ({member, place}: Names<'member' | 'place'>) =>
        `a goroutine of ${member} looped in ${place} without ever blocking, so etcdsim killed the member`,
    ),
    'A goroutine spins',
    ({place}) => place,
  ),
  'shutdown-hangs': withTitle(
    rule(
      'hangs',
      ({member, seconds}: Names<'member'> & Numbers<'seconds'>) => `${member} still ran ${seconds} s after SIGTERM`,
    ),
    () => ['A shutdown does not finish', undefined],
  ),
  'read-waits-for-log': asWarning(
    named(
      rule(
        'hangs',
        ({member, place}: Names<'member' | 'place'>) =>
          `while nobody read its log, ${member} completed writes, but no linearizable read: ${place} waits to log`,
      ),
      'Reads hang while the log output is blocked',
      ({place}) => place,
    ),
  ),
  'task-not-done': named(
    rule(
      'background-tasks',
      ({member, task, waitedUs}: Names<'member' | 'task'> & Numbers<'waitedUs'>) =>
        `${member} did not show ${task} in ${waitedUs / SECOND_US} s, although it was due and the cluster was healthy`,
    ),
    'A background task does not run',
    ({task}) => task,
  ),
  'task-too-early': named(
    rule(
      'background-tasks',
      ({member, task, tookUs, dueUs}: Names<'member' | 'task'> & Numbers<'tookUs' | 'dueUs'>) =>
        `${member} showed ${task} within ${(tookUs / SECOND_US).toFixed(2)} s, but it was due after ${dueUs / SECOND_US} s`,
    ),
    'A background task runs too early',
    ({task}) => task,
  ),
  'needed-wal-purged': withTitle(
    rule(
      'background-tasks',
      ({member, firstIndex, snapshotIndex}: Names<'member'> & Numbers<'firstIndex' | 'snapshotIndex'>) =>
        `${member} has purged its WAL up to index ${firstIndex}, but its last snapshot is at ${snapshotIndex}, so it cannot start again`,
    ),
    () => ['A member purges WAL files that it needs', undefined],
  ),
  'route-fails': named(
    rule(
      'api-documentation',
      (facts: Process & Names<'path'> & Numbers<'status'>) =>
        `${who(facts)} answered ${facts.path} with the status ${facts.status}, although the cluster was healthy and had no alarm`,
    ),
    'An HTTP endpoint fails',
    ({path}) => path,
  ),
  'answered-without-quorum': named(
    rule(
      'api-documentation',
      ({member, call}: Names<'member' | 'call'>) =>
        `${member} answered ${call} while no other member ran, so it could not know whether its answer was stale`,
    ),
    'A member answers without a quorum',
    ({call}) => call,
  ),
  'waits-for-quorum': named(
    rule(
      'api-documentation',
      ({member, call}: Names<'member' | 'call'>) =>
        `${member} did not answer ${call} while no other member ran, although that needs no quorum`,
    ),
    'A local call waits for a quorum',
    ({call}) => call,
  ),
  'damage-accepted': named(
    rule(
      'damaged-files',
      ({member, damage}: Names<'member' | 'damage'>) =>
        `${member} started and served clients, although it had ${damage}`,
    ),
    'A member starts on corrupt files',
    ({damage}) => damage,
  ),
  'never-at-rest': rule(
    'liveness',
    ({events, seconds}: Numbers<'events' | 'seconds'>) =>
      `the processes made more than ${events} steps within ${seconds} s, far more than their requests need, so the run was ended`,
  ),
  // The CPU time depends on the computer, so this is no verdict about etcd.
  'too-busy-to-simulate': rule(
    'not-simulated',
    ({seconds}: Numbers<'seconds'>) =>
      `the processes used more than ${seconds} s of CPU time in one second of the run, so it was ended; the record has their stacks`,
    'unknown',
  ),
  'exited-after-run': withTitle(
    withDetail(
      {
        ...rule(
          'panic',
          ({member, error, during}: Names<'member' | 'error' | 'during'> & {readonly site: string | undefined}) =>
            `${member} exited unexpectedly during ${during}: ${error}`,
        ),
        independent: 'violation',
      },
      ({site}) => site,
    ),
    ({error}) => ['A member crashed after the faults had ended', error],
  ),
  'panic-recovered': named(
    rule(
      'recovered-panic',
      (facts: Process & FromPeerPort & Names<'place'>) =>
        `${who(facts)} panicked in ${facts.place}, and recovered${facts.isFromPeerPort === true ? TRUSTED_PEERS : ''}`,
    ),
    'A panic was recovered',
    ({place}) => place,
  ),
  'request-kept-in-memory': KEPT_IN_MEMORY,
  'request-without-limit': asWarning(KEPT_IN_MEMORY),
  'half-request-kept': named(
    rule(
      'limits',
      (facts: OnListener & Names<'part'> & Numbers<'seconds'>) =>
        `${facts.member} kept a connection to its ${facts.listener} listener open for more than ${facts.seconds} s after half ${facts.part}${trustOf(facts)}`,
    ),
    'A partial request holds its connection open',
    ({listener, part}) => `${part} on the ${listener} listener`,
  ),
  'idle-connection-kept': asWarning(
    named(
      rule(
        'limits',
        (facts: OnListener & Numbers<'seconds'>) =>
          `${facts.member} kept a connection to its ${facts.listener} listener open for more than ${facts.seconds} s, although no whole request had come${trustOf(facts)}`,
      ),
      'An idle connection is never closed',
      ({listener}) => `the ${listener} listener`,
    ),
  ),
  'code-stops-retries': asWarning(
    withTitle(
      rule(
        'api-documentation',
        ({member, method, error}: Names<'member' | 'method' | 'error'>) =>
          `${member} failed ${method} with the code Unknown and "${error}"; the same request succeeded later, but clientv3 repeats such a call only after Unavailable`,
      ),
      ({error}) => ['A transient error has the gRPC code Unknown', error],
    ),
  ),
  'field-contradicts-documentation': named(
    rule(
      'api-documentation',
      ({member, method, promise}: Names<'member' | 'method' | 'promise' | 'field'>) =>
        `a response of ${member} to ${method} breaks this: ${promise}`,
    ),
    'A field contradicts its documentation',
    ({field}) => field,
  ),
};
