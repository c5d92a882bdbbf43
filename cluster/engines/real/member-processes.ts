// cluster/engines/real/member-processes.ts: the etcd processes of a real cluster: their ports and files, their start, and how they end.
// They bind to 127.0.0.1 only, are ended by process id, and never outlive this process (cluster/engines/binary/watchdog.ts).

import type {ChildProcess} from 'node:child_process';
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {must} from '../../../base/assert.ts';
import {InputError, MissingProgram} from '../../../base/input-error.ts';
import {distinctRaces, raceFinding} from '../../../history/findings/data-race.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {raceReportsIn} from '../../../history/findings/race-report.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';
import {LISTENER_FLAGS, LISTENER_PORTS, otherPortsOf, PAGES_PORT} from '../../../server-core/server/listeners.ts';
import {hasRaceDetector} from '../../../sim/linux/executable/go-build.ts';
import {raceVariables} from '../../../sim/linux/go-runtime/race-detector.ts';
import {withDiscovery} from '../../control/members/discovery-flag.ts';
import type {MemberEnd, MemberUrls, Signal, StartSpec} from '../../port.ts';
import {splitEnvironment} from '../../setup/environment.ts';
import {listenersOfStart} from '../../setup/start-flags.ts';
import type {MemberState} from '../../setup/states.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import {lastWordsIn, reasonIn} from '../binary/last-words.ts';
import {stackIn} from '../binary/process-output.ts';
import {realFlags} from '../binary/real-flags.ts';
import type {Watchdog} from '../binary/watchdog.ts';
import {requestDirectly} from './direct.ts';
import {isPortTaken, type ReservedPorts} from './free-ports.ts';
import type {MemberNetwork} from './member-network.ts';
import type {PrivateSite} from './private-site.ts';
import {startEtcd} from './start-etcd.ts';

export const LOOPBACK = '127.0.0.1';
/** Machines that a run can name. */
export const MACHINES_MAX = 16;
const LOOK_AGAIN_MS = 10;
const ANSWER_MS_MAX = 1_000;
/** Signals that only another process or the kernel sends. A Go program that crashes has exit code 2, or ends with SIGABRT or SIGSEGV. */
const FROM_OUTSIDE = ['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'];

interface RealMember extends MemberUrls {
  readonly name: string;
  /** peerUrl is that of a relay in front of it. */
  readonly listenPeerUrl: string;
  /** They replace those of --listen-client-http-urls and --listen-metrics-urls, which all members would share. */
  readonly otherUrls: Map<ListenerName, string>;
  /** Of the last process: ports of the simulation that are other names of a listener. */
  otherPorts: ReadonlyMap<number, ListenerName>;
  process: ChildProcess | undefined;
  /** Of the last process. */
  release: string;
  logPath: string;
  startCount: number;
  isServing: boolean;
  /** The signal that ended it on purpose. */
  takenDown: 'SIGTERM' | 'SIGKILL' | undefined;
}

/** What the processes run in, and who hears of them. */
export interface ProcessSetup {
  readonly binaries: ReadonlyMap<string, EtcdBinary>;
  /** MACHINES_MAX for peers, as many for clients, and as many for other listeners. */
  readonly reserved: ReservedPorts;
  readonly network: MemberNetwork;
  /** The working directory of the processes. */
  readonly directory: string;
  /** For data directories and logs. */
  readonly folder: string;
  readonly site?: PrivateSite | undefined;
  readonly watchdog: Watchdog;
  nowUs(): number;
  started(member: string, spec: StartSpec): void;
  ended(member: string, end: MemberEnd): void;
}

export class MemberProcesses {
  private readonly setup: ProcessSetup;
  private readonly members = new Map<string, RealMember>();
  private otherCount = 0;
  /** Of all processes that were built with -race. */
  private readonly raceLogs: {readonly member: string; readonly path: string}[] = [];
  private isClosed = false;

  constructor(setup: ProcessSetup) {
    this.setup = setup;
  }

  /** Of its last process; '' if it has had none. */
  releaseOf(name: string): string {
    return this.members.get(name)?.release ?? '';
  }

  get serving(): readonly string[] {
    return [...this.members.values()].filter(({isServing}) => isServing).map(({name}) => name);
  }

