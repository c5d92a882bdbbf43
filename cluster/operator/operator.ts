// cluster/operator/operator.ts: executes the steps of a plan, like an administrator with etcdctl, curl and a shell on
// every machine. A fiber on a separate machine. Calls go over the network; processes and binaries are handled on the
// members' machines. A step that does not succeed in time, or that succeeds although an error is expected, is a finding
// and ends the run.

import {InputError} from '../../base/input-error.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber} from '../../env/fiber.ts';
import {after, condition, select, sleepUs} from '../../env/fiber.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {stepNote} from '../../history/notes.ts';
import {describeStep} from '../../history/operator-step.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {WrongResult} from '../audit/expect.ts';
import {runAudit} from '../audit/run-audit.ts';
import {saveSnapshot} from '../etcdctl/commands.ts';
import {
  clusterVersionWanted,
  describeMember,
  LOOK_EVERY_US,
  missingClusterVersion,
  missingHealth,
  missingMembers,
  missingReleases,
  missingStorageVersion,
  untilMet,
} from '../members/expectations.ts';
import type {Member} from '../members/members.ts';
import type {ListedMember} from '../port.ts';
import type {Step, StepOf} from '../steps/steps.ts';
import {joinersOf, nameInStep} from '../steps/steps.ts';
import {ClusterChanges} from './cluster-changes.ts';
import {damageValue, disarmAlarms, waitForCorruptAlarm} from './damaged-data.ts';
import {settledLook} from './look.ts';
import type {Backup, Machines} from './offline-steps.ts';
import {migrate, restoreOnMachine, saveBackup} from './offline-steps.ts';
import type {OperatorOptions, SeenStep} from './operator-options.ts';
import type {WriteOptions} from './operator-writes.ts';
import {spendRevisions} from './operator-writes.ts';

/** How long a step may take, without and with faults around it. */
const STEP_US_MAX = 20_000_000;
const STEP_US_MAX_WITH_FAULTS = 90_000_000;
/** How long an operator waits for a member to stop in order, before SIGKILL. */
const STOP_US_MAX = 15_000_000;
/** The leader checks every 4 s (monitorVersionInterval); contacting all members and agreeing takes additional time. */
const VERSION_RISE_US_MAX = 6_500_000;

const NOT_AUDITABLE = 'not executed: all members must run, vote, and have the same release';

/** What went wrong with a step; undefined: nothing. */
type StepFailure = string | undefined;

/** A member that should exit on its own, and its expected message. */
interface Ending {
  readonly one: Member;
  readonly text: string;
}

export class Operator {
  readonly findings: Finding[] = [];
  /** With `comparison`: the steps until now. */
  readonly seen: SeenStep[] = [];
  /** The members that `leader` and `follower` meant. */
  readonly targets: string[] = [];
  private readonly options: OperatorOptions;
  private readonly changes: ClusterChanges;
  /** Member of the step before. */
  private same: Member | undefined;
  private wrongResult: WrongResult | undefined;
  private snapshot: Uint8Array | undefined;
  private backup: Backup | undefined;
  /** The cluster's version as it was seen everywhere last. */
  private seenVersion: string | undefined;

  constructor(options: OperatorOptions) {
    this.options = options;
    const user = () => options.port.recorder.root;
    const releases = () => options.members.all.map(({release}) => release);
    const speaksV2 = () => releases().some(isV2Only);
    const {stepUsMax} = this;
    this.changes = new ClusterChanges({endpoints: () => this.endpoints, user, speaksV2, releases, stepUsMax});
  }

  /** The program of the operator's machine. */
  *run(env: Env): Fiber<void> {
    const {steps, port} = this.options;
    for (const [index, step] of steps.entries()) {
      const aheadUs = (step.atUs ?? 0) - port.nowUs();
      if (aheadUs > 0) yield* sleepUs(env.clock, aheadUs);
      const member = yield* this.announce(env, step);
      env.trace.mark(`step: ${step.kind}`);
      this.options.onStep({kind: step.kind, member: member?.name ?? joinersOf(step)[0]});
      const trouble = (yield* this.carryOut(env, step, member)) ?? this.changes.outdatedList;
      this.options.onStep(undefined);
      yield* this.note(env, step, trouble);
      if (trouble === undefined) continue;
      const message = `step ${index} (${describeStep(step)}): ${trouble}`;
      const check = step.kind === 'audit' ? 'audit' : 'cluster-life';
      const wrong = this.wrongResult?.findingAt({index, line: describeStep(step), ...port.place()});
      this.findings.push(
        wrong ?? {check, kind: trouble === NOT_AUDITABLE ? 'unknown' : 'violation', message, ...port.place()},
      );
      return;
    }
  }

