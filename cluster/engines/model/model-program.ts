// cluster/engines/model/model-program.ts: the model of etcd (server-core/) as the program of all members of a cluster.

import {must} from '../../../base/assert.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {versionOf} from '../../../server-core/release/release.ts';
import {isV2Only} from '../../../server-core/release/released.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {withDiscovery} from '../../control/members/discovery-flag.ts';
import {
  CLIENT_PORT,
  DATA_DIR,
  type MemberProgram,
  PEER_PORT,
  type ProgramPlace,
} from '../../control/members/member-program.ts';
import {openOldPorts, recordRoles} from '../../control/members/start-of-0-4.ts';
import {STARTING} from '../../evidence/activities.ts';
import type {BackupSpec, MemberEnd, MigrateSpec, ModelControls, RestoreSpec, StartSpec} from '../../port.ts';
import type {DiscoveryState} from '../../setup/states.ts';
import {InsideView} from './inside-view.ts';
import {ModelMember} from './model-member.ts';
import {OfflineTools} from './offline-tools.ts';
import {processConfig} from './process-config.ts';
import {PublicDiscovery} from './public-discovery.ts';
import type {SimulatedOptions} from './simulated-options.ts';

export class ModelProgram implements MemberProgram, ModelControls {
  /** Undefined: the model's observers are switched off. */
  readonly inside: InsideView | undefined;
  private readonly cluster: ProgramPlace;
  private readonly options: SimulatedOptions;
  private readonly members = new Map<string, ModelMember>();
  private readonly discovery: PublicDiscovery;
  private readonly tools: OfflineTools;
  /** One finding for each request. */
  private readonly unsimulated = new Map<string, Finding>();

  constructor(cluster: ProgramPlace, options: SimulatedOptions) {
    this.cluster = cluster;
    this.options = options;
    this.inside = options.engine?.view === 'outside' ? undefined : new InsideView(cluster, this.members, options);
    this.discovery = new PublicDiscovery(cluster.sim);
    const machine = (name: string): Machine => this.member(name).etcd.machine;
    const {walSegmentBytes} = options;
    this.tools = new OfflineTools({machine, files: cluster.files, dataDir: DATA_DIR, walSegmentBytes});
  }

  add(machine: Machine): void {
    this.members.set(machine.name, new ModelMember(machine));
  }

  private member(name: string): ModelMember {
    // Naming a member gives it its machine.
    if (!this.members.has(name)) this.cluster.urls(name);
    return must(this.members.get(name), 'a named member has a machine');
  }

  start(name: string, given: StartSpec): void {
    const {cluster, inside} = this;
    const {recorder, nowUs} = cluster;
    const member = this.member(name);
    const spec = withDiscovery(given, name, cluster.urls(name).peerUrl);
    if (spec.discovery?.isV2 === true) this.discovery.used(spec.discovery.token, given.initialCluster.length);
    openOldPorts(cluster.sim.network, name, spec.release, {peer: PEER_PORT, client: CLIENT_PORT});
    const isOther = cluster.historyOf(name).recorder !== recorder;
    const config = processConfig(spec, this.options, {
      name,
      urls: cluster.urls(name),
      clientUrls: spec.clientUrls ?? cluster.clientUrls(name),
      log: member.log(spec, this.logOf(name, spec), nowUs),
      notSimulated: (request, part) => this.notSimulated(name, request, part),
      roles: () => (inside === undefined ? () => undefined : recordRoles(recorder, nowUs, name)),
      observer: () => (isOther ? undefined : inside?.observer(member, spec)),
    });
    member.etcd.start(config);
    inside?.states.reached('started', name);
  }

  /** For a story, the log also tells when the member serves. Releases before 3.0 have no such line. */
  private logOf(name: string, {release}: StartSpec): SimulatedOptions['log'] {
    const {log, steps} = this.options;
    if (steps === undefined || isV2Only(release)) return log;
    steps.activities.begin(name, STARTING, this.cluster.nowUs());
    return (line) => {
      if (this.isServing(name)) steps.activities.end(name, STARTING, line.atUs);
      log?.(line);
    };
  }

  terminate(name: string): void {
    this.member(name).etcd.terminate();
  }

  isServing(name: string): boolean {
    return this.member(name).etcd.isServing;
  }

  ended(name: string, end: ProcessEnd): MemberEnd | undefined {
    if (this.tools.ended(name, end)) return undefined;
    const member = this.member(name);
    const told = member.etcd.ended(end, this.cluster.place());
    member.ended(end, told.hadStarted);
    return told;
  }

  emptied(name: string): void {
    this.member(name).renew();
  }

  versionOf(release: string): string {
    return versionOf(release);
  }

  restore(name: string, snapshot: Uint8Array, spec: RestoreSpec): ReturnType<MemberProgram['restore']> {
    const begins = (): void => this.emptied(name);
    const ends = (): void => this.inside?.restored(this.member(name), snapshot, spec);
    return this.tools.restore(name, snapshot, spec, begins, ends);
  }

  migrate(name: string, spec: MigrateSpec): ReturnType<MemberProgram['migrate']> {
    return this.tools.migrate(name, spec);
  }

  backup(name: string, spec: BackupSpec): ReturnType<MemberProgram['backup']> {
    return this.tools.backup(name, spec);
  }

  setDiscovery(state: DiscoveryState): void {
    this.discovery.become(state);
  }

  notSimulated(member: string, request: string, part: string): void {
    const key = `${request} ${part}`;
    if (!this.unsimulated.has(key))
      this.unsimulated.set(key, finding('not-simulated', {member, request, part, ...this.cluster.place()}));
  }

  /** One for each request that the model could not answer. */
  get findings(): readonly Finding[] {
    return [...this.unsimulated.values()];
  }
}
