// cluster/operator/operator.ts: executes the steps of a plan, like an administrator with etcdctl, curl and a shell on
// every machine. A fiber on a separate machine. Calls go over the network; processes and binaries are handled on the
// members' machines. A step that does not succeed in time, or that succeeds although an error is expected, is a finding
// and ends the run.

import {InvariantError, unreachable} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {finding} from '../../history/findings/finding.ts';
import {NOT_AUDITABLE, ruleOfStepFailure} from '../../history/findings/rules/operator.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {describeStepFailure, subjectOf} from '../../history/findings/step-failure.ts';
import {stepNote} from '../../history/notes.ts';
import {describeStep} from '../../history/operator-step.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {
  clusterVersionWanted,
  describeMember,
  LOOK_EVERY_US,
  missingHealth,
  untilMet,
} from '../control/members/expectations.ts';
import type {Members} from '../control/members/members.ts';
import {Member} from '../control/members/members.ts';
import type {ClusterPort} from '../port.ts';
import {saveSnapshot} from '../protocol/etcdctl/commands.ts';
import type {CurrentStep, Step, StepOf} from '../setup/steps/steps.ts';
import {joinersOf, nameInStep} from '../setup/steps/steps.ts';
import {disarmAlarms, raiseAlarm, waitForCorruptAlarm} from './alarms.ts';
import type {RunAudit, WrongAnswer} from './audit-step.ts';
import {BackgroundRequests} from './background-requests.ts';
import {ClusterChanges} from './cluster-changes.ts';
import {damageValue} from './damaged-data.ts';
import {missingAnswer} from './each-member.ts';
import {executeStep, isOperating, type OperatingStep} from './execute-step.ts';
import {waitHealthy} from './health.ts';
import type {SeenStep, StepComparison} from './look.ts';
import {settledLook} from './look.ts';
import type {Backup, MemberMachines} from './offline-tools.ts';
import {restoreOnMachine, saveBackup} from './offline-tools.ts';
import type {WriteOptions} from './operator-writes.ts';
import {spendRevisions} from './operator-writes.ts';
import {forceNewCluster, migrateData, restoreSnapshot, startOnBackup, updatePeerUrl} from './procedures.ts';
import {readHistory} from './read-history.ts';
import {Supervised} from './supervised.ts';

/** How long a step may take, without and with faults around it. */
const STEP_US_MAX = 20_000_000;
const STEP_US_MAX_WITH_FAULTS = 90_000_000;
/** The leader checks every 4 s (monitorVersionInterval); contacting all members and agreeing takes additional time. */
const VERSION_RISE_US_MAX = 6_500_000;

/** What went wrong with a step; undefined: nothing. */
type Outcome = StepFailure | undefined;

/** How an audit can end, too. */
type AuditFailure = {readonly kind: 'not-auditable'} | {readonly kind: 'wrong-result'; readonly wrong: WrongAnswer};

export interface OperatorOptions {
  readonly port: ClusterPort;
  readonly members: Members;
  readonly steps: readonly Step[];
  /** There are faults in the meantime: everything may take longer, and limits for the cluster version do not hold. */
  readonly hasFaults: boolean;
  /** Microseconds that members may need to start, in addition to the usual time of a step. */
  readonly startUsMax: number;
  /** Who serves clients now, by name. */
  readonly setClientEndpoints: (members: readonly string[]) => void;
  readonly traffic: {readonly pause: () => void; readonly resume: () => void; readonly isQuiet: () => boolean};
  /** A step begins, for faults that wait for it; undefined: it has ended. */
  readonly onStep: (step: CurrentStep | undefined) => void;
  /** The cluster is well: a good moment to look at what members hold. */
  readonly onHealthy: () => void;
  /** The end of the downgrade job is about to be requested. */
  readonly onDowngradeCancel: () => void;
  /** Executes the step `audit`. */
  readonly runAudit: RunAudit;
  /** Notes after each step what the members report, to compare it with another run. */
  readonly comparison?: StepComparison | undefined;
}

