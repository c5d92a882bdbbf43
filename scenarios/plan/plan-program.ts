// scenarios/plan/plan-program.ts: the user's Go program in the run of a plan: when it starts, and how long it may take.
import {SECOND_US} from '../../base/time-units.ts';
import type {UserProcess} from '../../cluster/binary/user-process.ts';
import {type Phases, waitUntil} from '../../cluster/end/phases.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import type {Members} from '../../cluster/members/members.ts';
import {GoPrograms} from '../../cluster/outside/go-programs.ts';
import {OutsideHistory} from '../../cluster/outside/history.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type GoProgram, nameOfProgram} from '../../history/overrides.ts';
import {PROGRAM} from '../../history/program-log.ts';

/** After the cluster has recovered from the last fault. */
const FINISH_SECONDS = 120;
/** After SIGTERM, as in Kubernetes. */
const GRACE_US = 30 * SECOND_US;

export class PlanProgram {
  private readonly port: ClusterPort;
  private readonly members: Members;
  private readonly program: GoProgram;
  private readonly programs: GoPrograms;
  private process: UserProcess | undefined;

  /** Its machine exists from now on, so that faults can name it. */
  constructor(port: ClusterPort, members: Members, program: GoProgram) {
    this.port = port;
    this.members = members;
    this.program = program;
    this.programs = new GoPrograms(port, new OutsideHistory(port), nameOfProgram(program));
    this.programs.addMachine(PROGRAM);
  }

  private readonly hasEnded = (): boolean => this.process?.ended.ready() === true;

  /** The phase with faults, which ends early if the program does. False: the run has ended. */
  *underFaults(untilUs: number): Phases<boolean> {
    const {port, members, program} = this;
    const wait = (holds: () => boolean) => waitUntil(port, holds, {limitUs: untilUs - port.nowUs()});
    // Few tests expect a cluster that has never had a leader.
    if ((yield* wait(() => port.leader() !== undefined)) === 'run-ended') return false;
    this.process = this.programs.start({name: PROGRAM, program, members: members.names});
    return (yield* wait(this.hasEnded)) !== 'run-ended' && this.programs.obstacle === undefined;
  }

  /** Waits for its end, and stops it if that does not come. False: the run has ended. */
  *finish(): Phases<boolean> {
    const {port, process, programs} = this;
    let end = yield* waitUntil(port, this.hasEnded, {limitUs: FINISH_SECONDS * SECOND_US});
    if (end === 'late') {
      process?.say(`mark still running ${FINISH_SECONDS} s after the last fault; --for gives more time`);
      programs.signal(PROGRAM, 'SIGTERM');
      end = yield* waitUntil(port, this.hasEnded, {limitUs: GRACE_US});
    }
    if (end === 'late') process?.failByKill();
    return end !== 'run-ended';
  }

  /**
   * Records the program as it is now, and returns why its passing would mean nothing. Throws InputError if it needs what
   * the virtual world lacks.
   */
  conclude(faults: readonly Fault[]): Finding[] {
    const {programs, process} = this;
    if (programs.obstacle !== undefined) throw programs.obstacle;
    programs.record();
    const {timeline, program} = this.port.recorder;
    const atUs = program?.endedUs;
    if (atUs === undefined || process?.hasFailed !== false) return [];
    const facts = {name: nameOfProgram(this.program), atUs};
    if (programs.callCount === 0) return [finding('program-without-requests', facts)];
    const wasFaulted = timeline.some((event) => event.kind === 'fault' && event.atUs <= atUs);
    return !wasFaulted && faults.some((fault) => fault.atUs > atUs) ? [finding('program-without-faults', facts)] : [];
  }
}
