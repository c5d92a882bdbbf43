// commands/serve/control/machines.ts: the members of a served cluster as commands and scenarios handle them: by role, and with waits that cannot hang.

import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {isClientFaultKind} from '../../../cluster/control/faults/fault-settings.ts';
import {isFailedJoin} from '../../../cluster/control/members/process-failure.ts';
import type {MemberChange} from '../../../cluster/operator/cluster-changes.ts';
import type {Hands} from '../../../cluster/operator/procedures.ts';
import type {StartOptions} from '../../../library/api/member.ts';
import type {Cluster} from '../../../library/run/cluster.ts';
import {ExitedAtStart} from '../../../library/run/errors.ts';
import {awaited, carryOut} from '../../../library/run/hands.ts';
import type {Member} from '../../../library/run/member.ts';
import {StepFailed} from '../../../library/run/step-failed.ts';
import {flagsWith, formsIn, formsOf} from '../../../server-core/release/flag-forms.ts';
import type {ServedCluster} from '../api.ts';
import type {ServedProgram} from '../session/served-program.ts';

/** A served cluster with what only this project needs. */
export type Served = Cluster &
  Pick<ServedCluster, 'urls' | 'endpoints' | 'mark' | 'fail'> & {readonly command: ServedProgram | undefined};

const LEADER_US_MAX = 10 * SECOND_US;
const SERVE_US_MAX = 30 * SECOND_US;
const JOIN_ATTEMPTS = 30;

export class ServedMachines {
  readonly cluster: Served;
  /** Stopped on purpose: the end of a scenario's fault does not start them. */
  readonly held = new Set<Member>();
  /** The hands of a case, which also keep track of learners and of members that join or leave. */
  readonly hands: Hands<Member, Promise<unknown>>;
  private readonly learners = new Set<Member>();
  /** How each added member starts for the first time. */
  private readonly joining = new Map<Member, StartOptions>();

  constructor(cluster: Served) {
    this.cluster = cluster;
    this.hands = {
      ...cluster.hands,
      change: (member, change) => awaited(this.change(member, change)),
      place: (member, membership) => {
        if (membership === 'learner') this.learners.add(member);
        else this.learners.delete(member);
        cluster.hands.place(member, membership);
      },
    };
  }

  /** `m2`, `m1,m2`, `leader`, `follower`, `followers` or `all`. Throws InputError. */
  async named(text: string): Promise<Member[]> {
    const found = new Set<Member>();
    for (const word of text.split(',')) for (const member of await this.ofWord(word)) found.add(member);
    return [...found];
  }

  private async ofWord(word: string): Promise<readonly Member[]> {
    const {members} = this.cluster;
    if (word === 'all') return members;
    if (word === 'leader') return [await this.leader()];
    if (word === 'follower' || word === 'followers') {
      const leader = await this.leader();
      const followers = members.filter((member) => member !== leader && member.isServing);
      if (followers.length === 0) throw new InputError('no follower runs');
      return word === 'follower' ? followers.slice(0, 1) : followers;
    }
    const member = [...members, ...this.joining.keys()].find(({name}) => name === word);
    if (member !== undefined) return [member];
    const names = members.map(({name}) => name).join(', ');
    throw new InputError(`there is no member '${printable(word)}'; use ${names}, leader, follower, followers or all`);
  }

  /** Seen from inside: a status request would wait for members that are paused. */
  async leader(): Promise<Member> {
    const {cluster} = this;
    await cluster.time.until(() => cluster.port.leader() !== undefined, LEADER_US_MAX);
    const name = cluster.port.leader();
    if (name === undefined) throw new StepFailed({kind: 'no-member-leads'});
    return cluster.member(name);
  }

  isPaused({name}: Member): boolean {
    return this.cluster.port.machines?.machine(name).process?.isPaused === true;
  }

  /** The kinds of the faults that hit this member now. */
  faultsOn({name}: Member): string[] {
    const starts = [...this.cluster.driver.faults.starts.values()];
    const kinds = starts.filter(({targets}) => targets.includes(name)).map(({kind}) => kind.kind);
    return kinds.filter((kind) => !isClientFaultKind(kind));
  }

