// cluster/processes/action-log.ts: when each group of requests and each fault of a run has acted, and which goroutines existed
// then. So a resource that is left at the end leads back to the few actions that can have created it.
import type {GoFrame} from '../../sim/function-traps.ts';
import type {Goroutine, Inspection} from '../../sim/inspection.ts';
import type {Fault} from '../faults/fault-schema.ts';
import type {PlannedCall} from '../requests/request-schema.ts';
import type {Examined} from './site.ts';

export type Deed =
  | {readonly calls: readonly PlannedCall[]; readonly member: string}
  | {readonly fault: Fault; readonly targets: readonly string[]};

export type Action = Deed & {readonly fromUs: number; untilUs: number};

export interface Period {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** All goroutines with a higher id were created after that time. */
interface Look {
  readonly atUs: number;
  readonly newestId: number;
  /** Only the first look keeps them. */
  readonly creators?: readonly GoFrame[] | undefined;
}

/** Actions that follow each other more closely belong together anyway. */
const LOOK_EVERY_US = 100_000;

export class ActionLog {
  readonly actions: Action[] = [];
  private readonly looks = new WeakMap<Inspection, Look[]>();

  /** `serving`: the processes that have completed their start. */
  begin(deed: Deed, atUs: number, serving: readonly Examined[]): Action {
    for (const {inspection} of serving) this.look(inspection, atUs);
    const action = {...deed, fromUs: atUs, untilUs: atUs + ('fault' in deed ? deed.fault.durationUs : 0)};
    this.actions.push(action);
    return action;
  }

  /** What is created from now on belongs to no action. */
  end(atUs: number, serving: readonly Examined[]): void {
    for (const {inspection} of serving) this.look(inspection, atUs, 0);
  }

  private look(inspection: Inspection, atUs: number, sinceLastUs = LOOK_EVERY_US): void {
    const looks = this.looks.get(inspection) ?? [];
    this.looks.set(inspection, looks);
    if (atUs < (looks.at(-1)?.atUs ?? Number.NEGATIVE_INFINITY) + sinceLastUs) return;
    const goroutines = inspection.goroutines();
    if (goroutines === undefined) return;
    const newestId = goroutines.reduce((newest, {id}) => Math.max(newest, id), 0);
    looks.push({atUs, newestId, creators: looks.length === 0 ? goroutines.map(({createdBy}) => createdBy) : undefined});
  }

  /** When the process met its first action. What it had before belongs to its start. */
  firstUsOf(inspection: Inspection): number {
    return this.looks.get(inspection)?.[0]?.atUs ?? Number.POSITIVE_INFINITY;
  }

  /** How many goroutines of that `go` statement the process had then. */
  firstCountOf(inspection: Inspection, {name, line}: GoFrame): number {
    const {creators = []} = this.looks.get(inspection)?.[0] ?? {};
    return creators.filter((one) => one.name === name && one.line === line).length;
  }

  /** Undefined: it is older than the first action, or newer than the end. */
  birthOf(inspection: Inspection, {id}: Goroutine): Period | undefined {
    const looks = this.looks.get(inspection) ?? [];
    const last = looks.findLastIndex(({newestId}) => newestId < id);
    const [before, after] = [looks[last], looks[last + 1]];
    return before && after && {fromUs: before.atUs, untilUs: after.atUs};
  }

  during({fromUs, untilUs}: Period): Action[] {
    return this.actions.filter((action) => action.fromUs < untilUs && action.untilUs >= fromUs);
  }
}
