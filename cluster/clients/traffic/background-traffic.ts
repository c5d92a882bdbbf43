// cluster/clients/traffic/background-traffic.ts: clients that watch, hold leases or have another workload, in addition to the readers and writers of traffic.ts.
// A watcher has one watch open at a time and records what it receives, for checkers/watch. A lease holder grants leases, keeps them alive
// for a while, and revokes them or lets them expire. No keys are attached to its leases: a lease that expires changes the revision without
// a request of a client, and the checks of the history do not support that.

import type {Env} from '../../../base/env/env.ts';
import type {Deadline, Fiber} from '../../../base/env/fiber.ts';
import {after, select, sleepUs, until} from '../../../base/env/fiber.ts';
import {Promised} from '../../../base/env/sync.ts';
import type {Random} from '../../../base/random.ts';
import type {WatchLogRequest} from '../../../history/watch-log.ts';
import {Client} from '../../../server-core/client/client.ts';
import type {User} from '../../../server-core/client/credentials.ts';
import {LeaseClient} from '../../../server-core/client/lease-client.ts';
import {type KnownFields, knownFieldsOf} from '../../../server-core/mvcc/known-fields.ts';
import type {WatchRecording} from '../../evidence/record-watch.ts';
import {startRecording} from '../../evidence/record-watch.ts';
import {RecordedClient} from '../../evidence/recorded-client.ts';
import {type Cancellation, RecordedWatcher, recordWatch} from '../../evidence/recorded-watcher.ts';
import type {Recorder} from '../../evidence/recorder.ts';
import type {ClusterPort} from '../../port.ts';
import {type TrafficPlan, WORKLOAD_NAMES} from './traffic-schema.ts';
import {hasUsers, ROOT, userOfClient} from './users.ts';
import type {Workplace} from './workload.ts';
import {maySend} from './workloads/known-defects.ts';
import {PROGRAMS} from './workloads.ts';

/** Pause between two watches, or two leases, of one client. */
const PAUSE_US = 200_000;
const LEASE_TTL_SECONDS_MIN = 2;
const LEASE_TTL_SECONDS_MAX = 8;
/** How long a client keeps a watch that it cancels itself. */
const WATCH_SECONDS_MAX = 10;

/**
 * A watching client only reads, so without pings it never notices that the member lost power and its connection is dead. The API server
 * of Kubernetes sends pings too (every 30 s); this is the shortest interval that gRPC allows.
 */
const WATCHER_KEEP_ALIVE = {timeUs: 10_000_000, timeoutUs: 5_000_000, permitWithoutStream: false};

export interface BackgroundOptions {
  readonly traffic: TrafficPlan;
  /** The oldest release of the run; clients use no newer options. */
  readonly oldestRelease: string;
  /** All releases of the run. */
  readonly releases: readonly string[];
  /** Clients of the v2 API use this endpoint instead of the members. */
  readonly v2Proxy?: string | undefined;
  /** Receives the record of every watch. */
  readonly port: Pick<ClusterPort, 'nowUs' | 'watches' | 'recorder'>;
  /** Starts a program on a machine of its own, with the endpoints of the cluster; it adds its client to `clients`. */
  readonly startClient: (
    host: string,
    program: (env: Env, endpoints: readonly string[], clients: Client[]) => Fiber<void>,
  ) => void;
  readonly isHealed: () => boolean;
  /** Clients start nothing new from now on. */
  readonly isOver: () => boolean;
  /** Clients send no requests for now. */
  readonly isPaused: () => boolean;
}

