// server-core/server-v0/server.ts: one process of etcd 0.4: a voting member, or a standby that sends clients to the leader and waits for a free place.
// etcd 0.4: etcd/etcd.go, server/standby_server.go.

import {readWholeFile} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {select, sleepUs} from '../../base/env/fiber.ts';
import {Cell} from '../../base/env/sync.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {ServerEnded} from '../membership/process-end.ts';
import type {HttpRequest, HttpResponse} from '../v2api/http.ts';
import {errorResponse} from '../v2api/key-error.ts';
import {v2Error} from '../v2store/errors.ts';
import {ClientApi} from './client-api.ts';
import type {MachineEntry} from './cluster-client.ts';
import {ClusterClient} from './cluster-client.ts';
import type {Etcd0Config} from './config.ts';
import {limitsOf} from './config.ts';
import {Etcd0Member} from './member.ts';
import {PeerClient} from './peer-client.ts';
import {DEFAULT_SETTINGS} from './registry.ts';
import {sentTo} from './requests.ts';

/** The file `standby_info`, with the names of the Go struct. */
interface StandbyInfo {
  readonly Running: boolean;
  readonly Cluster: readonly MachineEntry[] | null;
  /** Seconds. */
  readonly SyncInterval: number;
}

export class Etcd0Server {
  readonly config: Etcd0Config;
  private readonly env: Env;
  private readonly client: PeerClient;
  private readonly admin: ClusterClient;
  /** Kept as a standby, for the index up to which it was a member. */
  private current: Etcd0Member;
  private api: ClientApi;
  private standby: StandbyInfo;
  private mode: 'member' | 'standby' = 'member';
  private readonly isReady = new Cell(false);
  private readonly stopAsked = new Cell(false);

  /** Reads the data directory and looks for the cluster; throws if etcd would not start. */
  static *start(env: Env, config: Etcd0Config): Fiber<Etcd0Server> {
    yield* env.disk.makeDirectory(config.dataDir);
    const client = new PeerClient(env);
    const admin = new ClusterClient(client, limitsOf(config).admin);
    const member = yield* Etcd0Member.open(env, config, client, admin);
    const server = new Etcd0Server(env, config, {client, admin, member, standby: yield* readStandby(env, config)});
    yield* server.findCluster();
    return server;
  }

  private constructor(
    env: Env,
    config: Etcd0Config,
    parts: {
      readonly client: PeerClient;
      readonly admin: ClusterClient;
      readonly member: Etcd0Member;
      readonly standby: StandbyInfo;
    },
  ) {
    this.env = env;
    this.config = config;
    this.client = parts.client;
    this.admin = parts.admin;
    this.current = parts.member;
    this.api = new ClientApi(parts.member);
    this.standby = parts.standby;
  }

  private *findCluster(): Fiber<void> {
    if (this.standby.Running) {
      this.mode = 'standby';
      return;
    }
    const found = yield* this.current.findCluster();
    if (found.kind === 'failed') throw new ServerEnded(found.text);
    if (found.kind === 'member') return;
    yield* this.lookAround(found.peers);
    this.mode = 'standby';
  }

  /** Undefined: it is a standby. */
  get member(): Etcd0Member | undefined {
    return this.mode === 'member' ? this.current : undefined;
  }

  /** Ready once it answers clients. */
  get published(): Waitable<boolean> {
    return this.isReady.satisfies((isReady) => isReady);
  }

  /** Requests an orderly stop. */
  stop(): void {
    this.stopAsked.set(true);
  }

  /** Until stop() is called: a member that is removed becomes a standby, and a standby with a place becomes a member. etcd 0.4: runServer. */
  *run(): Fiber<void> {
    const stopped = this.stopAsked.satisfies((isAsked) => isAsked);
    for (;;) {
      if (this.mode === 'member') {
        yield* this.current.start();
        this.isReady.set(true);
        const {removed} = this.current;
        const next = yield* select(this.env, {stopped, removed: removed.satisfies((isRemoved) => isRemoved)});
        if (next.kind === 'stopped') return yield* this.current.stop();
        yield* this.lookAround(this.current.registry.urls(this.current.raft.leader).map(({peerUrl}) => peerUrl));
        this.mode = 'standby';
      } else {
        this.isReady.set(true);
        const joinIndex = yield* this.waitForPlace();
        if (joinIndex === undefined) return;
        this.current = yield* Etcd0Member.open(this.env, this.config, this.client, this.admin);
        this.current.joinIndex = joinIndex;
        this.api = new ClientApi(this.current);
        this.mode = 'member';
      }
    }
  }

