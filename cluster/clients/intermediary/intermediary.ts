// cluster/clients/intermediary/intermediary.ts: the process between callers and members: etcd's Go client, or one of its proxies.
// Callers record what they see, so nothing behind it goes into the history, except for the leases that it renews by itself.
// To faults, it is a replica of a user's program. If it exits, that is a finding, and it starts again.

import {hostOf} from '../../../base/address.ts';
import {must} from '../../../base/assert.ts';
import type {Connection} from '../../../base/env/network.ts';
import {SetupProblem} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import type {DriverTime} from '../../../checkers/client/promise.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {IntermediaryName, Through} from '../../../history/through.ts';
import type {Machine} from '../../../sim/machine.ts';
import {LOOK_EVERY_US, type Phases} from '../../control/end/phases.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';
import {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import type {CallId, FaultedProgram, Replicas} from '../../evidence/program-activity.ts';
import type {ClusterPort, GuestExit, GuestProcess, Guests} from '../../port.ts';
import {TLS_PORTS} from '../../setup/member-tls.ts';
import type {GateTap} from '../outside/gate.ts';
import {ProgramConnections} from '../outside/program-connections.ts';
import type {DriverTls} from '../tls/driver-tls.ts';
import {ClientPromises} from './client-promises.ts';
import {commandOf} from './command-line.ts';
import {driverEventIn} from './driver-lines.ts';
import {demandService} from './final-read.ts';
import {OwnRenewals} from './own-renewals.ts';
import {OwnWrites} from './own-writes.ts';

/** As under systemd. */
const RESTART_US = 100_000;
const LOOK_FOR_MEMBERS_US = LOOK_EVERY_US / 5;
/** The words of Go's package flag, and of cobra. */
const REJECTS_FLAGS =
  /^(?:Error: )?(?:flag provided but not defined|unknown flag|invalid (?:argument|(?:boolean )?value)).*/m;

export interface IntermediaryOptions {
  readonly through: Through;
  /** Of the build that it comes from. */
  readonly release: string;
  /** The machines that it gets as endpoints. */
  readonly members: readonly string[];
  /** The lowest number of a client that calls through it. Default: that of the listed requests of a plan. */
  readonly firstCaller?: number;
}

export const needsBinaryFor = (program: IntermediaryName): SetupProblem =>
  new SetupProblem(`requests through ${program} need real members on the virtual clock: add --binary PATH`);

const timeOn = (machine: Machine): DriverTime => ({
  clockUs: () => machine.clock.monotonicUs(),
  freeUs: () => machine.held.freeUs(),
  stalledUs: () => machine.held.leftUs(),
  delayUs: Math.max(machine.scheduling.delayUsMax, machine.scheduling.starvedUsMax),
});

export class Intermediary implements FaultedProgram, Replicas {
  readonly name: IntermediaryName;
  readonly replicas: Replicas = this;
  readonly hosts: ReadonlySet<string>;
  /** For the driver, in a plan with TLS. It must be set before the first member serves. */
  tls: DriverTls | undefined;
  private readonly port: SimulatedCluster;
  private readonly options: IntermediaryOptions;
  private readonly guests: Guests;
  private readonly machine: Machine;
  private readonly connections: ProgramConnections;
  private readonly endListeners: ((exit: GuestExit | undefined) => void)[] = [];
  private processCount = 0;
  /** Of its latest process. */
  private serves: GuestProcess['serves'] | undefined;
  /** It doubles while processes exit before they serve, because each start takes much of a run's time. */
  private restartUs = RESTART_US;
  /** How many faults keep it down. */
  private downCount = 0;
  /** Of the process that runs, if that is the driver. */
  private promises: ClientPromises | undefined;
  private isHealed = false;

  /** It starts when the first member serves. Throws InputError. */
  constructor(port: ClusterPort, options: IntermediaryOptions) {
    const {program} = options.through;
    if (!(port instanceof SimulatedCluster) || port.guests === undefined) throw needsBinaryFor(program);
    if (port.machines.clients.program !== undefined)
      throw new SetupProblem(`a run cannot have both a program of yours and requests through ${program}`);
    this.name = program;
    this.hosts = new Set([program]);
    this.port = port;
    this.options = options;
    this.guests = port.guests;
    this.machine = port.guests.machine(program);
    this.connections = new ProgramConnections(port, this);
    port.machines.clients.rules.isOfUser = false;
    const used = options.through.flags?.['package'];
    if (used === 'cache') port.recorder.leftOut.add('members-behind-cache');
    port.recorder.through = {
      program,
      package: used,
      firstCaller: options.firstCaller,
      memberBehind: (endpoint, response) => this.memberBehind(endpoint, response),
    };
    if (program === 'grpc-proxy') port.recorder.leftOut.add('members-behind-proxy');
    // Operators restart the clients of a cluster that they have restored, because its revisions can be lower.
    port.onNewLineage(() => this.takeDown(program, 'kill')());
    this.startSoon(0);
  }

  /** Of the build that it comes from. */
  get release(): string {
    return this.options.release;
  }

  /** Its latest process has begun to accept connections. */
  get hasServed(): boolean {
    return this.serves?.ready() === true;
  }

  /** Where a caller connects who means this member. Only the driver reads the name, for calls that concern one member. */
  addressOf(member: string): string {
    const address = `${member}.${this.name}:${CLIENT_PORT}`;
    this.port.network.alias(address, `${this.name}:${CLIENT_PORT}`);
    return address;
  }

  /** Is this its name, or one of its addresses? */
  isAt(endpoint: string): boolean {
    return hostOf(endpoint).split('.').at(-1) === this.name;
  }

  /** The listener is called for each of its processes that ends, without an exit if a fault has killed it. */
  onEnd(listener: (exit: GuestExit | undefined) => void): void {
    this.endListeners.push(listener);
  }

  /** The faults have ended. */
  heal(): void {
    this.isHealed = true;
    this.promises?.heal();
  }

  /** For the end of a run in which the cluster has made progress. False: the run has ended before. */
  *finish(): Phases<boolean> {
    const {port, name} = this;
    const [member] = port.serving;
    if (member === undefined) return true;
    if (!(yield* demandService(port, name, this.addressOf(member)))) return false;
    return this.promises === undefined || (yield* this.promises.finish());
  }

  setPaused(isPaused: boolean): void {
    if (this.machine.process === undefined) return;
    if (isPaused) this.machine.pause();
    else this.machine.resume();
  }

  hold(call: CallId): () => void {
    return this.connections.hold(call);
  }

  cut(c: number): void {
    this.connections.cut(c);
  }

  refuse(call: CallId): void {
    this.connections.refuse(call);
  }

  takeDown(_replica: string, how: 'kill' | 'power-off'): () => void {
    this.downCount++;
    if (how === 'kill') this.machine.kill();
    else this.machine.powerOff();
    return () => {
      this.downCount--;
      this.startSoon(0);
    };
  }

  /** grpc-proxy answers from its cache with the header of an earlier response. */
  private memberBehind(endpoint: string, response: object): string | undefined {
    if (!this.isAt(endpoint)) return undefined;
    const id: unknown = Reflect.get(response, 'header')?.memberId;
    return (this.name === 'grpc-proxy' ? undefined : this.port.memberWithId(id)) ?? '';
  }

  private startSoon(us: number): void {
    const {port} = this;
    port.at(port.nowUs() + us, () => {
      if (this.downCount > 0 || this.machine.process !== undefined || port.hasEnded) return;
      if (port.serving.length === 0 && this.processCount === 0) this.startSoon(LOOK_FOR_MEMBERS_US);
      else this.start();
    });
  }

  private start(): void {
    const {port, name} = this;
    const {through, release, members} = this.options;
    const number = this.processCount++;
    const renewals = new OwnRenewals(port.recorder, name);
    const writes = new OwnWrites(port.recorder, number);
    const promises = name === 'clientv3' ? new ClientPromises(port, timeOn(this.machine)) : undefined;
    const tap = renewals.tap();
    this.promises = promises;
    const {serves} = this.guests.start({
      ...commandOf({...through, flags: {...this.tls?.flags, ...through.flags}}, members, release),
      givenFiles: this.tls?.files,
      host: name,
      release,
      printed: (line) => {
        const event = promises && driverEventIn(line);
        if (event === undefined) return;
        renewals.take(event);
        writes.take(event);
        must(promises, 'only the driver has events').take(event);
      },
      service: {
        dialled: (socket) => this.dialled(socket, number, tap),
        ended: (exit) => {
          renewals.end();
          writes.end();
          this.restartUs = serves.ready() ? RESTART_US : 2 * this.restartUs;
          this.ended(number, exit);
        },
      },
    });
    this.serves = serves;
    if (this.isHealed) promises?.heal();
  }

  private dialled(socket: Connection, number: number, tap: GateTap): Connection {
    const {port, machine} = this;
    const member = port.memberAt(socket.remoteAddress);
    if (member === undefined || socket.remoteAddress.endsWith(`:${TLS_PORTS.client}`)) return socket;
    const unreadable = (): void => void port.recorder.leftOut.add('model');
    return this.connections.add(socket, member, {machine, number, tap, unreadable}).connection;
  }

  /** `exit` is undefined if a fault has killed it. */
  private ended(number: number, exit: GuestExit | undefined): void {
    const {port, name: program} = this;
    this.promises = undefined;
    this.connections.ended(number);
    for (const listener of this.endListeners) listener(exit);
    const [rejection] = REJECTS_FLAGS.exec(exit?.output ?? '') ?? [];
    if (rejection !== undefined)
      port.recorder.obstacle ??= new SetupProblem(`${program} rejects its flags: ${printable(rejection)}`);
    if (exit !== undefined) {
      const {reason: error, stack} = exit;
      port.recorder.event({kind: 'note', atUs: port.nowUs(), member: program, text: `has exited: ${error}`});
      port.recorder.report(finding('intermediary-exited', {program, error, stack, atUs: port.nowUs()}));
    }
    if (rejection === undefined) this.startSoon(this.restartUs);
  }
}