  private *note(env: Env, step: Step, trouble: StepFailure): Fiber<void> {
    const {comparison, members, port} = this.options;
    if (comparison === undefined) return;
    const isCalm = trouble !== undefined || step.kind === 'wait-healthy' || step.kind === 'wait-downgrade-ready';
    const looks = isCalm ? yield* settledLook(env, members.all, port, this.changes.list) : [];
    this.seen.push({text: describeStep(step), outcome: trouble ?? 'done', members: looks});
  }

  private get machines(): Machines {
    const {port, members} = this.options;
    return {port, members, limitUs: this.stepUsMax};
  }

  private get stepUsMax(): number {
    const {hasFaults, startUsMax} = this.options;
    return (hasFaults ? STEP_US_MAX_WITH_FAULTS : STEP_US_MAX) + startUsMax;
  }

  /** The member that a step is about. */
  private *resolve(env: Env, step: Step): Fiber<Member | undefined> {
    const name = nameInStep(step);
    if (name === undefined) return undefined;
    const {members} = this.options;
    if (name === 'leader' || name === 'follower') {
      const known = this.options.comparison?.targets?.[this.targets.length];
      const leader = yield* this.changes.leaderName(env);
      const follower = members.all.find((one) => one.isWanted && one.membership === 'voter' && one.name !== leader);
      this.same = name === 'follower' ? follower : leader === undefined ? undefined : members.named(leader);
      if (known !== undefined) this.same = members.named(known);
      if (this.same !== undefined) this.targets.push(this.same.name);
    } else if (name !== 'same') this.same = members.named(name);
    return this.same;
  }

  private *carryOut(env: Env, step: Step, member: Member | undefined): Fiber<StepFailure> {
    switch (step.kind) {
      case 'compact':
        return yield* this.changes.compact(env, step.physical);
      case 'downgrade':
        if (step.action === 'cancel') this.options.onDowngradeCancel();
        return yield* this.changes.downgrade(env, step);
      case 'wait-downgrade-ready':
        return yield* this.waitDowngradeReady(env);
      case 'wait-healthy':
        return yield* this.waitHealthy(env);
      case 'wait':
        yield* sleepUs(env.clock, step.us);
        return undefined;
      case 'traffic':
        return yield* this.turnTraffic(env, step.flow);
      case 'snapshot-restore':
        return yield* this.restore(env, step);
      case 'migrate':
        return yield* migrate(env, this.machines, step);
      case 'spend-revisions':
        return yield* spendRevisions(env, {...this.writing, count: step.count});
      case 'wait-corrupt-alarm':
        return yield* waitForCorruptAlarm(env, this.writing);
      case 'disarm-alarms':
        return yield* disarmAlarms(env, this.writing);
      case 'audit':
        return yield* this.audit(env, step);
      default:
        if (member === undefined) return 'the cluster has no leader';
        return yield* this.withMember(env, step, member);
    }
  }

  private *withMember(
    env: Env,
    step: Extract<Step, {member: string} | {to: string; kind: 'move-leader'}>,
    member: Member,
  ): Fiber<StepFailure> {
    const {members} = this.options;
    switch (step.kind) {
      case 'stop':
      case 'kill':
        return yield* this.takeDown(env, step.kind, member);
      case 'replace-binary':
        if (member.isUp) return `${member.name} runs; its binary cannot be replaced`;
        member.release = step.release;
        return undefined;
      case 'start':
        return yield* this.start(env, step, member);
      case 'restart':
        yield* this.takeDown(env, 'stop', member);
        members.letRun(member);
        return undefined;
      case 'snapshot-save':
        return (yield* this.save(env, member)) === undefined ? undefined : yield* this.saveAgain(env, member);
      case 'damage-value':
        return yield* damageValue(env, member, {
          port: this.options.port,
          writing: this.writing,
          stop: () => this.takeDown(env, 'stop', member),
        });
      case 'backup-save': {
        const saved = yield* saveBackup(this.machines, member.name, step);
        if (typeof saved === 'string') return saved;
        this.backup = saved;
        return undefined;
      }
      case 'backup-restore':
        return yield* this.restoreBackup(env, step, member);
      case 'force-new-cluster':
        return this.forceNewCluster(member);
      case 'add': {
        const endings = this.expectEnds(step.ends);
        const trouble = yield* this.add(env, member, step);
        this.setClientEndpoints();
        return trouble ?? (yield* this.waitForEnds(env, endings));
      }
      case 'promote': {
        const {refused} = step;
        const trouble = yield* this.changes.member(env, {kind: 'promote', peerUrl: member.peerUrl, refused});
        if (trouble === undefined && refused === undefined) member.membership = 'voter';
        this.setClientEndpoints();
        return trouble;
      }
      case 'update-peer-url':
        return yield* this.updatePeerUrl(env, member);
      case 'remove':
        return yield* this.remove(env, member, step.refused);
      case 'replace-member':
        return yield* this.replace(env, member, members.named(step.by), step);
      case 'move-leader':
        return yield* this.changes.moveLeader(env, member, members, step.refused);
      case 'defragment':
        return yield* this.changes.defragment(env, member);
    }
  }

