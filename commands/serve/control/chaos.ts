// commands/serve/control/chaos.ts: causes the faults that a scenario draws, plan after plan, and executes the steps of its first plan.

import {hashText} from '../../../base/digest.ts';
import {InputError} from '../../../base/input-error.ts';
import {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {obstacleTo} from '../../../cluster/control/faults/fault-needs.ts';
import {FaultSchedule} from '../../../cluster/control/faults/fault-schedule.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {isAwaited, isClientFault, waitsForStep} from '../../../cluster/control/faults/fault-schema.ts';
import type {OperatingStep} from '../../../cluster/operator/execute-step.ts';
import {MODEL, overridesFor, type VirtualEngine} from '../../../history/engine.ts';
import {describeStep} from '../../../history/operator-step.ts';
import type {PlanOverride} from '../../../history/overrides.ts';
import {kindOf} from '../../../library/run/faults.ts';
import type {Member} from '../../../library/run/member.ts';
import {ALL_SCENARIOS, PROGRAM_SCENARIOS} from '../../../scenarios/catalog.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {findScenario} from '../../../scenarios/scenario.ts';
import {faultLine} from './language.ts';
import type {ServedMachines} from './machines.ts';
import {runSteps, servableSteps} from './operator-steps.ts';

/** Their damage lasts. A scenario limits it to a minority for one plan, but not from plan to plan. */
const DAMAGING: readonly Fault['kind'][] = ['bad-sectors', 'ignored-directory-fsync'];
/** A scenario has faults if one of this number of plans has. */
const PLANS_TRIED = 20;

export interface ChaosChoice {
  readonly scenario: string;
  readonly seed: number;
  readonly members: number;
  readonly release?: string | undefined;
  /** Releases, separated by commas. */
  readonly path?: string | undefined;
  /** Default: the model. */
  readonly engine?: VirtualEngine | undefined;
  /** The cluster runs already, so steps might not fit it. */
  readonly isFaultsOnly?: boolean;
}

interface Round {
  readonly faults: readonly Fault[];
  readonly lengthUs: number;
}

/** What of a scenario can be served. */
export interface ChaosPlan {
  readonly scenario: string;
  readonly seed: number;
  /** The release with which the steps begin; undefined: there are none. */
  readonly release: string | undefined;
  readonly steps: readonly OperatingStep[];
  /** Those that the steps need. */
  readonly flags: Readonly<Record<string, string>>;
  /** Sentences about what is not as in `etcdsim run`. */
  readonly notes: readonly string[];
  /** The faults of one plan. The first is the plan of the seed itself. */
  round(index: number): Round;
}

/** Throws InputError. */
export function drawChaos(choice: ChaosChoice): ChaosPlan {
  const {scenario, seed, members, release, path, engine = MODEL, isFaultsOnly = false} = choice;
  // Here it is the release with which the cluster begins, and not the aim of an upgrade.
  if (release !== undefined && path === undefined && findScenario(ALL_SCENARIOS, scenario).changesRelease === true)
    throw new InputError(`--release: ${scenario} needs several; name them with --path`);
  const overrides: PlanOverride[] = [
    {path: 'cluster.memberCount', value: members},
    ...(release === undefined ? [] : [{path: 'cluster.release', value: release}]),
    ...(path === undefined ? [] : [{path: 'path', value: path}]),
    ...overridesFor(engine),
  ];
  // The past of a cluster would take minutes of real time.
  if (planOf(scenario, {seed, overrides}).history !== 'fresh') overrides.push({path: 'history', value: 'fresh'});
  const draw = (index: number) =>
    planOf(scenario, {seed: index === 0 ? seed : hashText(`${seed}:${index}`), overrides});
  const first = draw(0);
  const {steps, omitted} = isFaultsOnly
    ? {steps: [], omitted: first.steps.length === 0 ? [] : ['its steps']}
    : servableSteps(first.steps);
  // Served faults wait for no state of a member.
  const canAct = (fault: Fault): boolean => obstacleTo({...fault, when: undefined}, engine) === undefined;
  const round = (index: number): Round => {
    const plan = draw(index);
    const faults = plan.faults
      .filter(canAct)
      .filter(
        ({kind, when}) =>
          !DAMAGING.includes(kind) &&
          (!waitsForStep(when) || (index === 0 && steps.some((step) => isAwaited(when, step)))),
      );
    return {faults, lengthUs: Math.max(plan.safetyUs, ...faults.map(({atUs}) => atUs + SECOND_US))};
  };
  const hasFaults = () => Array.from({length: PLANS_TRIED}).some((_, index) => round(index).faults.length > 0);
  const lacksSteps = !isFaultsOnly && first.steps.length > 0;
  if (steps.length === 0 && (lacksSteps ? round(0).faults.length === 0 : !hasFaults()))
    throw new InputError(`${scenario} has no faults or steps for a served cluster with seed ${seed}; try swarm`);
  const unfit = new Set(
    first.faults.filter((one) => DAMAGING.includes(one.kind) || !canAct(one)).map(({kind}) => kind),
  );
  const parts = ['its clients', 'its flags', ...[...unfit].sort().map((kind) => `the fault ${kind}`), ...omitted];
  const isForProgram = PROGRAM_SCENARIOS.some(({name}) => name === scenario);
  const notes = isForProgram ? [] : [`Omitted from ${scenario}: ${parts.join('; ')}.`];
  if (first.faults.some(({when}) => when?.state !== undefined))
    notes.push('Faults that would wait for a state of a member begin at their time.');
  const flags = Object.fromEntries(
    Object.entries(first.cluster.flags).filter(([name]) => name.endsWith('max-learners')),
  );
  return {
    scenario,
    seed,
    steps,
    notes,
    round,
    ...(steps.length === 0 ? {release: undefined, flags: {}} : {release: first.cluster.release, flags}),
  };
}

/** It begins at once. */
export class Chaos {
  readonly plan: ChaosPlan;
  faultCount = 0;
  /** `failed`: a step did not succeed, and `say` has the reason. */
  steps: 'none' | 'running' | 'done' | 'failed' = 'none';
  private readonly machines: ServedMachines;
  private readonly say: (line: string) => void;
  private readonly random: Random;
  private isStopped = false;
  /** Of the plan whose turn it is. */
  private schedule: FaultSchedule;

  constructor(machines: ServedMachines, plan: ChaosPlan, say: (line: string) => void) {
    this.plan = plan;
    this.machines = machines;
    this.say = say;
    this.random = Random.fromSeed(plan.seed).stream('targets');
    this.schedule = this.beginRound(0);
    if (plan.steps.length > 0) void this.runSteps();
  }

  /** A fault of the program counts when it acts, which may be never. */
  countFault(): void {
    if (!this.isStopped) this.faultCount++;
  }

  /** No more faults and steps begin. */
  stop(): void {
    this.isStopped = true;
  }

  private async runSteps(): Promise<void> {
    this.steps = 'running';
    try {
      await runSteps(this.machines, this.plan.steps, {
        isWanted: () => !this.isStopped,
        onStep: (current, step) => {
          if (!step.kind.startsWith('wait')) this.say(describeStep(step));
          this.schedule.stepChanged(current);
        },
      });
      if (this.isStopped) return;
      this.steps = 'done';
      this.say('all steps are done');
    } catch (error) {
      if (this.isStopped) return;
      this.steps = 'failed';
      this.say(`no more steps after ${(error as Error).message}`);
    } finally {
      this.schedule.stepChanged(undefined);
    }
  }

  private after(us: number, act: () => Promise<void> | void): void {
    const {time} = this.machines.cluster;
    time.after(us, async () => {
      // Not within an event of the simulation: an input comes between two events.
      await Promise.resolve();
      try {
        if (!this.isStopped) await act();
      } catch (error) {
        // The cluster reports a failure of its own.
        if (!this.isStopped && time.ownFailure === undefined) throw error;
      }
    });
  }

  private beginRound(index: number): FaultSchedule {
    const {random} = this;
    const {port} = this.machines.cluster;
    const schedule = new FaultSchedule({
      random,
      nowUs: () => port.nowUs(),
      at: (timeUs, act) => this.after(timeUs - port.nowUs(), act),
      leader: () => port.leader(),
      candidates: (fault) => this.candidates(fault).map(({name}) => name),
      // Nothing observes the states of served members, so the fault does not wait, and any member can be meant.
      awaitState: (_state, proceed, ofStep) => proceed(ofStep ?? random.pick(this.machines.cluster.members).name),
      begin: (fault, targets) => this.after(0, () => this.begin(fault, targets)),
    });
    const {faults, lengthUs} = this.plan.round(index);
    schedule.add(faults, port.nowUs());
    this.after(lengthUs, () => this.endRound(index));
    return schedule;
  }

  /** The next plan waits for the steps, because they were generated to succeed under the faults of their own plan only. */
  private endRound(index: number): void {
    if (this.steps === 'running') {
      this.after(SECOND_US, () => this.endRound(index));
      return;
    }
    this.schedule.stop();
    this.schedule = this.beginRound(index + 1);
  }

  private candidates({kind}: Fault): Member[] {
    const {cluster, held} = this.machines;
    return cluster.members.filter((one) => !held.has(one) && (kind !== 'failpoint' || one.isRunning));
  }

  private async begin(fault: Fault, targets: readonly string[]): Promise<void> {
    const {cluster} = this.machines;
    const {kind, durationUs} = fault;
    const on = this.candidates(fault).filter(({name}) => targets.includes(name));
    if (on.length === 0 || (kind === 'pause-client' && cluster.command === undefined)) return;
    const spec = kindOf(fault);
    try {
      await cluster.fault({...spec, on, for: `${durationUs}us`});
    } catch (error) {
      // Another fault has ended the member in the same moment.
      if (error instanceof InputError && kind === 'failpoint') return;
      throw error;
    }
    if (isClientFault(fault)) return;
    this.faultCount++;
    this.say(faultLine(spec, on, durationUs));
    this.after(durationUs + SECOND_US, () => this.restart(on));
  }

  /** As a supervisor does. The end of a fault starts only members that ran at its beginning, and faults overlap. */
  private restart(members: readonly Member[]): void {
    const {machines} = this;
    for (const member of members) {
      const isWanted = machines.cluster.members.includes(member) && !machines.held.has(member);
      if (isWanted && !member.isRunning && machines.faultsOn(member).length === 0) member.launch();
    }
  }
}
