// library/journal/driver.ts: executes the inputs of a case. Each is written to the journal first, so a replay can do the same again; nothing else
// may touch the world.

import {must} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {Promised} from '../../base/env/sync.ts';
import {resolved} from '../../base/env/sync.ts';
import type {LeaseId} from '../../base/ids.ts';
import {InputError, MissingProgram} from '../../base/input-error.ts';
import {LIMITS} from '../../base/limits.ts';
import {Gate, OUTSIDE_HOST} from '../../cluster/clients/outside/gate.ts';
import {GoPrograms} from '../../cluster/clients/outside/go-programs.ts';
import {OutsideHistory} from '../../cluster/clients/outside/history.ts';
import {withRootPassword} from '../../cluster/clients/outside/root-password.ts';
import {watchProgram} from '../../cluster/clients/outside/watch-program.ts';
import {Probe} from '../../cluster/control/end/probe.ts';
import {untilMet} from '../../cluster/control/members/expectations.ts';
import type {RecordedMember} from '../../cluster/evidence/cluster-recording.ts';
import {recordSnapshot} from '../../cluster/evidence/received-snapshot.ts';
import {ClusterChanges} from '../../cluster/operator/cluster-changes.ts';
import {flipBit} from '../../cluster/operator/damaged-data.ts';
import {waitDowngradeReady, waitHealthy, waitServing} from '../../cluster/operator/health.ts';
import type {ClusterPort, Host, StartSpec} from '../../cluster/port.ts';
import type {HttpAnswer} from '../../cluster/protocol/etcdctl/commands.ts';
import {saveSnapshot} from '../../cluster/protocol/etcdctl/commands.ts';
import {noteOfInput} from '../../history/case-steps.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {noteOf} from '../../history/notes.ts';
import {FAULT_CLIENT, PROGRAM} from '../../history/program-log.ts';
import type {MemberMessage} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {CallLog} from '../run/call-log.ts';
import {CaseIntermediary} from '../run/case-intermediary.ts';
import {tooManyCalls} from '../run/case-limits.ts';
import {ClientRoutes} from '../run/client-routes.ts';
import {Connection} from '../run/connection.ts';
import {CaseFaults} from '../run/faults.ts';
import {currentProgram} from '../run/incarnation.ts';
import type {Action, Omissions} from '../run/omissions.ts';
import {HeldRecipe} from '../run/recipe.ts';
import {userLine} from '../run/source-place.ts';
import {errorOf} from '../run/step-failed.ts';
import {CaseStream, openWatchStream, StreamRecord} from '../run/streams.ts';
import {fromBase64} from '../run/text.ts';
import type {CaseTime, Stage} from '../run/time.ts';
import type {TrafficMode} from '../run/traffic.ts';
import {startTraffic} from '../run/traffic.ts';
import {Watch} from '../run/watch.ts';
import {expectedEndpoints} from './expected-endpoints.ts';
import {httpRequest} from './http-request.ts';
import type {Results} from './input-results.ts';
import type {Input, JournalEntry, Releases} from './inputs.ts';
import {type ToolResult, toolEnded} from './offline-tool.ts';

/** How often the operator of a case looks again. */
const LOOK_EVERY_US = 20_000;
/** How long a change of the member list is repeated: a cluster that has just changed rejects the next one. */
const CHANGE_US_MAX = 30_000_000;
/** Room for the inputs that start the cluster and open clients: a case with as many requests as the limit says must run. */
const SETUP_COUNT = 100;
const CLEANUPS = /^(cancel-|end-fault|set-traffic|signal-client)/;
const NOTHING = new Uint8Array();

type Kind = Input['do'];
type Of<K extends Kind> = Extract<Input, {do: K}>;
type Handlers = {readonly [K in Kind]: (input: Of<K>) => Results[K] extends undefined ? void : Results[K]};

export interface DrivenStage extends Stage {
  /** Absent: everything that the case does is executed. */
  readonly omissions?: Omissions | undefined;
  /** Receives the entries in place of the journal in memory. */
  readonly write?: (entry: JournalEntry) => void;
  /** Says what is executed and written in place of an input: a served member has real URLs, and files that no journal may contain. */
  readonly prepare?: (input: Input) => Input;
}

