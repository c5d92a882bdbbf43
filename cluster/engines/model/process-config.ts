// cluster/engines/model/process-config.ts: the configuration of one simulated etcd process, from the way it is started and the options of its cluster.
import {SCHEDULE_VERSION} from '../../../base/schedule-version.ts';
import {buildOf, isOf0} from '../../../server-core/release/release.ts';
import {qualifyServerConfig} from '../../../server-core/server/config.ts';
import type {MemberLog} from '../../../server-core/server/member-log.ts';
import type {ServerObserver} from '../../../server-core/server/observer.ts';
import {CLIENT_PORT, DATA_DIR, PEER_PORT} from '../../control/members/member-program.ts';
import {configOf0, type recordRoles} from '../../control/members/start-of-0-4.ts';
import type {MemberUrls, StartSpec} from '../../port.ts';
import {configOfFlags} from '../../setup/start-flags.ts';
import type {ModelEtcd} from './model-etcd.ts';
import type {SimulatedOptions} from './simulated-options.ts';

/** bcrypt with its default cost takes real seconds and changes no answer. */
const BCRYPT_COST = 4;

/** What a process gets from its member. */
interface ProcessPlace {
  readonly name: string;
  readonly urls: MemberUrls;
  readonly clientUrls: readonly string[];
  readonly log: MemberLog | undefined;
  readonly notSimulated: (request: string, part: string) => void;
  /** Only one of them is called: 0.4 reports its roles, and newer releases have an observer. */
  roles(): ReturnType<typeof recordRoles>;
  observer(): ServerObserver | undefined;
}

export function processConfig(
  spec: StartSpec,
  options: SimulatedOptions,
  member: ProcessPlace,
): Parameters<ModelEtcd['start']>[0] {
  const {keyFiles, walSegmentBytes, purgeUs, defects, fixes = []} = options;
  const {release, flags, initialCluster, initialClusterState, forceNewCluster, discovery} = spec;
  const {name, log, notSimulated, clientUrls} = member;
  const place = {dataDir: DATA_DIR, peerPort: PEER_PORT, clientPort: CLIENT_PORT, log, notSimulated};
  const build = buildOf(release, fixes);
  if (isOf0(release))
    return configOf0({...spec, release: build}, {...place, name, ...member.urls, roleChanged: member.roles()});
  const config = qualifyServerConfig({
    bcryptCost: BCRYPT_COST,
    ...(keyFiles === undefined ? {} : {authKeys: keyFiles}),
    ...(walSegmentBytes === undefined ? {} : {walSegmentBytes}),
    ...(purgeUs === undefined ? {} : {purgeUs}),
    ...(defects === undefined ? {} : {defects}),
    removalCanRace: (options.engine?.schedule ?? SCHEDULE_VERSION) > 1,
    name,
    ...configOfFlags(release, flags),
    ...options.overrides,
    ...place,
    release: build,
    discovery,
    clientUrls,
    initialCluster: initialCluster.map((one) => ({
      name: one.name,
      peerUrls: [one.peerUrl, ...(one.otherPeerUrls ?? [])],
    })),
    initialClusterState,
    forceNewCluster,
    observer: member.observer(),
  });
  config.observer?.configured?.(config);
  return config;
}
