// cluster/operator/supervised.ts: the hands of a plan's operator: its members have a supervisor, which must know what should run and what may exit.

import type {Env} from '../../base/env/env.ts';
import type {Fiber, Wait} from '../../base/env/fiber.ts';
import {after, condition, select, sleepUs} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import type {Member, Membership} from '../control/members/members.ts';
import type {MigrateSpec} from '../port.ts';
import type {StepOf} from '../setup/steps/steps.ts';
import type {ClusterChanges, MemberChange} from './cluster-changes.ts';
import type {StepHands} from './execute-step.ts';
import {waitDowngradeReady} from './health.ts';
import type {MemberMachines} from './offline-tools.ts';
import {migrateOnMachine} from './offline-tools.ts';
import type {NewCluster} from './procedures.ts';

/** How long an operator waits for a member to stop in order, before SIGKILL. */
const STOP_US_MAX = 15_000_000;

/** A member that should exit on its own, and its expected message. */
interface Ending {
  readonly one: Member;
  readonly text: string;
}

export interface SupervisedOptions extends MemberMachines {
  readonly changes: ClusterChanges;
  /** Who serves clients now, by name. */
  readonly setClientEndpoints: (members: readonly string[]) => void;
  /** The end of the downgrade job is about to be requested. */
  readonly onDowngradeCancel: () => void;
  /** The operator does this itself, because what is healthy depends on its earlier steps. */
  readonly waitHealthy: (asksEach: boolean) => Fiber<StepFailure | undefined>;
}

export class Supervised implements StepHands<Member, Wait> {
  private readonly env: Env;
  private readonly options: SupervisedOptions;

  constructor(env: Env, options: SupervisedOptions) {
    this.env = env;
    this.options = options;
  }

  members(): readonly Member[] {
    return this.options.members.all;
  }

  named(name: string): Member {
    return this.options.members.named(name);
  }

  isUp(member: Member): boolean {
    return member.isUp;
  }

  change(member: Member, change: MemberChange): Fiber<StepFailure | undefined> {
    if (change.kind === 'add' || change.kind === 'add-learner') this.takeForceAway();
    return this.options.changes.member(this.env, change, () => {
      // From here on the supervisor must not restart it: it would only get the error that it was removed.
      if (change.kind === 'remove' && change.refused === undefined) member.hold();
    });
  }

  place(member: Member, membership: Membership): void {
    member.membership = membership;
    if (membership === 'outside') this.tellClients();
  }

  *awaitEnd(member: Member, limitUs: number): Fiber<void> {
    const gone = condition(this.options.members.ended, () => !member.isUp);
    yield* select(this.env, {gone, deadline: after(this.env.clock, limitUs)});
  }

  // biome-ignore lint/correctness/useYield: no step waits for a process that has no part any more
  *retire(member: Member): Fiber<void> {
    const {changes, members} = this.options;
    // Lists must still lack a member that was removed.
    if (member.membership !== 'outside') changes.forget(member.peerUrl);
    member.hold();
    members.kill(member);
    member.membership = 'outside';
  }

  // biome-ignore lint/correctness/useYield: a later step waits until the cluster is healthy
  *startCluster(first: readonly Member[], {release, isForced}: NewCluster): Fiber<undefined> {
    const {members, port} = this.options;
    port.startLineage();
    for (const member of first) {
      if (isForced) member.forcedAtUs = port.nowUs();
      if (release === undefined) continue;
      member.release = release;
      member.membership = 'voter';
      member.isInitial = true;
    }
    for (const member of first) members.letRun(member);
    this.tellClients();
    return undefined;
  }

  giveAddress({peerUrl}: Member): Fiber<StepFailure | undefined> {
    return this.options.changes.giveAddress(this.env, peerUrl);
  }

  migrate({name}: Member, spec: MigrateSpec): Fiber<StepFailure | undefined> {
    return migrateOnMachine(this.env, this.options, name, spec);
  }

  dataChanged(): void {
    this.options.port.startLineage(true);
  }