  /** A standby looks at regular intervals whether the cluster has a place. Undefined: stop() was called. etcd 0.4: monitorCluster. */
  private *waitForPlace(): Fiber<number | undefined> {
    yield* this.saveStandby({...this.standby, Running: true});
    const stopped = this.stopAsked.satisfies((isAsked) => isAsked);
    const periodUs = this.standby.SyncInterval * SECOND_US;
    for (;;) {
      const pause = this.env.spawn('standby-pause', sleepUs(this.env.clock, periodUs));
      if ((yield* select(this.env, {stopped, passed: pause.ended})).kind === 'stopped') return undefined;
      if (!(yield* this.lookAround([]))) continue;
      const joinIndex = yield* this.takePlace();
      if (joinIndex === undefined) continue;
      yield* this.saveStandby({...this.standby, Running: false});
      return joinIndex;
    }
  }

  private *takePlace(): Fiber<number | undefined> {
    const {name, peerUrl, clientUrl} = this.config;
    const machines = this.standby.Cluster ?? [];
    const {leader} = this;
    if (leader === undefined) return undefined;
    if (machines.some((machine) => machine.peerURL === peerUrl)) return this.current.raft.log.commitIndex;
    const joined = yield* this.admin.join(leader.peerURL, {name, raftURL: peerUrl, etcdURL: clientUrl}, machines);
    return typeof joined === 'number' ? joined : undefined;
  }

  private get leader(): MachineEntry | undefined {
    return this.standby.Cluster?.find(({state}) => state === 'leader');
  }

  /** Reads the member list from the members that it has listed, or from these. False: none answers. etcd 0.4: syncCluster. */
  private *lookAround(peers: readonly string[]): Fiber<boolean> {
    const known = (this.standby.Cluster ?? []).map(({peerURL}) => peerURL);
    for (const peer of [...known, ...peers]) {
      const Cluster = yield* this.admin.machines(peer);
      if (Cluster === undefined) continue;
      const settings = yield* this.admin.settings(peer);
      if (settings === undefined) continue;
      yield* this.saveStandby({...this.standby, Cluster, SyncInterval: settings.syncInterval});
      return true;
    }
    return false;
  }

  private *saveStandby(info: StandbyInfo): Fiber<void> {
    const {disk} = this.env;
    this.standby = info;
    const path = standbyPath(this.config);
    const file = yield* disk.open(`${path}.tmp`, {create: true, truncate: true});
    const {Running, Cluster, SyncInterval} = info;
    yield* file.write(0, new TextEncoder().encode(`${JSON.stringify({Running, Cluster, SyncInterval})}\n`));
    file.close();
    yield* disk.rename(`${path}.tmp`, path);
  }

  /** Answers a request on the client port. */
  *http(request: HttpRequest): Fiber<HttpResponse> {
    if (this.mode === 'member') return yield* this.api.serve(request);
    const {leader} = this;
    return leader === undefined ? errorResponse(v2Error(402, ''), {}) : sentTo(leader.clientURL, request);
  }
}

const standbyPath = ({dataDir}: Etcd0Config): string => `${dataDir}/standby_info`;

function* readStandby({disk}: Env, config: Etcd0Config): Fiber<StandbyInfo> {
  const path = standbyPath(config);
  if ((yield* disk.stat(path)) === undefined)
    return {Running: false, Cluster: null, SyncInterval: DEFAULT_SETTINGS.syncInterval};
  return JSON.parse(new TextDecoder().decode(yield* readWholeFile(disk, path))) as StandbyInfo;
}