  member(name: string): RealMember {
    let member = this.members.get(name);
    if (member === undefined) {
      const index = this.members.size;
      if (index === MACHINES_MAX) throw new InputError(`${name}: a real cluster has at most ${MACHINES_MAX} machines`);
      const {ports} = this.setup.reserved;
      const [peerPort = 0, clientPort = 0] = [ports[index], ports[index + MACHINES_MAX]];
      const local = this.setup.network.addMember(name, peerPort);
      member = {
        name,
        peerUrl: this.setup.site?.peerUrlOf(name, local) ?? local,
        listenPeerUrl: `http://${LOOPBACK}:${peerPort}`,
        clientUrl: `http://${LOOPBACK}:${clientPort}`,
        otherUrls: new Map(),
        otherPorts: otherPortsOf([]),
        process: undefined,
        release: '',
        logPath: '',
        startCount: 0,
        isServing: false,
        takenDown: undefined,
      };
      this.members.set(name, member);
    }
    return member;
  }

  /** The URL of what a simulated member has at that port; undefined: no listener. */
  urlAt(name: string, port: number): string | undefined {
    const member = this.members.get(name);
    if (port === LISTENER_PORTS.peer) return this.member(name).listenPeerUrl;
    const names = ['client', 'http', 'metrics'] as const;
    const listener = names.find((one) => LISTENER_PORTS[one] === port || member?.otherPorts.get(port) === one);
    return listener === 'client' ? this.member(name).clientUrl : listener && member?.otherUrls.get(listener);
  }

  private otherUrl({name, otherUrls}: RealMember, listener: ListenerName): string {
    const known = otherUrls.get(listener);
    if (known !== undefined) return known;
    const port = this.setup.reserved.ports[2 * MACHINES_MAX + this.otherCount++];
    if (port === undefined)
      throw new InputError(`${name}: a real cluster has at most ${MACHINES_MAX} listeners for HTTP and metrics`);
    otherUrls.set(listener, `http://${LOOPBACK}:${port}`);
    return `http://${LOOPBACK}:${port}`;
  }

  /** Real members stay on this computer: their discovery service must be another member. */
  private withLocalDiscovery(spec: StartSpec): StartSpec {
    const {discovery} = spec;
    if (discovery === undefined) return spec;
    const [flag, path] = discovery.isV2 === true ? ['discovery', '/v2/keys/token'] : ['discovery-endpoints', ''];
    const endpoints = discovery.endpoints.map((url) => {
      const {hostname, pathname} = new URL(url);
      const service = this.members.get(hostname);
      if (service === undefined)
        throw new InputError(
          `--${flag}: real members do not use ${hostname}; name a member, as in http://m1:2379${path}`,
        );
      return service.clientUrl + (discovery.isV2 === true ? pathname : '');
    });
    const token = discovery.isV2 === true ? endpoints.join() : discovery.token;
    return {...spec, discovery: {...discovery, token, endpoints}};
  }

  start(name: string, given: StartSpec): void {
    const member = this.member(name);
    const atSite = {...given, flags: this.setup.site?.flagsOf(name, member.peerUrl, given) ?? given.flags};
    const spec = this.withLocalDiscovery(withDiscovery(atSite, name, member.peerUrl));
    const binary = this.setup.binaries.get(spec.release);
    if (binary === undefined) {
      throw new MissingProgram(`no binary of etcd ${spec.release}: add --real-time ${spec.release}=PATH`);
    }
    const listeners = listenersOfStart(spec);
    member.otherPorts = otherPortsOf(listeners);
    const own = listeners.flatMap(({name: listener}) =>
      listener === 'http' || listener === 'metrics'
        ? [[LISTENER_FLAGS[listener], this.otherUrl(member, listener)]]
        : [],
    );
    const flags = realFlags({...member, dataDir: this.directoryOf(name), spec, ownUrls: Object.fromEntries(own)});
    member.release = spec.release;
    member.logPath = join(this.setup.folder, `${name}.${++member.startCount}.log`);
    const {directory: cwd, watchdog} = this.setup;
    const {variables: ofFlags} = splitEnvironment(spec.flags);
    const variables = {...ofFlags, ...raceVariables(binary.path, ofFlags['GORACE'])};
    if (hasRaceDetector(binary.path)) this.raceLogs.push({member: name, path: member.logPath});
    const child = startEtcd(binary.path, flags, {cwd, variables, log: {path: member.logPath}, watchdog});
    this.setup.network.processIs(name, child.pid);
    member.process = child;
    member.isServing = false;
    member.takenDown = undefined;
    this.setup.started(name, spec);
    child.once('error', (error) => this.processEnded(member, child, error.message));
    child.once('exit', (code, signal) => {
      // etcd exits in order when it notices that it was removed from the cluster. main.startEtcdOrProxyV2, EtcdServer.Stop.
      if (code === 0) member.takenDown ??= 'SIGTERM';
      this.processEnded(member, child, signal ?? `exit code ${code}`);
    });
    void this.watchStart(member, child);
  }