/** Starts the watchers, lease holders and other workloads of a plan. */
export function startBackground(options: BackgroundOptions): void {
  const {traffic, oldestRelease, releases, port, startClient, isOver} = options;
  const {nowUs} = port;
  const {watcherCount, leaseHolderCount, keyCount, requestTimeoutUs} = traffic;
  const known = knownFieldsOf(oldestRelease);
  for (let index = 0; index < watcherCount; index++) {
    const user = userOfClient(traffic, index);
    const open = (drawn: WatchLogRequest): WatchRecording => {
      const progressNotify =
        drawn.progressNotify &&
        (drawn.startRevision === 0 || maySend('progress-from-revision', releases, port.recorder));
      return startRecording(port, index, user?.name, {...drawn, progressNotify});
    };
    startClient(`w${index + 1}`, (env, endpoints, clients) => {
      const client = new Client(env, {endpoints, requestTimeoutUs, keepAlive: WATCHER_KEEP_ALIVE, ...withUser(user)});
      clients.push(client);
      return watcherProgram(env, {client, recorder: port.recorder, keyCount, nowUs, open, isOver, known});
    });
  }
  for (let index = 0; index < leaseHolderCount; index++) {
    startClient(`l${index + 1}`, (env, endpoints, clients) => {
      const client = new Client(env, {endpoints, requestTimeoutUs, ...withUser(userOfClient(traffic, index))});
      clients.push(client);
      return leaseHolderProgram(env, client, isOver);
    });
  }
  startWorkloads(options, known);
}

const withUser = (user: User | undefined): {readonly user?: User} => (user === undefined ? {} : {user});

/** How often a client looks whether the pause is over. */
const PAUSED_US = 50_000;

function startWorkloads(options: BackgroundOptions, known: KnownFields | undefined): void {
  const {traffic, oldestRelease, releases, v2Proxy, port, startClient, isOver, isPaused, isHealed} = options;
  const noteRoot = (user: User): void => {
    port.recorder.root = user;
  };
  const root = hasUsers(traffic) ? ROOT : undefined;
  let number = traffic.clientCount;
  for (const name of WORKLOAD_NAMES) {
    const count = traffic.workloads[name] ?? 0;
    for (let index = 0; index < count; index++) {
      const ownNumber = number++;
      startClient(`${name}-${index + 1}`, (env, endpoints, clients) => {
        const connect: Workplace['connect'] = ({user = root}) => {
          const {requestTimeoutUs} = traffic;
          const as = withUser(user === 'none' ? undefined : user);
          const options = {endpoints, requestTimeoutUs, keepAlive: WATCHER_KEEP_ALIVE, ...as};
          const client = new RecordedClient(env, options, port.recorder, ownNumber, () => isPaused() && !isOver());
          clients.push(client);
          client.start();
          return client;
        };
        const pause = function* (us: number): Fiber<boolean> {
          yield* sleepUs(env.clock, us);
          while (isPaused() && !isOver()) yield* sleepUs(env.clock, PAUSED_US);
          return !isOver();
        };
        const running: Promised<void>[] = [];
        const beside: Workplace['beside'] = (fiberName, fiber) => {
          const ended = new Promised<void>();
          running.push(ended);
          const program = function* (): Fiber<void> {
            yield* fiber;
            ended.resolve();
          };
          env.spawn(fiberName, program());
        };
        const watch: Workplace['watch'] = (request, us, as) => {
          const client = connect(as);
          const recording = startRecording(port, ownNumber, client.options.user?.name, request);
          const program = function* (): Fiber<void> {
            yield* recordWatch(client.newWatcher(), recording, port.nowUs, after(env.clock, us));
            client.close();
          };
          beside('watch', program());
        };
        const watchOn: Workplace['watchOn'] = function* (watcher, request, us) {
          const recording = startRecording(port, ownNumber, root?.name, asKnown(known, request));
          yield* recordWatch(watcher, recording, port.nowUs, whileRunning(after(env.clock, us), isOver));
          return recording;
        };
        const random = env.random.stream(name);
        const given = {index, count, traffic, oldestRelease, releases, v2Proxy, known, random, noteRoot, isHealed};
        const may: Workplace['maySend'] = (avoided) => maySend(avoided, releases, port.recorder);
        const place = {
          ...given,
          hasExemptions: port.recorder.hasExemptions,
          maySend: may,
          pause,
          isOver,
          connect,
          beside,
          watch,
          watchOn,
          client: connect({}),
        };
        const program = function* (): Fiber<void> {
          yield* PROGRAMS[name](env, place);
          // The process ends with its first program.
          for (const ended of running) yield* until(ended);
        };
        return program();
      });
    }
  }
}