  async takeDown(member: Member, how: 'stop' | 'kill' | 'powerOff'): Promise<void> {
    this.held.add(member);
    // As systemd does: a paused process handles no SIGTERM.
    if (how === 'stop' && this.isPaused(member)) await member.resume();
    await member[how]();
  }

  /** For the next start. An operator changes flags together with the binary. */
  replaceBinary(member: Member, release: string): void {
    member.configure({release});
    const forms = formsOf(member.flags).flatMap((form) =>
      /^ETCD_|:/.test(form.name) ? [form] : formsIn(member.release, form),
    );
    member.flags = flagsWith(forms);
  }

  /**
   * Starts those that are down, and waits until they serve clients, unless too few members run for that. `mayExit`: the user has chosen a binary,
   * so an exit is no finding.
   */
  async start(members: readonly Member[], mayExit = false): Promise<void> {
    for (const member of members) {
      this.held.delete(member);
      if (!member.isRunning) member.launch(this.joining.get(member));
      this.joining.delete(member);
    }
    const all = this.cluster.members;
    if (2 * all.filter((member) => member.isRunning && !this.isPaused(member)).length <= all.length) return;
    for (const member of members) await this.served(member, mayExit);
  }

  private async served(member: Member, mayExit: boolean): Promise<void> {
    const {cluster} = this;
    const {name, release} = member;
    for (let attempt = 1; ; attempt++) {
      await cluster.time.until(() => member.state.kind !== 'starting' || this.isPaused(member), SERVE_US_MAX);
      const {state} = member;
      if (state.kind === 'serving' || this.isPaused(member)) return;
      if (state.kind === 'down') throw new StepFailed({kind: 'member-is-down', member: name});
      if (state.kind === 'starting')
        throw new StepFailed({kind: 'member-did-not-serve', member: name, within: `${SERVE_US_MAX / SECOND_US}s`});
      const isTooEarly = isFailedJoin(state.message) && attempt < JOIN_ATTEMPTS;
      if (isTooEarly || mayExit) cluster.exits.acknowledge(name);
      if (!isTooEarly) throw new ExitedAtStart({member: name, release, error: state.message});
      await cluster.sleep('1s');
      if (!member.isRunning) member.launch();
    }
  }

  private async change(member: Member, change: MemberChange): Promise<void> {
    const {cluster} = this;
    if (change.kind === 'add' || change.kind === 'add-learner') {
      const others = await cluster.announce(member, {learner: change.kind === 'add-learner'});
      this.joining.set(member, {initialCluster: [...others, member], initialClusterState: 'existing'});
      return;
    }
    const wasHeld = this.held.has(member);
    if (change.kind === 'remove') {
      this.held.add(member);
      // The end of a fault would start the removed member again.
      this.endFaults(member);
    }
    try {
      // Throws if a real client has removed the member.
      await member.id();
      await carryOut(cluster.hands.change(member, change));
    } catch (error) {
      if (!wasHeld) this.held.delete(member);
      throw error;
    }
  }

  /** Of the voters that should run. A learner lists no members, and the cluster version does not rise while a member is down. */
  healthy(withinUs: number): Promise<void> {
    const {cluster} = this;
    const wanted = cluster.members.filter((member) => !this.held.has(member) && !this.learners.has(member));
    if (wanted.length === cluster.members.length) return cluster.healthy({within: `${withinUs}us`});
    const releases = Object.fromEntries(wanted.map(({name, release}) => [name, release]));
    return cluster.driver.perform({do: 'wait-serving', releases, withinUs});
  }

  /** The first of m1, m2, … that the cluster has not used. */
  newName(): string {
    const {named} = this.cluster;
    for (let number = 1; ; number++) if (!named.includes(`m${number}`)) return `m${number}`;
  }

  async moveLeader({name}: Member): Promise<void> {
    const {driver, members} = this.cluster;
    await driver.perform({do: 'move-leader', members: members.map((one) => one.name), to: name});
  }

  /** Of this member, or all. */
  endFaults(member?: Member): void {
    const {driver} = this.cluster;
    for (const [id, {targets}] of [...driver.faults.starts])
      if (member === undefined || targets.includes(member.name)) driver.perform({do: 'end-fault', id});
  }
}