export class Driver {
  readonly port: ClusterPort;
  readonly time: CaseTime;
  readonly omissions: Omissions | undefined;
  readonly journal: JournalEntry[] = [];
  readonly connections: Connection[] = [];
  readonly watches: Watch[] = [];
  private readonly streams: CaseStream[] = [];
  readonly streamRecords: StreamRecord[] = [];
  private readonly keepAlives: (() => void)[] = [];
  private readonly recipes = new Map<number, HeldRecipe>();
  private readonly snapshots: (Uint8Array | undefined)[] = [];
  /** Copied data directories. */
  private readonly copies: Promised<ToolResult>[] = [];
  private readonly traffic: ((mode: TrafficMode) => void)[] = [];
  private readonly trafficHosts: string[] = [];
  private readonly specs = new Map<string, StartSpec>();
  readonly faults: CaseFaults;
  /** Records what real clients send and receive. */
  readonly outside: OutsideHistory;
  readonly log: CallLog;
  /** The step of a case file that runs; code has none. */
  step: string | undefined;
  /** Is called when the case exceeds its limit. An error thrown to the case would not end a loop that catches errors. */
  onLimit: ((error: InputError) => void) | undefined;
  /** The run has lacked a binary. Code that retries catches this error, and would then fail for no fault of etcd. */
  missing: MissingProgram | undefined;
  /** The case has returned its result, so nothing will answer a call. */
  hasEnded = false;
  /** Undefined until a Go program starts. */
  programs: GoPrograms | undefined;
  readonly routes: ClientRoutes;
  private readonly write: (entry: JournalEntry) => void;
  private readonly prepare: DrivenStage['prepare'];
  private actionCount = 0;
  private recipeCount = 0;
  private tools: Host | undefined;
  private gate: Gate | undefined;

  constructor({port, time, omissions, write, prepare}: DrivenStage) {
    this.write = write ?? ((entry) => void this.journal.push(entry));
    this.prepare = prepare;
    this.omissions = omissions;
    this.port = port;
    this.time = time;
    this.outside = new OutsideHistory(port);
    this.faults = new CaseFaults(port, this.specs);
    this.log = new CallLog(() => port.nowUs());
    this.routes = new ClientRoutes(port, (host) => this.programs?.hosts.has(host) === true);
  }

  /** Writes the input to the journal and executes it. */
  perform<K extends Kind>(given: Of<K> & {readonly do: K}): Results[K] {
    // Cleanup code, such as afterEach() in a test, may still cancel what the case has started.
    if (!CLEANUPS.test(given.do)) this.requireRunning();
    this.time.enter();
    const input = (this.prepare?.(given) ?? given) as typeof given;
    return this.unlessOmitted(input, () => {
      this.write({...this.time.moment(), input});
      const note = noteOfInput(this.port.nowUs(), input, this.port.machines?.network.hostAt);
      if (note !== undefined) this.port.recorder.event(note);
      if (this.exceedsLimit()) this.onLimit?.(tooManyCalls(this.step ?? userLine()));
      const handler = this.handlers[input.do as K] as (input: Of<K>) => Results[K];
      try {
        return handler(input);
      } catch (error) {
        if (error instanceof MissingProgram) this.missing ??= error;
        this.time.thrown(error);
        throw error;
      }
    });
  }

  /** Throws InputError after the end of the case. Without this, the caller would wait forever. */
  requireRunning(): void {
    if (this.hasEnded)
      throw new InputError(
        'the simulation has ended; use its client and cluster only inside the function that you pass to simulate(), and await every call there',
      );
  }

  /** Counts one action; true for the first one above the limit. */
  private exceedsLimit(): boolean {
    return ++this.actionCount === LIMITS.caseCalls.value + SETUP_COUNT;
  }

  /** An operation of traffic takes as much memory as a request of the case. */
  private countTraffic(place: string | undefined): void {
    if (this.exceedsLimit()) this.onLimit?.(tooManyCalls(place));
  }

  /** Calls `act`, unless a smaller run of the case is tried without this action. */
  unlessOmitted<T>(action: Action, act: () => T): T {
    return this.omissions === undefined ? act() : this.omissions.perform(action, act);
  }

  /** Hosts of the case's clients and of its traffic. */
  get clientHosts(): readonly string[] {
    const tools = this.tools === undefined ? [] : [this.tools.name];
    const outside = this.gate === undefined ? [] : [OUTSIDE_HOST];
    return [
      ...this.connections.map(({host}) => host.name),
      ...this.trafficHosts,
      ...tools,
      ...outside,
      ...(this.programs?.hosts ?? []),
      ...(this.routes.intermediary?.process.hosts ?? []),
    ];
  }

  /** The simulated members that have files of the cluster under test. */
  running(): RecordedMember[] {
    const {inside} = this.port;
    return [...this.specs]
      .filter(([name]) => inside?.isCurrent(name) === true)
      .map(([name, {release}]) => ({name, release, server: inside?.server(name)}));
  }