interface WatcherOptions {
  readonly client: Client;
  readonly recorder: Recorder;
  readonly keyCount: number;
  readonly nowUs: () => number;
  /** Starts the record of a watch. */
  readonly open: (request: WatchLogRequest) => WatchRecording;
  readonly isOver: () => boolean;
  /** Request fields that the oldest release of the run supports; undefined: all. */
  readonly known: KnownFields | undefined;
}

/** The program of one watching client: one watch after another until the run ends. */
function* watcherProgram(env: Env, options: WatcherOptions): Fiber<void> {
  const {client, recorder, keyCount, nowUs, open, isOver, known} = options;
  const random = env.random.stream('watches');
  client.start();
  let seenRevision = 0;
  while (!isOver()) {
    const recording = open(asKnown(known, drawWatch(random, keyCount, seenRevision)));
    // Some watches are cancelled, so that others start in the past. None is once the run waits for the last events.
    const isShort = random.below(2) === 0;
    const lifetime = after(env.clock, random.between(1, WATCH_SECONDS_MAX) * 1_000_000);
    yield* recordWatch(
      new RecordedWatcher(client, recorder),
      recording,
      nowUs,
      whileRunning(lifetime, () => !isShort || isOver()),
    );
    for (const entry of recording.entries) seenRevision = Math.max(seenRevision, revisionIn(entry));
    yield* sleepUs(env.clock, PAUSE_US);
  }
}

/** Ready at this time, unless the run is over then. */
const whileRunning = (end: Deadline, isOver: () => boolean): Cancellation => ({
  ready: () => !isOver() && end.ready(),
  park: (task) => !isOver() && end.park(task),
});

const revisionIn = (entry: WatchRecording['entries'][number]): number =>
  entry.kind === 'resumed' ? 0 : (entry.revision ?? 0);

/** `seenRevision`: the highest that this client has received; 0: none. */
function drawWatch(random: Random, keyCount: number, seenRevision: number): WatchLogRequest {
  const where = random.below(3) === 0 ? {key: `k${random.below(keyCount)}`} : {key: 'k', rangeEnd: 'l'};
  return {
    ...where,
    startRevision: drawStart(random, seenRevision),
    prevKv: random.below(2) === 0,
    progressNotify: random.below(2) === 0,
    filters: random.below(4) === 0 ? [random.pick(['no-put', 'no-delete'] as const)] : [],
  };
}

/** From the current revision, from the first one (which may be compacted), or from what this client saw last, as a cache does. */
function drawStart(random: Random, seenRevision: number): number {
  switch (random.below(4)) {
    case 0:
      return 1;
    case 1:
      return seenRevision === 0 ? 0 : seenRevision + 1;
    default:
      return 0;
  }
}

/** The watch without the fields that the release does not support. */
function asKnown(known: KnownFields | undefined, watch: WatchLogRequest): WatchLogRequest {
  if (known === undefined) return watch;
  return {...watch, prevKv: watch.prevKv && known.sendsPrevKv, filters: known.filtersEvents ? watch.filters : []};
}

/** The program of one client that holds leases. */
function* leaseHolderProgram(env: Env, client: Client, isOver: () => boolean): Fiber<void> {
  const random = env.random.stream('leases');
  const leases = new LeaseClient(client);
  client.start();
  while (!isOver()) {
    const ttl = random.between(LEASE_TTL_SECONDS_MIN, LEASE_TTL_SECONDS_MAX);
    const granted = yield* leases.grant(ttl);
    yield* sleepUs(env.clock, PAUSE_US);
    if (granted.kind === 'error') continue;
    const {id} = granted.response;
    const keeper = leases.keepAlive(id);
    const over = after(env.clock, random.between(1, 3 * ttl) * 1_000_000);
    for (;;) {
      const next = yield* select(env, {event: keeper.receive, over});
      if (next.kind === 'over' || next.value.kind === 'ended') break;
    }
    keeper.cancel();
    env.trace.mark('traffic: lease kept alive');
    if (random.below(2) === 0) yield* leases.revoke(id);
  }
  leases.close();
}