  private processEnded(member: RealMember, child: ChildProcess, how: string): void {
    if (member.process !== child || this.isClosed) return;
    const {name, logPath} = member;
    member.process = undefined;
    member.isServing = false;
    this.setup.network.processIs(name, undefined);
    const atUs = this.setup.nowUs();
    // The last line of its log has nothing to do with such a signal.
    const isFromOutside = FROM_OUTSIDE.includes(how);
    const reason = () => (isFromOutside ? how : reasonIn(lastWordsIn(readFileSync(logPath, 'utf8'))) || how);
    const message = member.takenDown ?? reason();
    const {takenDown} = member;
    const end: MemberEnd =
      takenDown === undefined
        ? {how: 'panic', message, lastWords: message, hadStarted: false, ...blameFor(member, message, atUs)}
        : {how: takenDown === 'SIGTERM' ? 'stop' : 'kill', message, hadStarted: true};
    this.setup.ended(name, end);
  }

  /** The client port answers once the member has published itself. Not with /health: a member with an alarm is never healthy. */
  private async watchStart(member: RealMember, child: ChildProcess): Promise<void> {
    while (member.process === child && !this.isClosed) {
      try {
        const answer = await requestDirectly(`${this.urlAt(member.name, PAGES_PORT)}/version`, 'GET', ANSWER_MS_MAX);
        if (answer.status === 200) {
          member.isServing = member.process === child;
          return;
        }
      } catch {
        // not listening yet
      }
      await sleepMs(LOOK_AGAIN_MS);
    }
  }

  signal(name: string, signal: Signal): void {
    const member = this.member(name);
    if (signal === 'SIGTERM' || signal === 'SIGKILL') member.takenDown = signal;
    member.process?.kill(signal);
  }

  /** Undefined: the member has no process. */
  stateOf(name: string): MemberState | undefined {
    const {process: child, isServing} = this.member(name);
    return child && {kind: isServing ? 'serving' : 'starting'};
  }

  directoryOf(name: string): string {
    return join(this.setup.folder, name);
  }

  /** The log of the process that a member runs or ran last. */
  logOf(name: string): string {
    return readFileSync(must(this.members.get(name), 'no such member', {name}).logPath, 'utf8');
  }

  /** The reports have no time. */
  races(): Finding[] {
    return distinctRaces(
      this.raceLogs.flatMap(({member, path}) =>
        raceReportsIn(readFileSync(path, 'utf8').split('\n')).map((report) => raceFinding(report, {member})),
      ),
    );
  }

  /** Ends all processes and removes their files. */
  close(): void {
    this.isClosed = true;
    this.setup.watchdog.close();
    this.setup.reserved.release();
  }
}

/** Who is to blame if a member exits on its own. */
function blameFor(
  {name: member, release, logPath}: RealMember,
  error: string,
  atUs: number,
): Pick<MemberEnd, 'cause' | 'finding'> {
  if (isPortTaken(error)) return {cause: 'tester', finding: finding('port-taken', {member, error, atUs})};
  // No fault fills the disk of a real member.
  if (/no space left on device|disk quota exceeded/.test(error))
    return {cause: 'tester', finding: finding('no-room-for-member', {member, error, atUs})};
  if (FROM_OUTSIDE.includes(error))
    return {cause: 'tester', finding: finding('signal-from-outside', {member, signal: error, atUs})};
  const stack = stackIn(readFileSync(logPath, 'utf8').split('\n'));
  return {cause: 'refusal', finding: finding('member-exited', {member, release, error, stack, atUs})};
}
