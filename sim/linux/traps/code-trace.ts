// sim/linux/traps/code-trace.ts: which of some places in a Go program ran last in a period of a run. Its breakpoints stay for
// the whole period, so each hit costs two stops. They take no virtual time, so a run is the same with and without them.
import type {CodeObserver, CoveredCode} from './coverage.ts';

export interface Period {
  readonly fromUs: number;
  readonly untilUs: number;
}

export interface TraceHit<Place> {
  readonly machine: string;
  readonly atUs: number;
  readonly place: Place;
}

const HITS_KEPT = 50;

export class CodeTrace<Place> implements CodeObserver {
  /** The last ones, oldest first. A place that a machine hits several times in a row is listed once. */
  readonly hits: TraceHit<Place>[] = [];
  private readonly places: ReadonlyMap<number, readonly Place[]>;
  private readonly period: Period;
  private readonly processes = new Set<CoveredCode>();
  private isArmed = false;

  /** `places`: by the addresses of their instructions. */
  constructor(places: ReadonlyMap<number, readonly Place[]>, period: Period) {
    this.places = places;
    this.period = period;
  }

  attach(code: CoveredCode): void {
    this.processes.add(code);
    if (this.isArmed) this.refresh(code);
  }

  detach(code: CoveredCode): void {
    this.processes.delete(code);
  }

  beforeRun(nowUs: number): void {
    const isDue = nowUs >= this.period.fromUs && nowUs <= this.period.untilUs;
    if (isDue === this.isArmed) return;
    this.isArmed = isDue;
    for (const code of this.processes) this.refresh(code);
  }

  awaits(address: number): boolean {
    return this.isArmed && this.places.has(address);
  }

  reached(address: number, machine: string, atUs: number): void {
    if (!this.isArmed) return;
    for (const place of this.places.get(address) ?? []) {
      const last = this.hits.at(-1);
      if (last?.place === place && last.machine === machine) this.hits.pop();
      this.hits.push({machine, atUs, place});
      if (this.hits.length > HITS_KEPT) this.hits.shift();
    }
  }

  private refresh(code: CoveredCode): void {
    for (const address of this.places.keys()) code.refresh(address);
  }
}
