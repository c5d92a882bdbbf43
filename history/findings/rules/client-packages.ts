// history/findings/rules/client-packages.ts: what the packages that wrap etcd's Go client promise. The comment of each rule
// names the documentation that it comes from.
import {describeBytes} from '../../../base/byte-string.ts';
import {type Names, type Numbers, rule, withDetail} from '../rule.ts';

type Of = Names<'program'> & Numbers<'atUs'>;
type OfCall = Of & Names<'name' | 'rpc' | 'key'>;
type OfAttempt = Of & Names<'isolation' | 'key'>;

export const CLIENT_PACKAGE_RULES = {
  /** leasing, the package's documentation: it is a KV, and "serves linearizable reads from a local cache". */
  'package-answer-wrong': withDetail(
    rule(
      'client-packages',
      ({name, rpc, key, seen, expected}: OfCall & Names<'seen' | 'expected' | 'part'>) =>
        `${name} answered ${rpc} of ${describeBytes(key)} with ${seen}, but no revision during the call gives that; the first gives ${expected}`,
    ),
    ({name, rpc, part}) => `${name} ${rpc} ${part}`,
  ),
  /** clientv3, KV; naming/endpoints, Manager.Update: it adds and removes endpoints atomically. */
  'package-write-missing': withDetail(
    rule(
      'client-packages',
      ({name, rpc, key}: OfCall) =>
        `${name} confirmed ${rpc} of ${describeBytes(key)}, but no revision during the call has exactly its changes`,
    ),
    ({name, rpc}) => `${name} ${rpc}`,
  ),
  /** clientv3, retry.go: "write-at-most-once semantics"; concurrency, NewSTM: an error of the function aborts it. */
  'package-write-repeated': withDetail(
    rule(
      'client-packages',
      ({name, key, value, count, allowed}: Of & Names<'name' | 'key' | 'value'> & Numbers<'count' | 'allowed'>) =>
        `${name} stored ${describeBytes(value)} in ${describeBytes(key)} at ${count} revisions, but the calls that may have done so are ${allowed}`,
    ),
    ({name}) => name,
  ),
  /** concurrency, STM.Get and Isolation: what the reads of one attempt return at each level. */
  'stm-read-wrong': withDetail(
    rule(
      'client-packages',
      ({isolation, key, how}: OfAttempt & Names<'how'>) =>
        `in an attempt of STM with ${isolation}, the read of ${describeBytes(key)} ${how}`,
    ),
    ({isolation}) => `STM ${isolation}`,
  ),
  /** concurrency, STM.Get: the key is in the read set; Isolation: SerializableSnapshot "also checks for write conflicts". */
  'stm-conflict-missed': withDetail(
    rule(
      'client-packages',
      ({isolation, key, revision, use}: OfAttempt & Numbers<'revision'> & Names<'use'>) =>
        `STM with ${isolation} committed at revision ${revision} despite a conflict on ${describeBytes(key)}, which was ${use} by another client`,
    ),
    ({isolation, use}) => `STM ${isolation}, ${use}`,
  ),
  /** concurrency, STM.Put and STM.Del. */
  'stm-write-missing': withDetail(
    rule(
      'client-packages',
      ({isolation, key, revision}: OfAttempt & Numbers<'revision'>) =>
        `STM with ${isolation} committed at revision ${revision}, but ${describeBytes(key)} does not have what it wrote last`,
    ),
    () => 'STM',
  ),
  /** naming/endpoints, Manager.List and Manager.NewWatchChannel. */
  'endpoints-never-stored': withDetail(
    rule(
      'client-packages',
      ({source, seen}: Of & Names<'source' | 'seen'>) =>
        `${source} of naming showed the endpoints [${seen}], which the store did not have at any revision since what it showed before`,
    ),
    ({source}) => `naming ${source}`,
  ),
  /** naming/endpoints, Manager.NewWatchChannel; etcd documentation, "gRPC naming and discovery". */
  'endpoints-not-updated': withDetail(
    rule(
      'client-packages',
      ({source, seen, listed}: Of & Names<'source' | 'seen' | 'listed'>) =>
        `${source} of naming is open and still shows the addresses [${seen}], but List has [${listed}]`,
    ),
    ({source}) => `naming ${source}`,
  ),
  /** clientv3, WithAttachedKeys; namespace, NewLease: it keeps the keys with its prefix, and removes that. */
  'lease-keys-wrong': withDetail(
    rule(
      'client-packages',
      ({lease, application, client}: Of & Names<'lease' | 'application' | 'client'>) =>
        `in TimeToLive of lease ${lease}, the application ${application}, but the client ${client}`,
    ),
    () => 'TimeToLive',
  ),
  /** cache, Cache.Ready and Config.InitialBackoff: it retries its watch after an error. */
  'cache-not-ready': withDetail(
    rule(
      'client-packages',
      ({forUs}: Of & Numbers<'forUs'>) =>
        `the cluster makes progress, but the cache has not been ready for ${Math.floor(forUs / 1_000_000)} s`,
    ),
    () => 'cache',
  ),
  /** ordering, NewKV: no response has a revision "less than the previous returned revision". */
  'ordering-went-back': withDetail(
    rule(
      'client-packages',
      ({rpc, revision, before}: Of & Names<'rpc'> & Numbers<'revision' | 'before'>) =>
        `ordering answered ${rpc} with revision ${revision}, although it had returned revision ${before} before the call`,
    ),
    ({rpc}) => `ordering ${rpc}`,
  ),
  /** ordering, the package's documentation and ErrNoGreaterRev: it tries other endpoints, until no member has the revision. */
  'ordering-gave-up': withDetail(
    rule(
      'client-packages',
      ({attemptCount, endpointCount}: Of & Numbers<'attemptCount' | 'endpointCount'>) =>
        `ordering said that no member has a newer revision, but it had asked only ${attemptCount} of ${endpointCount} endpoints`,
    ),
    () => 'ordering',
  ),
};