  private *audit(env: Env, step: StepOf<'audit'>): Fiber<StepFailure> {
    const {port, members, auditSettings} = this.options;
    const {release = ''} = this.running[0] ?? {};
    if (!members.all.every((one) => one.isWanted && one.isForClients && one.release === release)) return NOT_AUDITABLE;
    this.wrongResult = yield* runAudit(env, step, {
      recorder: port.recorder,
      release,
      settings: auditSettings(release),
      running: () => this.endpoints,
      perform: (inner) => this.perform(env, inner),
    });
    return this.wrongResult?.message;
  }

  /** A step that is part of another one. */
  private *perform(env: Env, step: Step): Fiber<StepFailure> {
    return yield* this.carryOut(env, step, yield* this.announce(env, step, true));
  }

  /** Puts a step into the timeline, and returns the member that it is about. */
  private *announce(env: Env, step: Step, isInner = false): Fiber<Member | undefined> {
    const {port} = this.options;
    const member = yield* this.resolve(env, step);
    port.recorder.event(stepNote(port.nowUs(), member?.name, step, isInner));
    return member;
  }

  private *takeDown(env: Env, how: 'stop' | 'kill', member: Member): Fiber<StepFailure> {
    const {members} = this.options;
    member.hold();
    const gone = condition(members.ended, () => !member.isUp);
    if (how === 'stop' && member.isUp) {
      members.stop(member);
      yield* select(env, {gone, deadline: after(env.clock, STOP_US_MAX)});
    }
    members.kill(member);
    // A real process ends a moment later.
    if (member.isUp) yield* select(env, {gone, deadline: after(env.clock, STOP_US_MAX)});
    return undefined;
  }

  private get writing(): WriteOptions {
    return {recorder: this.options.port.recorder, endpoints: this.endpoints, limitUs: this.stepUsMax};
  }

  /** Keeps a snapshot of the member for a later step. */
  private *save(env: Env, {name}: Member): Fiber<StepFailure> {
    const saved = yield* saveSnapshot(env, name, this.options.port.recorder.root);
    if (typeof saved === 'string') return saved;
    this.snapshot = saved;
    return undefined;
  }

  /** A member that has restarted may lack the last writes until /health, which reads with a quorum, succeeds. */
  private *saveAgain(env: Env, member: Member): Fiber<StepFailure> {
    const attempt = function* (operator: Operator): Fiber<StepFailure> {
      return (yield* missingHealth(env, [member])) ?? (yield* operator.save(env, member));
    };
    return yield* untilMet(env, () => attempt(this), this.stepUsMax);
  }

  private *turnTraffic(env: Env, flow: 'pause' | 'resume'): Fiber<StepFailure> {
    const {traffic} = this.options;
    traffic[flow]();
    if (flow === 'resume') return undefined;
    const endUs = env.clock.monotonicUs() + this.stepUsMax;
    while (!traffic.isQuiet()) {
      if (env.clock.monotonicUs() >= endUs) return 'clients still wait for answers';
      yield* sleepUs(env.clock, LOOK_EVERY_US);
    }
    return undefined;
  }

