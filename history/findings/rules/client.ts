// history/findings/rules/client.ts: what etcd's Go client and its proxies promise by themselves, beyond the answers of
// members. The comment of each rule names the documentation that it comes from.
import {describeBytes} from '../../../base/byte-string.ts';
import {type Names, type Numbers, type Rule, rule, withDetail, withTitle} from '../rule.ts';

type Of = Names<'program'> & Numbers<'atUs'>;
type OfRpc = Of & Names<'rpc'>;

const seconds = (us: number): string => `${(us / 1_000_000).toFixed(1)} s`;

/** `deed` follows the name of the program in the title of a cause. */
const titled = <Facts>(deed: string, plain: Rule<Facts>): Rule<Facts> =>
  withTitle(plain, ({program, detail, error}) => [`${program} ${deed}`, detail ?? error]);

export const CLIENT_RULES = {
  /** clientv3, retry.go, isSafeRetryMutableRPC: "write-at-most-once semantics". */
  'write-repeated': titled(
    'sent a write twice',
    rule(
      'client-retries',
      ({program, rpc, firstError}: OfRpc & {readonly firstError: string | undefined}) =>
        `${program} sent ${rpc} again, although the attempt before ` +
        (firstError === undefined ? 'had succeeded' : `may have been executed: it had ended with "${firstError}"`),
    ),
  ),
  /** clientv3, retry.go, isSafeRetryImmutableRPC: reads are retried while the error is Unavailable. */
  'read-not-repeated': titled(
    'did not retry a read',
    rule(
      'client-retries',
      ({program, rpc, error}: OfRpc & Names<'error'>) => `${program} gave up ${rpc} after one attempt, with "${error}"`,
    ),
  ),
  /** etcd documentation, "etcd v3 authentication design"; clientv3, shouldRefreshToken. */
  'token-not-renewed': titled(
    'did not renew its token',
    rule(
      'client-retries',
      ({program, rpc, error}: OfRpc & Names<'error'>) =>
        `${program} has a name and a password, but returned "${error}" for ${rpc} without logging in again`,
    ),
  ),
  /** clientv3, Config.BackoffWaitBetween: the client waits before it retries an RPC. */
  'reconnects-without-pause': titled(
    'reconnects without backoff',
    withDetail(
      rule(
        'client-retries',
        ({program, rpc, count, withinUs}: OfRpc & Numbers<'count' | 'withinUs'>) =>
          `${program} opened ${rpc} ${count} times in ${Math.ceil(withinUs / 1_000)} ms, each time without a pause after it was unavailable`,
      ),
      ({rpc}) => rpc,
    ),
  ),
  /** clientv3, Watcher.Watch: it retries on recoverable errors for ever. */
  'watch-not-resumed': titled(
    'cancelled a watch on a transient error',
    rule(
      'client-recovery',
      ({program, error}: Of & Names<'error'>) => `${program} ended a watch because of a passing error: "${error}"`,
    ),
  ),
  /** clientv3, WatchResponse.Canceled: a watch that fails has a last response with an error. */
  'watch-closed-silently': titled(
    'closed a watch without an error',
    rule(
      'client-recovery',
      ({program}: Of) =>
        `${program} closed the channel of a watch without an error, although its context had not ended`,
    ),
  ),
  /** clientv3, Lease.KeepAlive: it tries to keep the lease alive for ever. */
  'keep-alive-closed-early': titled(
    'stopped keeping a lease alive',
    rule(
      'client-recovery',
      ({program, lease, leftUs}: Of & Names<'lease'> & Numbers<'leftUs'>) =>
        `${program} stopped keeping lease ${lease} alive, although that had ${seconds(leftUs)} left and its context had not ended`,
    ),
  ),
  /** etcd documentation, "etcd client design", "gRPC proxy" and "etcd gateway": each fails over to other endpoints. */
  'intermediary-unavailable': titled(
    'did not recover',
    rule(
      'client-recovery',
      ({program, seconds: waited, lastError}: Of & Numbers<'seconds'> & Names<'lastError'>) =>
        `the cluster made progress, but for ${waited} s no read through ${program} got an answer: ${lastError}`,
    ),
  ),
  /** clientv3, Watcher.Watch: cancelling the context releases the resources of a watch. */
  'cancelled-watch-remains': titled(
    'leaked a cancelled watch on the server',
    withDetail(
      rule(
        'client-cleanup',
        (facts: Of & Numbers<'servedCount' | 'wantedCount' | 'agoUs'> & {readonly wasCreated: boolean}) =>
          `the application cancelled a watch ${facts.wasCreated ? 'after' : 'during'} its creation, but ${facts.program} did not tell the member: ` +
          `${seconds(facts.agoUs)} later, the number of watches on their stream is ${facts.servedCount} instead of ${facts.wantedCount}`,
      ),
      ({wasCreated}) => (wasCreated ? 'created' : 'creating'),
    ),
  ),
  /** clientv3, Lease.KeepAlive; concurrency, Session.Done: after the channel is closed, the lease is not refreshed. */
  'abandoned-lease-renewed': titled(
    'keeps renewing an abandoned lease',
    rule(
      'client-cleanup',
      ({program, lease, agoUs}: Of & Names<'lease'> & Numbers<'agoUs'>) =>
        `${program} still renewed lease ${lease} ${seconds(agoUs)} after it had closed the last channel of its keep-alives`,
    ),
  ),
  /** concurrency, Session.Done: the channel closes when the lease expires. */
  'keep-alive-not-closed': titled(
    'did not report the end of a lease',
    rule(
      'client-cleanup',
      ({program, lease, agoUs}: Of & Names<'lease'> & Numbers<'agoUs'>) =>
        `the last renewal of lease ${lease} ran out ${seconds(agoUs)} ago, but ${program} has not closed the channel of its keep-alives`,
    ),
  ),
  /** concurrency, Mutex.Lock: if its context is cancelled, it tries to remove its entry. Campaign resigns. */
  'abandoned-key-remains': titled(
    'left the key of a cancelled waiter behind',
    withDetail(
      rule(
        'client-cleanup',
        ({program, rpc, key}: OfRpc & Names<'key'>) =>
          `the application gave up waiting in ${rpc}, but ${program} did not try to delete its key ${describeBytes(key)}`,
      ),
      ({rpc}) => rpc,
    ),
  ),
  /** clientv3, the package's documentation, Watcher.Watch and Lease.KeepAlive: calls and channels end with their contexts. */
  'context-outlived': titled(
    'ignores the cancellation of a context',
    withDetail(
      rule(
        'client-cleanup',
        ({program, what, agoUs}: Of & Names<'what'> & Numbers<'agoUs'>) =>
          `in ${program}, ${what} has not ended ${seconds(agoUs)} after its context`,
      ),
      ({what}) => what.split(' ').at(-1),
    ),
  ),
};
