// cluster/probes/processes/busy-processes.ts: ends a run whose processes never come to rest. Their work takes hardly any virtual
// time, so no deadline of the run would be reached.
import {SECOND_US} from '../../../base/time-units.ts';
import {goroutinesText, stuckGoroutines} from '../../../checkers/processes/go-stacks.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import {machinesOf, type ProcessSite, processesOf} from './site.ts';

/** Within this time, the processes may make so many steps, and more for each request and each heartbeat. */
const STEPS = {
  us: 5 * SECOND_US,
  events: 200_000,
  eventsOfRequest: 500,
  eventsOfHeartbeat: 50,
  lookEvery: 8_192,
} as const;
/** For a loop that computes much and makes few steps. Even a race build needs far less for a second of a run. */
const CPU = {us: SECOND_US, seconds: 60} as const;

type Scene = Pick<ProcessSite, 'members' | 'intermediary' | 'waits'> & {readonly port: SimulatedCluster};

export class BusyProcesses {
  /** They end the run. */
  readonly findings: Finding[] = [];
  private readonly scene: Scene;
  private steps = {atUs: 0, eventCount: 0, requestCount: 0};
  private cpu = {atUs: 0, seconds: 0};

  constructor(scene: Scene) {
    this.scene = scene;
    for (const {machine} of machinesOf(scene)) machine.inspector.onCpuSecond = () => this.usedCpuSecond();
  }

  private usedCpuSecond(): void {
    const atUs = this.scene.port.nowUs();
    if (atUs > this.cpu.atUs + CPU.us) this.cpu = {atUs, seconds: 0};
    this.cpu.seconds++;
  }

  /** Called after every event. */
  hasFinding(): boolean {
    const {findings, scene} = this;
    if (findings.length > 0) return true;
    if (this.cpu.seconds > CPU.seconds)
      findings.push(
        finding('too-busy-to-simulate', {seconds: CPU.seconds, stack: this.stacks(), ...scene.port.place()}),
      );
    else if (scene.port.sim.kernel.eventCount % STEPS.lookEvery === 0) this.countSteps();
    return findings.length > 0;
  }

  private countSteps(): void {
    const {port, members, waits} = this.scene;
    const {eventCount, nowUs: atUs} = port.sim.kernel;
    const {operations, calls} = port.recorder;
    const now = {atUs, eventCount, requestCount: operations.length + calls.length};
    if (atUs > this.steps.atUs + STEPS.us) this.steps = now;
    const heartbeatCount = members.everyone.length * Math.floor(STEPS.us / waits.heartbeatUs);
    const requestCount = now.requestCount - this.steps.requestCount;
    const events = STEPS.events + STEPS.eventsOfRequest * requestCount + STEPS.eventsOfHeartbeat * heartbeatCount;
    if (eventCount - this.steps.eventCount <= events) return;
    const facts = {events, seconds: STEPS.us / SECOND_US, stack: this.stacks()};
    this.findings.push(finding('never-at-rest', {...facts, ...port.place()}));
  }

  private stacks(): string {
    return processesOf(this.scene)
      .map(({machine, inspection}) => `${machine.name}:\n${goroutinesText(stuckGoroutines(inspection.goroutines()))}`)
      .join('\n\n');
  }
}
