// scenarios/plan/plan-program.ts: the user's Go program in the run of a plan: when it starts, and how long it may take.
// A test runs once, and its exit code counts. A service has replicas, which are restarted and run until the end.
import {fromUtf8Text} from '../../base/byte-string.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {GoPrograms} from '../../cluster/clients/outside/go-programs.ts';
import {OutsideHistory} from '../../cluster/clients/outside/history.ts';
import {type Phases, waitUntil} from '../../cluster/control/end/phases.ts';
import {putKey} from '../../cluster/control/faults/operator-calls.ts';
import type {Members} from '../../cluster/control/members/members.ts';
import type {UserProcess} from '../../cluster/engines/binary/user-process.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type GoProgram, nameOfProgram} from '../../history/go-program.ts';
import {replicaNames} from '../../history/program-log.ts';
import type {Plan} from './plan-schema.ts';

/** After the cluster has recovered from the last fault. */
const FINISH_SECONDS = 120;
/** After SIGTERM, as in Kubernetes. */
const GRACE_US = 30 * SECOND_US;
const RESTART_US = SECOND_US;
/** After the faults, a service may still exit for so long, because it notices them late. */
const RECOVERY_US = 30 * SECOND_US;
/** It runs for so long after the faults, so that the rules for its requests can tell that it has not recovered. */
const SERVICE_US = 40 * SECOND_US;

/** `{replica}` in arguments and variables is the number of each replica. */
function asReplica(program: GoProgram, number: number): GoProgram {
  if (program.replicas === undefined) return program;
  const own = (text: string): string => text.replaceAll('{replica}', String(number));
  const variables = Object.entries(program.variables).map(([name, text]) => [name, own(text)]);
  return {...program, args: program.args.map(own), variables: Object.fromEntries(variables)};
}

export class PlanProgram {
  /** The machines. They exist from the start, so that faults can name them. */
  readonly names: readonly string[];
  private readonly plan: Plan;
  private readonly port: ClusterPort;
  private readonly members: Members;
  private readonly program: GoProgram;
  private readonly programs: GoPrograms;
  private healedUs = Number.POSITIVE_INFINITY;
  private isStopping = false;

  constructor(plan: Plan, port: ClusterPort, members: Members, program: GoProgram) {
    this.plan = plan;
    this.port = port;
    this.members = members;
    this.program = program;
    this.names = replicaNames(program.replicas);
    this.programs = new GoPrograms(port, new OutsideHistory(port), nameOfProgram(program));
    for (const name of this.names) this.programs.addMachine(name);
    if (this.isService) this.programs.supervisor = {excuses: (process) => this.restarts(process)};
  }

  private get isService(): boolean {
    return this.program.replicas !== undefined;
  }

  private readonly haveAllEnded = (): boolean => this.names.every((name) => this.programs.hasEnded(name));

  private readonly isOver = (): boolean =>
    this.programs.obstacle !== undefined || (this.isService ? this.programs.hasFailure : this.haveAllEnded());

  /** A service may give up when it loses its leadership or its cluster, and count on a restart. False: it has failed. */
  private restarts(process: UserProcess): boolean {
    const {port, plan, programs} = this;
    const nowUs = port.nowUs();
    const hasReason = plan.faults.some(({atUs}) => atUs <= nowUs) && nowUs < this.healedUs + RECOVERY_US;
    if (process.hasPanicked || (process.hasFailed && !hasReason && !this.isStopping)) return false;
    port.at(nowUs + RESTART_US, () => {
      if (!this.isStopping) programs.startAgain(process.machine.name);
    });
    return true;
  }

  /** The phase with faults, which ends early if the program does. False: the run has ended. */
  *underFaults(untilUs: number): Phases<boolean> {
    const {port, plan, members, program, programs} = this;
    const wait = (holds: () => boolean) => waitUntil(port, holds, {limitUs: untilUs - port.nowUs()});
    // Few tests expect a cluster that has never had a leader.
    if ((yield* wait(() => port.leader() !== undefined)) === 'run-ended' || !(yield* this.putKeys())) return false;
    const {programStartUs = 0} = plan;
    if (port.nowUs() < programStartUs && !(yield {untilUs: programStartUs})) return false;
    for (const [index, name] of this.names.entries())
      programs.start({name, program: asReplica(program, index + 1), members: members.names});
    return (yield* wait(this.isOver)) !== 'run-ended' && programs.obstacle === undefined;
  }

  private *putKeys(): Phases<boolean> {
    const {port, members, programs} = this;
    const keys = Object.entries(this.program.keys ?? {});
    let leftCount = keys.length;
    if (leftCount === 0) return true;
    port.machines?.faultHost().spawn('keys', function* (env) {
      for (const [key, value] of keys) {
        const error = yield* putKey(env, {port, targets: members.names}, fromUtf8Text(key), fromUtf8Text(value));
        if (error !== undefined)
          programs.obstacle ??= new InputError(`--put ${printable(key)}: cannot put it: ${error}`);
        leftCount--;
      }
    });
    const end = yield* waitUntil(port, () => leftCount === 0, {limitUs: FINISH_SECONDS * SECOND_US});
    return end !== 'run-ended' && programs.obstacle === undefined;
  }

  /** Waits for its end, and stops it if that does not come. False: the run has ended. */
  *finish(): Phases<boolean> {
    const {port, programs, names, isService} = this;
    this.healedUs = port.nowUs();
    const limitUs = isService ? (this.plan.faults.length === 0 ? 0 : SERVICE_US) : FINISH_SECONDS * SECOND_US;
    let end = yield* waitUntil(port, this.isOver, {limitUs});
    if (end === 'run-ended') return false;
    this.isStopping = true;
    if (this.haveAllEnded()) return true;
    for (const name of names) {
      const advice = 'for a server, add --service; --for gives a test more time';
      if (!isService)
        programs.processOf(name)?.say(`mark still running ${FINISH_SECONDS} s after the last fault; ${advice}`);
      programs.signal(name, 'SIGTERM');
    }
    end = yield* waitUntil(port, this.haveAllEnded, {limitUs: GRACE_US});
    if (end !== 'late') return end !== 'run-ended';
    for (const name of names) {
      if (isService) programs.signal(name, 'SIGKILL');
      else programs.processOf(name)?.failByKill();
    }
    return true;
  }

  /**
   * Records the program as it is now, and returns why its passing would mean nothing. Throws InputError if it needs what
   * the virtual world lacks.
   */
  conclude(): Finding[] {
    const {programs, port, plan} = this;
    if (programs.obstacle !== undefined) throw programs.obstacle;
    programs.record();
    const {timeline, program} = port.recorder;
    const atUs = program?.endedUs;
    if (atUs === undefined || programs.hasFailure || program?.hasOnlyRaced === true) return [];
    const facts = {name: nameOfProgram(this.program), atUs};
    if (programs.callCount === 0) return [finding('program-without-requests', facts)];
    const wasFaulted = timeline.some(
      (event) =>
        event.kind === 'fault' && event.atUs <= atUs && port.machines?.clients.withoutEffect.has(event) !== true,
    );
    return !wasFaulted && plan.faults.length > 0 ? [finding('program-without-faults', facts)] : [];
  }
}