  /** A number for another lock or election. */
  newRecipe(): number {
    return this.recipeCount++;
  }

  /** Returns its number. Like the user's data directories, it stays out of the journal. */
  addSnapshot(bytes: Uint8Array): number {
    return this.snapshots.push(bytes) - 1;
  }

  /** The bytes of a snapshot by its number. */
  snapshot(id: number): Uint8Array {
    const bytes = this.snapshots[id];
    if (bytes === undefined) throw new InputError(`restore: there is no snapshot ${id}; use the result of snapshot()`);
    return bytes;
  }

  private client(index: number): Connection {
    return must(this.connections[index], 'no such client', {index});
  }

  private newStreamRecord(client: number): StreamRecord {
    const record = new StreamRecord(this.client(client));
    this.streamRecords.push(record);
    return record;
  }

  private readonly handlers: Handlers = {
    'open-client': ({options}) => {
      const connection = new Connection(this, this.connections.length, this.routes.routed(options));
      currentProgram()?.clients.push(this.connections.length);
      this.connections.push(connection);
      return connection;
    },
    'signal-client': ({client, signal}) => this.client(client).signal(signal),
    'set-endpoints': (input) => this.client(input.client).setEndpoints(this.routes.routed(input).endpoints),
    call: ({do: _, client, ...call}) => this.client(client).call(call),
    watch: ({client, request, requiresLeader = false}) => {
      const id = this.watches.length;
      const watch = new Watch(this.client(client), this, {request, requiresLeader}, () =>
        this.perform({do: 'cancel-watch', id}),
      );
      this.watches.push(watch);
      return watch;
    },
    'cancel-watch': ({id}) => must(this.watches[id], 'no such watch', {id}).close(),
    'request-progress': ({client, requiresLeader}) =>
      // biome-ignore lint/correctness/useYield: nothing to wait for
      this.client(client).run('request progress', function* ({watcher}) {
        watcher.requestProgress(requiresLeader);
      }),
    'watch-stream': (input) =>
      openWatchStream(this.client(input.client), this.time, this.newStreamRecord(input.client), input),
    'open-stream': (input) => {
      const stream = new CaseStream(this.client(input.client), this.time, this.newStreamRecord(input.client), input);
      return {id: this.streams.push(stream) - 1, inbox: stream.inbox};
    },
    'send-on-stream': ({id, message}) => must(this.streams[id], 'no such stream', {id}).send(message),
    'cancel-stream': ({id}) => must(this.streams[id], 'no such stream', {id}).cancel(),
    'keep-alive-once': ({do: _, client, lease, ...settings}) =>
      this.client(client).ask('keep-alive once', ({leases}) => leases.keepAliveOnce(lease as LeaseId, settings)),
    'keep-alive': ({client, lease, requiresLeader}) => {
      const id = this.keepAlives.length;
      this.keepAlives.push(() => undefined);
      const ended = this.client(client).run('keep-alive', ({leases}) => {
        const handle = leases.keepAlive(lease as LeaseId, requiresLeader);
        this.keepAlives[id] = handle.cancel;
        return (function* () {
          for (;;) {
            const event = yield* until(handle.receive);
            if (event.kind === 'ended') return event.reason;
          }
        })();
      });
      return {id, ended};
    },
    'cancel-keep-alive': ({id}) => this.keepAlives[id]?.(),
    recipe: ({client, id, recipe, timeoutUs}) => {
      const held = this.recipes.getOrInsertComputed(id, () => new HeldRecipe());
      return this.client(client).run(recipe.step, (parts, env) => held.run(parts, env, recipe, timeoutUs));
    },
    'start-traffic': ({spec}) => {
      const place = this.step ?? userLine();
      const {hosts, setMode} = startTraffic(this.port, this.traffic.length, this.routes.routed(spec), () =>
        this.countTraffic(place),
      );
      this.trafficHosts.push(...hosts);
      return this.traffic.push(setMode) - 1;
    },
    'set-traffic': ({id, mode}) => this.traffic[id]?.(mode),
    http: (input) => {
      const isProgram = this.programs?.hosts.has(input.member.split(':', 1)[0] ?? '') === true;
      return this.operate<HttpAnswer>(httpRequest(this.port, isProgram ? undefined : this.outside, input));
    },
    'find-leader': ({members, withinUs}) => {
      const changes = this.changesThrough(() => this.servingOf(members));
      return this.operate<{leader: string}>(function* (env) {
        let leader = '';
        const look = function* (): Fiber<StepFailure | undefined> {
          leader = (yield* changes.leaderName(env)) ?? '';
          return leader === '' ? {kind: 'no-member-leads'} : undefined;
        };
        const missing = yield* untilMet(env, look, withinUs, LOOK_EVERY_US);
        return missing === undefined ? {leader} : missing;
      }).then(({leader}) => leader);
    },
    'wait-healthy': ({members, version, withinUs, releases = {}}) => {
      const running = members.map((name) => ({name}));
      const healthy = {
        ...this.serving(releases, withinUs),
        voters: running,
        running,
        listed: running.length,
        list: this.changesThrough(() => members).list,
        clusterVersion: version === '' ? undefined : version,
      };
      const look = () => this.port.inside?.recording.look(this.running());
      return this.operate<undefined>(function* (env) {
        const failure = yield* waitHealthy(env, healthy);
        // As in plans, the checks of hashes, schemas and member lists see each healthy state, also one with two releases.
        if (failure === undefined) look();
        return failure;
      });
    },
    'wait-serving': ({releases, withinUs}) =>
      this.operate<undefined>((env) => waitServing(env, this.serving(releases, withinUs))),
    'move-leader': ({members, to}) => {
      const changes = this.changesThrough(() => this.servingOf(members));
      const target = {name: to, peerUrl: this.port.urls(to).peerUrl};
      const releaseOf = (name: string) => must(this.specs.get(name), 'a leader was started', {name}).release;
      return this.operate<undefined>((env) => changes.moveLeader(env, target, releaseOf));
    },
    downgrade: ({members, request}) => {
      if (request.action === 'cancel') this.port.inside?.recording.onDowngradeCancel();
      const changes = this.changesThrough(() => this.servingOf(members));
      return this.operate<undefined>((env) => changes.downgrade(env, request));
    },
    'wait-downgrade-ready': ({members, target, withinUs}) => {
      const running = members.map((name) => ({name}));
      return this.operate<undefined>((env) =>
        waitDowngradeReady(env, running, target, {limitUs: withinUs, everyUs: LOOK_EVERY_US}),
      );
    },
    'list-members': ({members}) => {
      const [first] = this.servingOf(members);
      const {list} = this.changesThrough(() => members);
      return this.operate<readonly MemberMessage[]>(function* (env) {
        return first === undefined ? {kind: 'no-member-runs'} : yield* list(env, [first]);
      });
    },
    'change-member': ({members, change}) => {
      // One endpoint: a learner rejects these calls, and new members are the last ones.
      const changes = this.changesThrough(() => this.servingOf(members).slice(0, 1));
      return this.operate<undefined>((env) => changes.member(env, change));
    },
    backup: ({member, spec}) => {
      const done = this.port.backup(member, spec);
      const id = this.copies.push(done) - 1;
      return toolEnded(this.time, done).then(() => id);
    },
    migrate: ({member, spec}) => toolEnded(this.time, this.port.migrate(member, spec)),
    'give-address': ({member, peerUrl}) => {
      const changes = this.changesThrough(() => this.servingOf([member]));
      return this.operate<undefined>((env) => changes.giveAddress(env, peerUrl));
    },
    'save-snapshot': ({member}) => {
      const {snapshots} = this;
      const {root} = this.port.recorder;
      const id = snapshots.push(undefined) - 1;
      const caller = {recorder: this.port.historyOf(member).recorder, client: FAULT_CLIENT, user: root?.name};
      const returned = this.isRecorded ? recordSnapshot(caller) : undefined;
      return this.operate<Uint8Array>(function* (env) {
        const saved = yield* saveSnapshot(env, member, root);
        returned?.(saved);
        // Here and not in then(): a replay does not wait for promises.
        if (saved instanceof Uint8Array) snapshots[id] = saved;
        return saved;
      }).then(() => id);
    },
    'load-snapshot': ({base64}) => this.addSnapshot(fromBase64(base64)),
    restore: ({member, snapshot, spec}) =>
      toolEnded(this.time, this.port.restore(member, this.snapshot(snapshot), spec)),
    'add-machine': ({member, addresses, isOn}) => {
      if (addresses !== undefined) this.port.machines?.setAddresses(member, addresses);
      this.port.urls(member);
      if (isOn) this.port.machines?.network.hostUp(member);
    },
    start: ({member, spec}) => {
      this.specs.set(member, spec);
      this.port.start(member, spec);
    },
    signal: ({member, signal}) => this.port.signal(member, signal),
    'power-off': ({member}) => this.machine(member).powerOff(),
    'step-clock': ({member, us}) => this.machine(member).clock.stepWall(us),
    'set-discovery': ({state}) => must(this.port.model, 'the service is simulated').setDiscovery(state),
    'begin-fault': (start) => this.faults.begin(start),
    'end-fault': ({id}) => this.faults.end(id),
    'write-file': ({member, path, base64, zeroCount = 0}) => {
      const start = fromBase64(base64);
      const bytes = new Uint8Array(start.length + zeroCount);
      bytes.set(start);
      this.port.files.write(member, path, bytes);
    },
    'damage-value': ({member, value}) => {
      if (flipBit(this.port, member, value) !== undefined)
        throw new InputError(
          `damageValue: the database of ${member} does not have this value; write it, then stop() the member`,
        );
    },
    'remove-file': ({member, path}) => this.port.files.remove(member, path),
    'set-permissions': ({member, permissions}) => this.port.files.setPermissions(member, permissions),
    'copy-data': ({member}) => {
      const {files} = this.port;
      const copied = files.list(member).map((path) => [path, files.read(member, path) ?? NOTHING] as const);
      return this.copies.push(resolved(new Map(copied))) - 1;
    },
    'put-data': ({member, copy}) => {
      const {files} = this.port;
      files.remove(member, '');
      const done = this.copies[copy];
      const copied = done?.ready() === true ? done.take() : undefined;
      if (!(copied instanceof Map))
        throw new InputError(`putData: there is no copy ${copy}; use the result of copyData() or backup()`);
      for (const [path, data] of copied) files.write(member, path, data);
    },
    'new-lineage': ({isSame}) => this.port.startLineage(isSame),
    'start-intermediary': ({through, members, release}) => {
      this.routes.intermediary = new CaseIntermediary(this.port, {through, members, release});
    },
    'start-program': (start) => {
      this.programs ??= new GoPrograms(this.port, this.outside, start.name);
      return this.programs.start(start);
    },
    'signal-program': ({name, signal}) => this.programs?.signal(name, signal),
    'open-gate': () => this.openGate(),
    outside: ({input}) => {
      if (input.t === 'connect' && input.process !== undefined && this.isRecorded)
        this.outside.joined(input.c, input.process);
      if (input.t === 'connect') this.port.machines?.clients.rules.joined(input.c, input.process);
      this.openGate().apply(input);
    },
    mark: ({do: kind, ...mark}) => this.port.recorder.event(noteOf(this.port.nowUs(), PROGRAM, {kind, ...mark})),
    'follow-process': ({process, hasEnded}) => this.port.machines?.clients.rules.followed(process, hasEnded),
    'end-program': ({program}) => {
      this.port.recorder.program = {...program, endedUs: this.port.nowUs()};
    },
    probe: ({spec}) => {
      const probe = new Probe(this.port, spec);
      this.routes.intermediary?.finishAfter(probe);
      return probe;
    },
  };