  /** etcdutl snapshot restore on every new machine, and the new cluster is started. */
  private *restore(env: Env, step: StepOf<'snapshot-restore'>): Fiber<StepFailure> {
    const {members: names, release, bumpRevision = 0, markCompacted = false, refused} = step;
    const {members, port} = this.options;
    const {snapshot} = this;
    if (snapshot === undefined) return 'no snapshot was saved';
    const initialCluster = names.map((name): ListedMember => ({name, peerUrl: port.urls(name).peerUrl}));
    const spec = {release, initialCluster, bumpRevision, markCompacted, snapshot};
    let problem: string | undefined;
    for (const name of names) {
      const failure = yield* restoreOnMachine(env, this.machines, name, spec);
      problem ??= failure instanceof InputError ? failure.message : failure;
    }
    if (refused !== undefined) {
      if (problem === undefined) return `was not rejected; expected '${refused}'`;
      return problem.includes(refused) ? undefined : `was rejected with '${problem}'; expected '${refused}'`;
    }
    if (problem !== undefined) return problem;
    for (const old of members.all) this.retire(old);
    port.startLineage();
    for (const name of names) {
      const member = members.named(name);
      [member.release, member.membership, member.isInitial] = [release, 'voter', true];
    }
    const endings = this.expectEnds(step.ends);
    for (const name of names) members.letRun(members.named(name));
    this.setClientEndpoints();
    return yield* this.waitForEnds(env, endings);
  }

  private retire(member: Member): void {
    this.changes.forget(member.peerUrl);
    member.hold();
    this.options.members.kill(member);
    member.membership = 'outside';
  }

  private forceNewCluster(member: Member): StepFailure {
    const {members, port} = this.options;
    if (member.isUp) return `${member.name} runs already`;
    for (const other of members.all) if (other !== member) this.retire(other);
    port.startLineage();
    member.forcedAtUs = port.nowUs();
    members.letRun(member);
    this.setClientEndpoints();
    return undefined;
  }

  /** A new cluster of one member from the last backup. It has another address than the one that --force-new-cluster gives it. */
  private *restoreBackup(env: Env, {release}: StepOf<'backup-restore'>, member: Member): Fiber<StepFailure> {
    const {files} = this.options.port;
    if (this.backup === undefined) return 'no backup was saved';
    for (const [path, data] of this.backup) files.write(member.name, path, data);
    [member.release, member.membership, member.isInitial] = [release, 'voter', true];
    const failure = this.forceNewCluster(member);
    return failure ?? (yield* this.changes.giveAddress(env, member.peerUrl));
  }

  /** --force-new-cluster is for one start. It stays until that start has succeeded, and must be gone before others join. */
  private takeForceAway(): void {
    for (const member of this.options.members.all) member.forcedAtUs = undefined;
  }

  /** Starts a member. If etcd should reject this, or others should exit because of it, waits for that. */
  private *start(env: Env, {refused, ends = [], endsCountMin}: StepOf<'start'>, member: Member): Fiber<StepFailure> {
    if (member.isUp) return `${member.name} runs already`;
    [member.expectedEnd, member.endedWith] = [undefined, undefined];
    const own = refused === undefined ? [] : [{member: member.name, text: refused}];
    const endings = this.expectEnds([...ends, ...own]);
    this.options.members.letRun(member);
    return yield* this.waitForEnds(env, endings, endsCountMin);
  }

  /** From here on these members may exit on their own, with this message. */
  private expectEnds(ends: readonly {readonly member: string; readonly text: string}[] = []): readonly Ending[] {
    const endings = ends.map(({member, text}) => ({one: this.options.members.named(member), text}));
    for (const {one, text} of endings) [one.expectedEnd, one.endedWith] = [text, undefined];
    return endings;
  }

  /** Waits until this number of them has exited; default: all. */
  private *waitForEnds(env: Env, endings: readonly Ending[], countMin = endings.length): Fiber<StepFailure> {
    const hasEnded = ({one}: Ending) => one.endedWith !== undefined;
    const deadline = after(env.clock, this.stepUsMax);
    const ended = condition(this.options.members.ended, () => endings.filter(hasEnded).length >= countMin);
    yield* select(env, {ended, deadline});
    if (endings.filter(hasEnded).length >= countMin) return undefined;
    const alive = endings.find((one) => !hasEnded(one));
    return `${alive?.one.name} (${alive?.one.release}) did not end with '${alive?.text}'`;
  }