  tellClients(): void {
    const serving = this.members().filter(({isForClients}) => isForClients);
    this.options.setClientEndpoints(serving.map(({name}) => name));
  }

  /** --force-new-cluster is for one start. It stays until that start has succeeded, and must be gone before others join. */
  takeForceAway(): void {
    for (const member of this.members()) member.forcedAtUs = undefined;
  }

  *takeDown(how: 'stop' | 'kill', member: Member): Fiber<undefined> {
    const {members} = this.options;
    member.hold();
    if (how === 'stop' && member.isUp) {
      members.stop(member);
      yield* this.awaitEnd(member, STOP_US_MAX);
    }
    members.kill(member);
    // A real process ends a moment later.
    if (member.isUp) yield* this.awaitEnd(member, STOP_US_MAX);
    return undefined;
  }

  // biome-ignore lint/correctness/useYield: a binary is replaced at once
  *replaceBinary(member: Member, release: string): Fiber<StepFailure | undefined> {
    if (member.isUp) return {kind: 'binary-in-use', member: member.name};
    member.release = release;
    return undefined;
  }

  moveLeader(to: Member, refused: string | undefined): Fiber<StepFailure | undefined> {
    return this.options.changes.moveLeader(this.env, to, (name) => this.named(name).release, refused);
  }

  defragment({name}: Member): Fiber<StepFailure | undefined> {
    return this.options.changes.defragment(this.env, name);
  }

  downgrade(step: StepOf<'downgrade'>): Fiber<StepFailure | undefined> {
    if (step.action === 'cancel') this.options.onDowngradeCancel();
    return this.options.changes.downgrade(this.env, step);
  }

  *waitDowngradeReady(): Fiber<StepFailure | undefined> {
    const {changes, limitUs} = this.options;
    if (changes.job === undefined) return {kind: 'no-downgrade-enabled'};
    const running = this.members().filter(({isWanted}) => isWanted);
    return yield* waitDowngradeReady(this.env, running, changes.job, {limitUs});
  }

  waitHealthy({each = false}: StepOf<'wait-healthy'>): Fiber<StepFailure | undefined> {
    return this.options.waitHealthy(each);
  }

  *sleep(us: number): Fiber<undefined> {
    yield* sleepUs(this.env.clock, us);
    return undefined;
  }

  /** Starts a member. If etcd should reject this, or others should exit because of it, waits for that. */
  *start(member: Member, step?: StepOf<'start'>): Fiber<StepFailure | undefined> {
    if (step === undefined) {
      this.options.members.letRun(member);
      return undefined;
    }
    const {refused, ends = [], endsCountMin} = step;
    if (member.isUp) return {kind: 'member-runs-already', member: member.name};
    member.expectedEnd = undefined;
    member.endedWith = undefined;
    const own = refused === undefined ? [] : [{member: member.name, text: refused}];
    const endings = this.expectEnds([...ends, ...own]);
    this.options.members.letRun(member);
    return yield* this.waitForEnds(endings, endsCountMin);
  }

  /** From here on these members may exit on their own, with this message. */
  expectEnds(ends: readonly {readonly member: string; readonly text: string}[] = []): readonly Ending[] {
    const endings = ends.map(({member, text}) => ({one: this.options.members.named(member), text}));
    for (const {one, text} of endings) {
      one.expectedEnd = text;
      one.endedWith = undefined;
    }
    return endings;
  }

  /** Waits until this number of them has exited; default: all. */
  *waitForEnds(endings: readonly Ending[], countMin = endings.length): Fiber<StepFailure | undefined> {
    const {env, options} = this;
    const hasEnded = ({one}: Ending) => one.endedWith !== undefined;
    const isEnough = () => endings.filter(hasEnded).length >= countMin;
    const deadline = after(env.clock, options.limitUs);
    yield* select(env, {ended: condition(options.members.ended, isEnough), deadline});
    const alive = endings.find((one) => !hasEnded(one));
    if (isEnough() || alive === undefined) return undefined;
    return {kind: 'member-did-not-end', member: alive.one.name, release: alive.one.release, expected: alive.text};
  }
}