export class Operator {
  readonly findings: Finding[] = [];
  /** With `comparison`: the steps until now. */
  readonly seen: SeenStep[] = [];
  /** The members that `leader` and `follower` meant. */
  readonly targets: string[] = [];
  private readonly options: OperatorOptions;
  private readonly changes: ClusterChanges;
  private readonly background: BackgroundRequests;
  /** Member of the step before. */
  private same: Member | undefined;
  private snapshot: Uint8Array | undefined;
  private backup: Backup | undefined;
  /** The cluster's version as it was seen everywhere last. */
  private seenVersion: string | undefined;

  constructor(options: OperatorOptions) {
    this.options = options;
    this.background = new BackgroundRequests(options.port);
    const user = () => options.port.recorder.root;
    const releases = () => options.members.all.map(({release}) => release);
    const speaksV2 = () => releases().some(isV2Only);
    const {stepUsMax} = this;
    const {removals} = options.port.recorder;
    this.changes = new ClusterChanges({endpoints: () => this.endpoints, user, speaksV2, releases, removals, stepUsMax});
  }

  /** The program of the operator's machine. */
  *run(env: Env): Fiber<void> {
    const {steps, port} = this.options;
    for (const [index, step] of steps.entries()) {
      const aheadUs = (step.atUs ?? 0) - port.nowUs();
      if (aheadUs > 0) yield* sleepUs(env.clock, aheadUs);
      const member = yield* this.announce(env, step);
      env.trace.mark(`step: ${step.kind}`);
      this.options.onStep({kind: step.kind, member: member?.name ?? joinersOf(step)[0], label: step.label});
      const own = yield* step.kind === 'audit' ? this.audit(env, step) : this.carryOut(env, step, member);
      const failure = own ?? this.changes.outdatedList;
      this.options.onStep(undefined);
      yield* this.note(env, step, failure);
      if (failure === undefined) continue;
      this.findings.push(this.findingOf(failure, {index, step, member}));
      return;
    }
    yield* this.background.finish();
  }

  private findingOf(
    failure: StepFailure | AuditFailure,
    {index, step, member}: {readonly index: number; readonly step: Step; readonly member: Member | undefined},
  ): Finding {
    const place = this.options.port.place();
    const at = {index, line: describeStep(step), step: step.kind, member: member?.name, ...place};
    if (failure.kind === 'not-auditable') return finding('audit-not-executed', at);
    if (failure.kind === 'wrong-result') return failure.wrong.findingAt({index, line: at.line, ...place});
    return finding(ruleOfStepFailure(failure), {...at, ...subjectOf(failure), failure});
  }

  private *note(env: Env, step: Step, failure: Outcome | AuditFailure): Fiber<void> {
    const {comparison, members, port} = this.options;
    if (comparison === undefined) return;
    const isCalm = failure !== undefined || step.kind === 'wait-healthy' || step.kind === 'wait-downgrade-ready';
    const looks = isCalm ? yield* settledLook(env, members.all, port, this.changes.list) : [];
    this.seen.push({text: describeStep(step), outcome: outcomeOf(failure), members: looks});
  }

  private get machines(): MemberMachines {
    const {port, members} = this.options;
    return {port, members, limitUs: this.stepUsMax};
  }