  private openGate(): Gate {
    if (this.gate !== undefined) return this.gate;
    const {port} = this;
    this.gate = new Gate(port);
    this.gate.tap = withRootPassword(port.recorder, this.isRecorded ? this.outside : undefined);
    this.gate.watcher = watchProgram(port, this.gate);
    return this.gate;
  }

  /** Do the calls of real clients become a history? */
  private get isRecorded(): boolean {
    return this.port.isObserved !== false;
  }

  /** Executes a step of the operator on a machine of its own. A result with a `kind` is its failure. */
  private operate<T extends object | undefined>(program: (env: Env) => Fiber<T | StepFailure>): Promise<T> {
    this.tools ??= this.port.host('tools');
    const {promise, resolve, reject} = this.time.defer<T>();
    this.tools.spawn('operator', function* (env) {
      const result = yield* program(env);
      if (result !== undefined && 'kind' in result) reject(errorOf(result as StepFailure));
      else resolve(result as T);
    });
    return promise;
  }

  private changesThrough(endpoints: () => readonly string[]): ClusterChanges {
    return new ClusterChanges({
      endpoints,
      user: () => this.port.recorder.root,
      speaksV2: () =>
        [...this.specs].some(([name, {release}]) => isV2Only(release) && this.port.stateOf(name).kind === 'serving'),
      removals: this.port.recorder.removals,
      stepUsMax: CHANGE_US_MAX,
    });
  }

  private serving(releases: Releases, limitUs: number) {
    const endpoints = expectedEndpoints(this.port, releases, this.specs);
    return {endpoints, isGuest: true, limitUs, everyUs: LOOK_EVERY_US};
  }

  private servingOf(members: readonly string[]): readonly string[] {
    return members.filter((name) => this.port.stateOf(name).kind === 'serving');
  }

  private machine(member: string) {
    return must(this.port.machines, 'only simulated machines can do this').machine(member);
  }
}
