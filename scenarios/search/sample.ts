// scenarios/search/sample.ts: strings drawn situations together. Each run takes only a few entries of each table, and uses them again and
// again, so that they meet each other (swarm testing: Groce and others, ISSTA 2012).
import type {Fault, Target} from '../../cluster/control/faults/fault-schema.ts';
import {isSince} from '../../server-core/release/release.ts';
import {explore} from './space/explore.ts';
import {type DrawnFaultKind, drawFault} from './space/faults.ts';
import {oneIn, type Percents} from './space/odds.ts';
import type {Need, Scene, Situation} from './space/scene.ts';
import type {Script} from './space/script.ts';
import {SITUATIONS, type SituationName} from './space/situations.ts';
import {ANY_TARGETS} from './space/targets.ts';
import {sessions, writeEpisode} from './space/volleys.ts';

/** How a scenario differs from the percentages of the tables. */
export interface Mix {
  readonly faults?: Percents<DrawnFaultKind>;
  readonly situations?: Percents<SituationName>;
  /** Of the situation `one fault`. */
  readonly targets?: readonly Target[];
}

/** What one stretch of a run uses. */
export interface Swarm {
  readonly faults: readonly DrawnFaultKind[];
  readonly situations: readonly SituationName[];
  readonly targets?: readonly Target[] | undefined;
  /** Absent: steady clients send all requests. */
  readonly calls?: Scene['calls'];
  readonly isDense?: boolean;
}

/** New machines in one run. Each further member makes it slower. */
const MACHINES_MAX = 3;

export class Sampler implements Scene {
  readonly script: Script;
  readonly random: Scene['random'];
  readonly electionUs: number;
  readonly targets: readonly Target[];
  private swarm: Swarm;
  /** The situations of the stretches before this one. */
  private readonly earlier: SituationName[] = [];
  /** Those that last, and those that come only once and are over. */
  private readonly excluded = new Set<SituationName>();
  /** What each situation that lasts admits, the outermost first. */
  private readonly admitted: NonNullable<Situation['admits']>[] = [];
  private readonly machinesBefore: number;
  private favourite: string;

  constructor(script: Script, swarm: Swarm) {
    this.script = script;
    this.random = script.random;
    this.electionUs = script.cluster.tickMs * script.cluster.electionTicks * 1_000;
    this.targets = swarm.targets ?? ANY_TARGETS;
    this.swarm = swarm;
    this.machinesBefore = script.machineCount;
    this.favourite = script.leader;
  }

  get calls(): Scene['calls'] {
    return this.swarm.calls ?? (() => []);
  }

  get isDense(): boolean {
    return this.swarm.isDense === true;
  }

  /** The next stretch begins. */
  turnTo(swarm: Swarm): void {
    this.earlier.push(...this.swarm.situations);
    this.swarm = swarm;
  }

  member(): string {
    if (!this.script.up.includes(this.favourite) || oneIn(this.random, 4)) this.favourite = this.script.other();
    return this.favourite;
  }

  fault(target: Fault['target'], durationUs?: number): Fault | undefined {
    const {faults} = this.swarm;
    return faults.length === 0 ? undefined : drawFault(this.random.pick(faults), target, this, durationUs);
  }

  within(admitted: NonNullable<Situation['admits']>): void {
    this.admitted.push(admitted);
    this.next();
    this.admitted.pop();
  }

  /** Pauses between the situations keep them to `countMax`. */
  until(endUs: number, countMax = Number.POSITIVE_INFINITY): void {
    const {script} = this;
    const everyUs = Math.ceil((endUs - script.nowUs) / countMax);
    while (script.nowUs < endUs) {
      const nextUs = script.nowUs + everyUs;
      this.next();
      if (script.nowUs < nextUs) script.wait(nextUs - script.nowUs);
    }
  }

  next(): void {
    const {random, excluded} = this;
    const possible = this.swarm.situations.filter(
      (name) => !excluded.has(name) && SITUATIONS[name].comesLast !== true && this.allows(name),
    );
    if (possible.length === 0) return writeEpisode(this, {...sessions(this), lengthUs: this.electionUs});
    const name = random.pickWeighted(
      possible.map((item) => ({item, weight: SITUATIONS[item].isRare === true ? 1 : 3})),
    );
    this.write(name);
  }

  /** Writes this situation, unless an earlier one has left too few voters. */
  take(name: SituationName, member: string): void {
    if (SITUATIONS[name].needs?.includes('peers') !== true || this.has('peers')) this.write(name, member);
  }

  /** Writes the situations of all stretches that come last. */
  finish(): void {
    for (const name of new Set([...this.earlier, ...this.swarm.situations]))
      if (SITUATIONS[name].comesLast === true && this.allows(name)) this.write(name);
  }

  private allows(name: SituationName): boolean {
    return (SITUATIONS[name].needs ?? []).every((need) => this.has(need));
  }

  private write(name: SituationName, member?: string): void {
    const {script, excluded} = this;
    const entry = SITUATIONS[name];
    const isProcedure = entry.needs?.includes('operator') === true;
    excluded.add(name);
    if ('draw' in entry) writeEpisode(this, entry.draw(this));
    else explore(this, entry, member);
    if (isProcedure && this.admitted.length === 0) script.step({kind: 'wait-healthy'});
    if (entry.comesOnce !== true) excluded.delete(name);
  }

  /** The other needs are the same for the whole run, so the swarm has only situations for which they are met. */
  private has(need: Need): boolean {
    const {script, admitted} = this;
    if (need === 'peers') return script.up.length >= 3;
    if (need === 'whole cluster') return admitted.length === 0;
    if (need === 'downgrades') return isSince(script.release, '3.6.0');
    // With the strict check, etcd rejects changes of members while one is down.
    const isLenient = script.cluster.flags['strict-reconfig-check'] === 'false';
    if (need === 'no strict check') return isLenient;
    if (need !== 'operator') return true;
    const hasMachines = script.machineCount < this.machinesBefore + MACHINES_MAX;
    return hasMachines && admitted.every((what) => what === 'procedures' && isLenient);
  }
}
