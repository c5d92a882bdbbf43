// server-core/server/start-lines.ts: what a member logs about its flags, its database and its ports when it starts. Seen on 3.5.16, 3.5.33, 3.6.14 and 3.7.1.
// Not modelled: fields about the build, the machine, most URLs and discovery; warnings about flags that are fields of a plan, such as --snapshot-count.
import {addressOf} from '../../base/address.ts';
import type {Backend} from '../backend/backend.ts';
import {EXPERIMENTAL, gateOfOldFlag} from '../release/feature-gates.ts';
import {isSince, minorOf, versionOf} from '../release/release.ts';
import type {ServerConfig} from './config.ts';
import {info, sizeText, tookText} from './log-lines.ts';
import type {LogLine} from './member-log.ts';
import {flagsInScope} from './qualify-flags.ts';

const DEFAULT_QUOTA_BYTES = 2 * 1024 ** 3;

/** Warnings about deprecated flags, and the configuration. etcd: etcdmain's config.parse, embed.print. */
export function* firstLines(config: ServerConfig, hasFiles: boolean): Generator<LogLine> {
  if (!isSince(config.release, '3.5.0')) return;
  for (const name of flagsInScope(config.release, config.flags).keys()) {
    const message = deprecation(config.release, name);
    if (message !== undefined) yield {level: 'warn', caller: 'etcdmain/config.go', message};
  }
  yield info('embed/etcd.go', 'starting an etcd server', undefined, configuration(config, hasFiles));
}

function configuration(config: ServerConfig, hasFiles: boolean): NonNullable<LogLine['fields']> {
  const {release, name, dataDir, tickMs, initialCluster} = config;
  const members = initialCluster.flatMap((one) => one.peerUrls.map((url) => `${one.name}=${url}`));
  const is36 = isSince(release, '3.6.0');
  return {
    'etcd-version': versionOf(release),
    'member-initialized': hasFiles,
    name,
    'data-dir': dataDir,
    'member-dir': `${dataDir}/member`,
    'force-new-cluster': config.forceNewCluster,
    'heartbeat-interval': tookText(tickMs * 1000),
    'election-timeout': tookText(tickMs * config.electionTicks * 1000),
    'snapshot-count': config.snapshotCount,
    'max-snapshots': config.maxSnapshots,
    'snapshot-catchup-entries': config.snapshotCatchUpEntries,
    'advertise-client-urls': config.clientUrls,
    'initial-cluster': hasFiles ? '' : members.sort().join(','),
    'initial-cluster-state': config.initialClusterState,
    'quota-backend-bytes': config.quotaBackendBytes || DEFAULT_QUOTA_BYTES,
    'max-request-bytes': config.maxRequestBytes,
    'pre-vote': config.preVote,
    'initial-corrupt-check': config.initialCorruptCheck,
    'corrupt-check-time-interval': tookText(config.corruptCheckMs * 1000),
    'downgrade-check-interval': tookText(config.downgradeCheckMs * 1000),
    ...(is36 ? {'max-learners': config.maxLearners, 'v2-deprecation': config.v2Deprecation} : {}),
  };
}

/** Flags that 3.6 has under two names, or as a gate too, but does not warn about. */
const NOT_WARNED = /-(lease-checkpoint(-persist)?|initial-corrupt-check|on-defrag)$/;

/** etcd: deprecatedFlags. */
function deprecation(release: string, name: string): string | undefined {
  const ends = (since: string, last: string) =>
    `--${name} is deprecated in ${since} and will be decommissioned in ${last}.`;
  if (minorOf(release) === '3.5')
    return isSince(release, '3.5.18') && /^(enable-v2$|proxy)/.test(name) ? ends('3.5', '3.6') : undefined;
  if (name === 'max-snapshots') return ends('3.6', isSince(release, '3.6.8') ? '3.8' : '3.7');
  if (name === 'v2-deprecation')
    return `--${name} is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.`;
  if (!name.startsWith(EXPERIMENTAL) || NOT_WARNED.test(name)) return undefined;
  const short = name.slice(EXPERIMENTAL.length);
  if (short === 'warning-unary-request-duration')
    return `--${name} is deprecated, and will be decommissioned in v3.7. Use --${short} instead.`;
  const gate = gateOfOldFlag(name);
  const dashes = short === 'compaction-sleep-interval' ? '' : '--';
  const instead = gate === undefined ? `${dashes}${short}` : `--feature-gates=${gate.name}=true`;
  const v = short.startsWith('compact-hash-check') ? '' : 'v';
  return `${ends(`${v}3.6`, `${v}3.7`)} Use '${instead}' instead.`;
}

/** etcd: maybeDefragBackend. */
export function skipsDefragmentation({release}: ServerConfig, backend: Backend, thresholdBytes: number): LogLine {
  const sized = (name: string, bytes: number) => ({[`${name}-bytes`]: bytes, [name]: sizeText(bytes)});
  const caller = isSince(release, '3.6.0') ? 'etcdserver/bootstrap.go' : 'etcdserver/server.go';
  return info(caller, 'Skipping defragmentation', undefined, {
    ...sized('current-db-size', backend.sizeBytes),
    ...sized('current-db-size-in-use', backend.sizeInUseBytes),
    ...sized(`${isSince(release, '3.7.0') ? '' : EXPERIMENTAL}bootstrap-defrag-threshold`, thresholdBytes),
  });
}

/** The database is older than the newest snapshot. etcd: RecoverSnapshotBackend. */
export function recoversDatabase({release}: ServerConfig, consistentIndex: number, snapshotIndex: number): LogLine {
  const message = isSince(release, '3.6.0') ? 'Recovering from snapshot backend' : undefined;
  const fields = {'consistent-index': consistentIndex, 'snapshot-index': snapshotIndex};
  return info('storage/backend.go', message, undefined, fields);
}

/** One line for each client URL. Not modelled: the field `traffic`. etcd: serveCtx.serve. */
export function servingLines({release, clientUrls}: ServerConfig): LogLine[] {
  if (!isSince(release, '3.5.0')) return [];
  return clientUrls.map((url) => {
    const how = url.startsWith('https:') ? 'securely' : 'insecurely; this is strongly discouraged!';
    return info('embed/serve.go', `serving client traffic ${how}`, undefined, {address: addressOf(url)});
  });
}