  private *add(env: Env, member: Member, step: Omit<StepOf<'add'>, 'kind' | 'member'>): Fiber<StepFailure> {
    const {release, learner, refused, through} = step;
    this.takeForceAway();
    const kind = learner ? 'add-learner' : 'add';
    const trouble = yield* this.changes.member(env, {kind, peerUrl: member.peerUrl, refused, through});
    if (trouble !== undefined || refused !== undefined) return trouble;
    [member.release, member.membership] = [release, learner ? 'learner' : 'voter'];
    return undefined;
  }

  private *updatePeerUrl(env: Env, member: Member): Fiber<StepFailure> {
    const {peerUrl, nextPeerUrl} = member;
    const trouble = yield* this.changes.member(env, {kind: 'update', peerUrl, newPeerUrl: nextPeerUrl});
    if (trouble === undefined) member.peerUrl = nextPeerUrl;
    return trouble;
  }

  private *remove(env: Env, member: Member, refused: string | undefined): Fiber<StepFailure> {
    const {members} = this.options;
    const trouble = yield* this.changes.member(env, {kind: 'remove', peerUrl: member.peerUrl, refused}, () => {
      // From here on the supervisor must not restart it: it would only get the error that it was removed.
      if (refused === undefined) member.hold();
    });
    if (trouble !== undefined || refused !== undefined) return trouble;
    member.membership = 'outside';
    this.setClientEndpoints();
    // It exits on its own once it notices its removal; an operator does not wait long for that.
    const gone = condition(members.ended, () => !member.isUp);
    yield* select(env, {gone, deadline: after(env.clock, 5_000_000)});
    if (member.isUp) members.kill(member);
    return undefined;
  }

  private *replace(env: Env, old: Member, by: Member, step: StepOf<'replace-member'>): Fiber<StepFailure> {
    const {release} = step;
    const removed = yield* this.remove(env, old, undefined);
    if (removed !== undefined) return removed;
    const added = yield* this.add(env, by, {release, learner: false});
    if (added !== undefined) return added;
    this.options.members.letRun(by);
    this.setClientEndpoints();
    return undefined;
  }

  private setClientEndpoints(): void {
    const serving = this.options.members.all.filter(({isForClients}) => isForClients);
    this.options.setClientEndpoints(serving.map(({name}) => name));
  }

  /** Voters that should run: the endpoints for etcdctl. */
  private get endpoints(): readonly string[] {
    return this.running.filter(({isForClients}) => isForClients).map(({name}) => name);
  }

  private get running(): readonly Member[] {
    return this.options.members.all.filter(({isWanted}) => isWanted);
  }

  private *waitHealthy(env: Env): Fiber<StepFailure> {
    const {members, hasFaults, onHealthy} = this.options;
    const trouble = yield* untilMet(env, () => this.missingHealth(env), this.stepUsMax);
    if (trouble !== undefined) return trouble;
    this.takeForceAway();
    // The version rises only while every member of the list answers.
    const isComplete = members.all.every(({isWanted}) => isWanted);
    const wanted = isComplete ? clusterVersionWanted(members.all, this.changes.job) : this.seenVersion;
    if (wanted !== undefined) {
      const boundUs = hasFaults ? this.stepUsMax : VERSION_RISE_US_MAX;
      const late = yield* untilMet(env, () => missingClusterVersion(env, this.running, wanted), boundUs);
      if (late !== undefined) return late;
      this.seenVersion = wanted;
    }
    onHealthy();
    return undefined;
  }

  private *missingHealth(env: Env): Fiber<StepFailure> {
    const voters = this.running.filter(({membership}) => membership === 'voter');
    const expected = this.options.members.all
      .map(({name, peerUrl, membership}) =>
        describeMember({name, peerUrls: [peerUrl], isLearner: membership === 'learner'}),
      )
      .sort();
    return (
      (yield* missingHealth(env, voters)) ??
      (yield* missingReleases(env, this.running)) ??
      (yield* missingMembers(env, voters, expected, this.changes.list))
    );
  }

  private *waitDowngradeReady(env: Env): Fiber<StepFailure> {
    const {job} = this.changes;
    if (job === undefined) return 'no downgrade was enabled';
    return yield* untilMet(env, () => this.missingDowngrade(env, `${job}.0`), this.stepUsMax);
  }

  private *missingDowngrade(env: Env, version: string): Fiber<StepFailure> {
    return (
      (yield* missingClusterVersion(env, this.running, version)) ??
      (yield* missingStorageVersion(env, this.running, version))
    );
  }
}