  private hands(env: Env): Supervised {
    return new Supervised(env, {
      ...this.machines,
      changes: this.changes,
      setClientEndpoints: this.options.setClientEndpoints,
      onDowngradeCancel: this.options.onDowngradeCancel,
      waitHealthy: (asksEach) => this.waitHealthy(env, asksEach),
    });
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

  private *carryOut(env: Env, step: Step, member: Member | undefined): Fiber<Outcome> {
    if (isOperating(step)) return yield* this.operate(env, step, member);
    switch (step.kind) {
      case 'compact':
        return yield* this.changes.compact(env, step.physical);
      case 'traffic':
        return yield* this.turnTraffic(env, step.flow);
      case 'snapshot-restore':
        return yield* this.restore(env, step);
      case 'migrate':
        return yield* migrateData(this.hands(env), this.named(step.members), step.noTtl ?? false);
      case 'spend-revisions':
        return yield* spendRevisions(env, {...this.writing, count: step.count});
      case 'wait-corrupt-alarm':
        return yield* waitForCorruptAlarm(env, this.writing);
      case 'disarm-alarms':
        return yield* disarmAlarms(env, this.writing);
      case 'audit':
        throw new InvariantError('an audit is no part of another step');
      default:
        if (member === undefined) return {kind: 'cluster-without-leader'};
        return yield* this.withMember(env, step, member);
    }
  }

  private *operate(env: Env, step: OperatingStep, member: Member | undefined): Fiber<Outcome> {
    const hands = this.hands(env);
    if (step.kind !== 'add') return yield* executeStep(hands, step, member);
    const endings = hands.expectEnds(step.ends);
    return (yield* executeStep(hands, step, member)) ?? (yield* hands.waitForEnds(endings));
  }

  private *withMember(
    env: Env,
    step: Exclude<Extract<Step, {member: string}>, OperatingStep>,
    member: Member,
  ): Fiber<Outcome> {
    const {members, port} = this.options;
    const hands = this.hands(env);
    switch (step.kind) {
      case 'snapshot-save':
        return (yield* this.save(env, member)) === undefined ? undefined : yield* this.saveAgain(env, member);
      case 'damage-value':
        return yield* damageValue(env, member, {
          port,
          writing: this.writing,
          stop: () => hands.takeDown('stop', member),
        });
      case 'backup-save': {
        const saved = yield* saveBackup(this.machines, member.name, step);
        if ('kind' in saved) return saved;
        this.backup = saved;
        return undefined;
      }
      case 'backup-restore':
        if (this.backup === undefined) return {kind: 'nothing-saved', what: 'backup'};
        for (const [path, data] of this.backup) port.files.write(member.name, path, data);
        return yield* startOnBackup(hands, member, step.release);
      case 'force-new-cluster':
        return yield* forceNewCluster(hands, member);
      case 'update-peer-url': {
        const {nextPeerUrl} = member;
        const failure = yield* updatePeerUrl(hands, member, nextPeerUrl);
        if (failure === undefined) member.peerUrl = nextPeerUrl;
        return failure;
      }
      case 'send':
        this.background.send(env, member.name, step);
        return undefined;
      case 'raise-alarm':
        return yield* raiseAlarm(env, member.name, this.writing);
      case 'read-history': {
        const releases = members.all.map(({release}) => release);
        return yield* readHistory(env, member.name, {port, releases, limitUs: this.stepUsMax});
      }
      default:
        return unreachable(step);
    }
  }

  private *audit(env: Env, step: StepOf<'audit'>): Fiber<AuditFailure | undefined> {
    const {port, members, runAudit} = this.options;
    const {release = ''} = this.running[0] ?? {};
    if (!members.all.every((one) => one.isWanted && one.isForClients && one.release === release))
      return {kind: 'not-auditable'};
    const wrong = yield* runAudit(env, step, {
      recorder: port.recorder,
      release,
      running: () => this.endpoints,
      perform: (inner) => this.perform(env, inner),
    });
    return wrong === undefined ? undefined : {kind: 'wrong-result', wrong};
  }

  /** A step that is part of another one, or of an experiment. */
  *perform(env: Env, step: Step): Fiber<Outcome> {
    return yield* this.carryOut(env, step, yield* this.announce(env, step, true));
  }

  /** Puts a step into the timeline, and returns the member that it is about. */
  private *announce(env: Env, step: Step, isInner = false): Fiber<Member | undefined> {
    const {port} = this.options;
    const member = yield* this.resolve(env, step);
    port.recorder.event(stepNote(port.nowUs(), member?.name, step, isInner));
    return member;
  }

  private get writing(): WriteOptions {
    return {recorder: this.options.port.recorder, endpoints: this.endpoints, limitUs: this.stepUsMax};
  }

  /** Keeps a snapshot of the member for a later step. */
  private *save(env: Env, {name}: Member): Fiber<Outcome> {
    const saved = yield* saveSnapshot(env, name, this.options.port.recorder.root);
    if ('kind' in saved) return saved;
    this.snapshot = saved;
    return undefined;
  }

  /** A member that has restarted may lack the last writes until /health, which reads with a quorum, succeeds. */
  private *saveAgain(env: Env, member: Member): Fiber<Outcome> {
    const attempt = function* (operator: Operator): Fiber<Outcome> {
      return (yield* missingHealth(env, [member])) ?? (yield* operator.save(env, member));
    };
    return yield* untilMet(env, () => attempt(this), this.stepUsMax);
  }

  private *turnTraffic(env: Env, flow: 'pause' | 'resume'): Fiber<Outcome> {
    const {traffic} = this.options;
    traffic[flow]();
    if (flow === 'resume') return undefined;
    const endUs = env.clock.monotonicUs() + this.stepUsMax;
    while (!traffic.isQuiet()) {
      if (env.clock.monotonicUs() >= endUs) return {kind: 'clients-unanswered'};
      yield* sleepUs(env.clock, LOOK_EVERY_US);
    }
    return undefined;
  }

  private *restore(env: Env, step: StepOf<'snapshot-restore'>): Fiber<Outcome> {
    const {release, bumpRevision = 0, markCompacted = false, refused} = step;
    const {snapshot, machines} = this;
    if (snapshot === undefined) return {kind: 'nothing-saved', what: 'snapshot'};
    const hands = this.hands(env);
    // The machines of a restore that must fail never become members.
    const first = step.members.map((name) =>
      refused === undefined ? machines.members.named(name) : new Member(machines.port, name, release, 'outside'),
    );
    const endings = refused === undefined ? hands.expectEnds(step.ends) : undefined;
    const failure = yield* restoreSnapshot(hands, first, {
      release,
      bumpRevision,
      markCompacted,
      refused,
      tool: ({name}, spec) => restoreOnMachine(env, machines, name, {...spec, snapshot}),
    });
    return failure !== undefined || endings === undefined ? failure : yield* hands.waitForEnds(endings);
  }

  private named(names: readonly string[]): readonly Member[] {
    return names.map((name) => this.options.members.named(name));
  }

  /** Voters that should run: the endpoints for etcdctl. */
  private get endpoints(): readonly string[] {
    return this.running.filter(({isForClients}) => isForClients).map(({name}) => name);
  }

  private get running(): readonly Member[] {
    return this.options.members.all.filter(({isWanted}) => isWanted);
  }

  private *waitHealthy(env: Env, asksEach: boolean): Fiber<Outcome> {
    const {members, hasFaults, onHealthy} = this.options;
    const {running, stepUsMax, changes} = this;
    const endpoints = running.map(({name, release, version, membership}) => ({
      name,
      release,
      version,
      isVoter: membership === 'voter',
    }));
    // The version rises only while every member of the list answers.
    const isComplete = members.all.every(({isWanted}) => isWanted);
    const clusterVersion = isComplete ? clusterVersionWanted(members.all, changes.job) : this.seenVersion;
    const failure = yield* waitHealthy(env, {
      endpoints,
      isGuest: false,
      voters: endpoints.filter(({isVoter}) => isVoter),
      running,
      listed: members.all
        .map(({listedName, peerUrl, membership}) =>
          describeMember({name: listedName, peerUrls: [peerUrl], isLearner: membership === 'learner'}),
        )
        .sort(),
      list: changes.list,
      clusterVersion,
      limitUs: stepUsMax,
      versionRise: {
        limitUs: hasFaults ? stepUsMax : VERSION_RISE_US_MAX,
        begins: () => this.hands(env).takeForceAway(),
      },
    });
    if (failure !== undefined) return failure;
    const {root} = this.options.port.recorder;
    const missing = asksEach ? yield* untilMet(env, () => missingAnswer(env, endpoints, root), stepUsMax) : undefined;
    if (missing !== undefined) return missing;
    this.seenVersion = clusterVersion ?? this.seenVersion;
    onHealthy();
    return undefined;
  }
}

/** For the comparison of two runs. */
function outcomeOf(failure: Outcome | AuditFailure): string {
  if (failure === undefined) return 'done';
  if (failure.kind === 'not-auditable') return NOT_AUDITABLE;
  return failure.kind === 'wrong-result' ? failure.wrong.message : describeStepFailure(failure);
}
