// commands/serve/control/control.ts: executes commands (language.ts) and cases on a served cluster.

import {unreachable} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import {parseYamlDocuments} from '../../../base/parse-yaml.ts';
import {printable} from '../../../base/printable.ts';
import {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {INSTANT_FAULTS} from '../../../cluster/control/faults/fault-scope.ts';
import {isClientFaultKind} from '../../../cluster/control/faults/fault-settings.ts';
import {addMember, promoteMember, removeMember} from '../../../cluster/operator/procedures.ts';
import {MEMBERS_MAX} from '../../../cluster/setup/limits.ts';
import {namedReleasesOf} from '../../../history/engine.ts';
import type {Context} from '../../../library/api/cluster.ts';
import type {Duration} from '../../../library/api/duration.ts';
import {checkCaseFile} from '../../../library/file/case-file.ts';
import {play} from '../../../library/file/play.ts';
import {releaseNamed} from '../../../library/file/release-range.ts';
import {toUs} from '../../../library/run/duration.ts';
import {carryOut} from '../../../library/run/hands.ts';
import {Member} from '../../../library/run/member.ts';
import {compareReleases, isSince, releaseOf} from '../../../server-core/release/release.ts';
import type {ServedUrls} from '../api.ts';
import type {Chaos, ChaosPlan} from './chaos.ts';
import type {FaultCommand, VERBS} from './language.ts';
import {faultLine, helpLines, parseCommand} from './language.ts';
import type {Served} from './machines.ts';
import {ServedMachines} from './machines.ts';
import {routeTo, runSteps, stepsOfMove} from './operator-steps.ts';

export interface MemberStatus extends ServedUrls {
  readonly name: string;
  readonly release: string;
  readonly state: 'serving' | 'starting' | 'paused' | 'down' | 'exited';
  /** The kinds of the faults that hit it now. */
  readonly faults: readonly string[];
}

export interface Status {
  /** Null during an election. */
  readonly leader: string | null;
  /** The client URLs of all members. */
  readonly endpoints: readonly string[];
  readonly members: readonly MemberStatus[];
}

export interface ControlHooks {
  /** Receives what a scenario does. */
  say(line: string): void;
  quit(): void;
}

/** Steps that never end on their own, and that heal could not end. */
const ENDLESS_STEPS = ['chaos', 'traffic'];

const HEALTHY_US_MAX = 60 * SECOND_US;
/** Longer than the default TTL of clientv3's sessions. */
const ACTING_US_MAX = 70 * SECOND_US;

export class Control {
  /** The scenario that was started last. */
  chaos: Chaos | undefined;
  private readonly cluster: Served;
  private readonly machines: ServedMachines;
  private readonly hooks: ControlHooks;
  private readonly seed: number;
  private opened: Context | undefined;
  private isUpgrading = false;
  private isClosed = false;

  constructor(cluster: Served, seed: number, hooks: ControlHooks) {
    this.cluster = cluster;
    this.machines = new ServedMachines(cluster);
    this.seed = seed;
    this.hooks = hooks;
    const clients = cluster.port.machines?.clients;
    if (clients === undefined) return;
    clients.onFault = (text) => {
      this.chaos?.countFault();
      hooks.say(text);
    };
  }

  /** What the code of a case receives. */
  get context(): Context {
    const {cluster} = this;
    this.opened ??= {cluster, client: cluster.client(), random: Random.fromSeed(this.seed).stream('case')};
    return this.opened;
  }

  status(): Status {
    const {cluster, machines} = this;
    const members = cluster.members.map((member): MemberStatus => {
      const {name, release} = member;
      const state = member.isRunning && machines.isPaused(member) ? 'paused' : member.state.kind;
      return {name, release, state, faults: machines.faultsOn(member), ...cluster.urls(name)};
    });
    return {leader: cluster.port.leader() ?? null, endpoints: cluster.endpoints, members};
  }

  async beginChaos(plan: ChaosPlan): Promise<void> {
    const {Chaos} = await import('./chaos.ts');
    this.chaos?.stop();
    this.chaos = new Chaos(this.machines, plan, this.hooks.say);
  }

  /** Nothing more begins. */
  close(): void {
    this.isClosed = true;
    this.chaos?.stop();
  }

  /** Resolves when the command has taken effect, to what it did. Throws InputError for a wrong command, and other errors if the cluster does not do it. */
  async execute(line: string): Promise<string> {
    if (this.isClosed) throw new InputError('the run has ended');
    if (line.trimStart().startsWith('{')) return this.step(line);
    const command = parseCommand(line);
    return 'fault' in command ? this.fault(command) : this.verb(command.verb, command.words);
  }

  private async verb(verb: keyof typeof VERBS, [first = '', second]: readonly string[]): Promise<string> {
    switch (verb) {
      case 'status':
        return statusLines(this.status()).join('\n');
      case 'help':
        return helpLines().join('\n');
      case 'quit':
        this.hooks.quit();
        return 'the run ends';
      case 'mark':
      case 'fail':
        this.cluster[verb](first);
        return `${verb}: ${printable(first)}`;
      case 'sleep':
        await this.cluster.time.sleep(durationUs(first));
        return `slept ${first}`;
      case 'healthy':
        await this.machines.healthy(HEALTHY_US_MAX);
        return 'the members that should run are healthy';
      case 'login':
        // The operator of a case uses the password of root that a client has used last.
        await this.cluster.client({name: 'root', password: first}).userList();
        return 'logged in as root';
      case 'heal':
        return this.heal();
      case 'upgrade':
        return this.upgrade(this.releaseNamed(first, 'upgrade'));
      case 'add':
        return this.add(first === 'learner');
      case 'chaos':
        return this.chaosOf(first, second);
      default: {
        const release = second === undefined ? undefined : this.releaseNamed(second, verb);
        const members = await this.machines.named(first);
        await this.onMembers(verb, members, release);
        // A client can have promoted it before, so only the result is certain.
        if (verb === 'promote') return members.map(({name}) => `${name} is a voter`).join('\n');
        return `${verb} ${members.map(({name}) => name).join()}${release === undefined ? '' : ` ${release}`}`;
      }
    }
  }

  private async onMembers(
    verb: 'stop' | 'start' | 'restart' | 'resume' | 'promote' | 'remove' | 'move-leader',
    members: readonly Member[],
    release: string | undefined,
  ): Promise<void> {
    const {machines, cluster} = this;
    if (verb === 'start') {
      const down = members.filter(({isRunning}) => !isRunning);
      if (down.length === 0) throw new InputError(`${members.map(({name}) => name).join()}: not down; use restart`);
      return this.start(down, release);
    }
    if (verb === 'resume' && !members.some((member) => machines.isPaused(member)))
      throw new InputError(`${members.map(({name}) => name).join()}: not paused; heal ends all other faults`);
    if (verb === 'move-leader' && members.length > 1) throw new InputError('name one member');
    if (verb === 'remove' && cluster.members.every((member) => members.includes(member)))
      throw new InputError('a cluster needs at least one member');
    for (const member of members) {
      if (verb === 'stop' || verb === 'restart') await machines.takeDown(member, 'stop');
      else if (verb === 'resume') await member.resume();
      else if (verb === 'promote') await carryOut(promoteMember(machines.hands, member));
      else if (verb === 'remove') await carryOut(removeMember(machines.hands, member));
      else if (verb === 'move-leader') await machines.moveLeader(member);
      else unreachable(verb);
      if (verb === 'restart') await this.start([member], release);
    }
  }

  private start(members: readonly Member[], release: string | undefined): Promise<void> {
    if (release !== undefined) for (const member of members) this.machines.replaceBinary(member, release);
    return this.machines.start(members, release !== undefined);
  }

  private async fault({fault, on, from, for: time}: FaultCommand): Promise<string> {
    const {cluster, machines} = this;
    const {kind} = fault;
    const lastingUs = time === undefined ? (INSTANT_FAULTS.includes(kind) ? 0 : undefined) : durationUs(time);
    const others = from === undefined ? undefined : await machines.named(from);
    const members = await machines.named(on);
    // These end with start or resume, which the timeline then shows.
    if (lastingUs === undefined && (kind === 'kill' || kind === 'power-off' || kind === 'pause')) {
      const how = kind === 'kill' ? kind : 'powerOff';
      await Promise.all(members.map((member) => (kind === 'pause' ? member.pause() : machines.takeDown(member, how))));
    } else {
      await cluster.fault({
        ...fault,
        on: members,
        ...(others === undefined ? {} : {from: others}),
        ...(lastingUs === undefined ? {} : {for: `${lastingUs}us`}),
      });
    }
    if (isClientFaultKind(kind)) await this.untilActed();
    const links = others === undefined ? '' : ` from ${others.map(({name}) => name).join()}`;
    return faultLine(fault, members, lastingUs) + links;
  }

  /** For the fault of the program that has just begun. One that still waits for its moment needs the caller to go on. */
  private async untilActed(): Promise<void> {
    const {port, time} = this.cluster;
    const fault = port.machines?.clients.newestFault;
    await time.until(() => fault?.state !== 'acting', ACTING_US_MAX);
    if (fault?.state === 'idle') throw new Error(`the fault has no effect: ${fault.text}`);
  }

  private async heal(): Promise<string> {
    const {cluster, machines} = this;
    this.chaos?.stop();
    machines.endFaults();
    for (const member of cluster.members) if (machines.isPaused(member)) await member.resume();
    await machines.start(cluster.members);
    return 'all faults have ended, and all members run';
  }

  /** The release that decides the cluster version. */
  private get oldestRelease(): string {
    const releases = this.cluster.members.map(({release}) => release);
    return releases.reduce((a, b) => (compareReleases(releaseOf(a), releaseOf(b)) <= 0 ? a : b));
  }

  private releaseNamed(text: string, verb: string): string {
    return releaseNamed(text, verb, 'v3', namedReleasesOf(this.cluster.port.engine));
  }

  private async upgrade(release: string): Promise<string> {
    const {cluster, machines} = this;
    if (this.isUpgrading || this.chaos?.steps === 'running')
      throw new InputError('other steps are running; wait for their end');
    if (cluster.members.every((member) => member.release === release))
      throw new InputError(`all members have ${release} already`);
    const stopped = cluster.members.find((member) => machines.held.has(member));
    if (stopped !== undefined) throw new InputError(`${stopped.name} is down; start it before an upgrade`);
    this.isUpgrading = true;
    try {
      for (const next of routeTo(this.oldestRelease, release)) {
        const leader = await machines.leader();
        const members = [...cluster.members.filter((member) => member !== leader), leader];
        const order = members.filter((member) => member.release !== next).map(({name}) => name);
        await runSteps(machines, stepsOfMove(this.oldestRelease, next, order), {isWanted: () => !this.isClosed});
      }
    } finally {
      this.isUpgrading = false;
    }
    return `all members have ${release}`;
  }

  private async add(learner: boolean): Promise<string> {
    const {cluster, machines, oldestRelease} = this;
    if (learner && !isSince(oldestRelease, '3.4.0')) throw new InputError(`etcd ${oldestRelease} has no learners`);
    if (cluster.members.length >= MEMBERS_MAX) throw new InputError(`a cluster has at most ${MEMBERS_MAX} members`);
    const member = cluster.member(machines.newName());
    await carryOut(addMember(machines.hands, member, {learner}));
    machines.replaceBinary(member, oldestRelease);
    await machines.start([member]);
    return `added ${member.name} at ${cluster.urls(member.name).clientUrl}`;
  }

  private async chaosOf(scenario: string, given: string | undefined): Promise<string> {
    if (given !== undefined && !/^\d{1,15}$/.test(given)) throw new InputError(`${given}: a seed is a whole number`);
    if (this.chaos?.steps === 'running') throw new InputError('the steps of a scenario are running; heal ends them');
    const seed = given === undefined ? this.seed : Number(given);
    const {drawChaos} = await import('./chaos.ts');
    const {members, port} = this.cluster;
    const engine = port.engine.clock === 'virtual' ? port.engine : undefined;
    const plan = drawChaos({scenario, seed, members: members.length, engine, isFaultsOnly: true});
    await this.beginChaos(plan);
    return [`chaos ${scenario} ${seed}`, ...plan.notes].join('\n');
  }

  private async step(text: string): Promise<string> {
    const {steps} = checkCaseFile({title: 'command', steps: parseYamlDocuments(text, 'command')}, 'command');
    const [step = {}] = steps;
    if (ENDLESS_STEPS.some((verb) => verb in step))
      throw new InputError('this step would never end; use the command chaos, or --case');
    const {response} = await play(this.context, ['repeat' in step ? step : {...step, as: 'response'}]);
    if (response instanceof Member) return response.name;
    const isData = typeof response === 'string' || (response instanceof Object && response.constructor === Object);
    return isData ? JSON.stringify(response) : 'done';
  }
}

function durationUs(text: string): number {
  if (!/^\d{1,9}(\.\d+)?(us|ms|s|m|h)$/.test(text))
    throw new InputError(`'${text}' is not a duration; write 500ms, 5s or 2m`);
  return toUs(text as Duration, 'for');
}

/** One line for each member. */
export function statusLines({leader, members}: Status): string[] {
  return members.map(({name, release, state, faults, clientUrl, httpUrl}) => {
    const notes = [state, ...(name === leader ? ['leader'] : []), ...faults].join(', ');
    return `${name}  ${clientUrl}  ${httpUrl === undefined ? '' : `${httpUrl} (HTTP)  `}${release}  ${notes}`;
  });
}
