// scenarios/search/space/script.ts: writes the faults, requests and steps of a plan in their order, and tracks the members.
// Without an operator, everything has a time. With one, steps take their own time, so everything else begins with a step.

import type {Random} from '../../../base/random.ts';
import type {RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {joiningNames, type Step} from '../../../cluster/setup/steps/steps.ts';
import {runningVoters, votersAfter} from '../../operations/step-problems.ts';
import {initialNames, type Plan, releasesOf} from '../../plan/plan-schema.ts';
import {call} from './calls.ts';
import {isFault, LEADER, named, sent, type Timed} from './targets.ts';

/** What a step or a transfer of the leadership takes, roughly. */
const STEP_US = 40_000;
/** From the start of a follower until it has its connections, and has caught up. */
export const RETURN_US = 250_000;
/** Enough for a few requests of each steady client. */
const SERVES_US = 300_000;

/** `faults` leaves all requests to steady clients, so it works on every release, beside a user's program and in a served cluster. */
export type Contents = 'faults' | 'faults and requests' | 'all';

export class Script {
  readonly steps: Step[];
  readonly faults: Fault[] = [];
  readonly requests: RequestGroup[] = [];
  readonly cluster: Plan['cluster'];
  readonly contents: Contents;
  readonly random: Random;
  /** Members that a fault keeps from the others for now. */
  readonly away = new Set<string>();
  /** A leader that has sent a snapshot keeps its whole log for 30 s, or until it restarts. etcd: releaseDelayAfterSnapshot. */
  readonly snapshotSenders = new Set<string>();
  /** With an operator, this is an estimate. */
  nowUs = 0;
  /** The member that the script has made the leader last. */
  leader: string;
  /** What a new member runs. */
  release: string;
  private isNextStepAwaited = false;

  /** It continues after the steps of the plan. */
  constructor(plan: Pick<Plan, 'cluster' | 'steps'>, contents: Contents, random: Random) {
    this.cluster = plan.cluster;
    this.steps = [...plan.steps];
    this.contents = contents;
    this.random = random;
    this.release = releasesOf(plan).at(-1) ?? plan.cluster.release;
    this.leader = random.stream('leader').pick(this.up);
  }

  get hasOperator(): boolean {
    return this.contents === 'all';
  }

  /** The voters that run and reach each other. */
  get up(): string[] {
    return runningVoters(initialNames(this), this.steps).filter((name) => !this.away.has(name));
  }

  /** With those that are down. */
  get voterCount(): number {
    return votersAfter(initialNames(this), this.steps).length;
  }

  /** With those that were removed. */
  get machineCount(): number {
    return this.cluster.memberCount + joiningNames(this.steps, initialNames(this)).length;
  }

  /** A name that no member has had. */
  get newName(): string {
    return `m${this.machineCount + 1}`;
  }

  /** Their times count from now. */
  add(...moves: readonly Timed[]): void {
    for (const move of moves) {
      const when = {afterUs: move.atUs, ...move.when, label: this.nextLabel};
      const placed = this.hasOperator ? {...move, atUs: 0, when} : {...move, atUs: this.nowUs + move.atUs};
      if (isFault(placed)) this.faults.push(placed);
      else if (this.contents !== 'faults') this.requests.push(placed);
      this.isNextStepAwaited = true;
    }
  }

  step(...steps: readonly Step[]): void {
    for (const step of steps) {
      this.steps.push(this.isNextStepAwaited ? {...step, label: this.nextLabel} : step);
      this.isNextStepAwaited = false;
      this.nowUs += step.kind === 'wait' ? step.us : STEP_US;
      if (step.kind === 'start' || step.kind === 'restart') this.snapshotSenders.delete(step.member);
    }
  }

  wait(us: number): void {
    if (this.hasOperator) this.step({kind: 'wait', us: Math.max(1, us)});
    else this.nowUs += us;
  }

  /** A drawn voter that is up, and if possible none of these. */
  other(...excluded: readonly string[]): string {
    const {up} = this;
    const choices = [up.filter((member) => !excluded.includes(member)), up, [this.leader]];
    return this.random.pick(choices.find(({length}) => length > 0) ?? []);
  }

  lead(member: string): void {
    this.leader = member;
    if (this.up.length < 2) return;
    if (this.hasOperator) return this.step({kind: 'move-leader', to: member});
    const targetID = reference({$: 'member', index: initialNames(this).indexOf(member)});
    this.add(sent(0, LEADER, [call('Maintenance/MoveLeader', {targetID})]));
    this.wait(STEP_US);
  }

  /**
   * The member must catch up, answer for the past, and lead. One that has rebuilt its state wrongly often does no harm
   * until then, or until it sends a snapshot to the next one that was away.
   */
  examine(member: string, servesUs = SERVES_US): void {
    this.step({kind: 'read-history', member});
    this.lead(member);
    this.wait(servesUs);
  }

  /** A member leads that will cut its log, so that a follower which falls behind needs a snapshot. It is none of these. */
  leadWithShortLog(...excluded: readonly string[]): void {
    const fitting = this.up.filter((name) => !excluded.includes(name) && !this.snapshotSenders.has(name));
    if (fitting.length > 0) return this.lead(fitting.includes(this.leader) ? this.leader : this.random.pick(fitting));
    const member = this.other(this.leader, ...excluded);
    this.add({kind: 'kill', atUs: 0, durationUs: 1_000, target: named(member)});
    this.snapshotSenders.delete(member);
    this.wait(RETURN_US);
    this.lead(member);
  }

  private get nextLabel(): string {
    return `step-${this.steps.length}`;
  }
}
