// cluster/probes/processes/action-log.ts: when each group of requests and each fault of a run has acted, and which goroutines existed
// then. So a resource that is left at the end leads back to the few actions that can have created it.
import {hashText} from '../../../base/digest.ts';
import type {GoFrame, Goroutine} from '../../../base/go-process.ts';
import type {Inspection} from '../../../sim/inspection.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {PlannedCall, RequestGroup} from '../../clients/requests/request-schema.ts';
import type {Fault} from '../../control/faults/fault-schema.ts';
import type {Examined} from './site.ts';

export type Deed =
  | {
      readonly calls: readonly PlannedCall[];
      readonly member: string;
      readonly measuresMemory?: RequestGroup['measuresMemory'];
    }
  | {readonly fault: Fault; readonly targets: readonly string[]};

export type Action = Deed & {readonly fromUs: number; untilUs: number};

export type GroupAction = Extract<Action, {readonly calls: unknown}>;

export interface Period {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** All goroutines with a higher id were created after that time. */
interface Look {
  readonly atUs: number;
  readonly newestId: number;
}

/** Actions that follow each other more closely belong together anyway. */
const LOOK_EVERY_US = 100_000;

/** Without the function of a fault, which can have another name in another build. */
const textOf = (deed: Deed): string =>
  JSON.stringify('calls' in deed ? deed.calls : [deed.fault.kind, deed.fault.atUs, deed.fault.durationUs]);

export class ActionLog {
  readonly actions: Action[] = [];
  private readonly looks = new WeakMap<Inspection, Look[]>();
  /** The time of the newest look at any process of the machine. */
  private readonly lastUs = new Map<Machine, number>();
  /** By binary: for each of its processes, what had created the goroutines of the first look. */
  private readonly firstCreators = new Map<string, (readonly GoFrame[])[]>();

  get groups(): GroupAction[] {
    return this.actions.filter((action) => 'calls' in action);
  }

  /** The same in each run of the plan, also on another build. Equal deeds are told apart by their order. */
  get ids(): ReadonlyMap<Action, number> {
    const counts = new Map<string, number>();
    return new Map(
      this.actions.map((action) => {
        const text = textOf(action);
        counts.set(text, (counts.get(text) ?? 0) + 1);
        return [action, hashText(`${counts.get(text)} ${text}`) >>> 0];
      }),
    );
  }

  /** `serving`: the processes that have completed their start. */
  begin(deed: Deed, atUs: number, serving: readonly Examined[]): Action {
    for (const process of serving) this.look(process, atUs);
    const action = {...deed, fromUs: atUs, untilUs: atUs + ('fault' in deed ? deed.fault.durationUs : 0)};
    this.actions.push(action);
    return action;
  }

  /** What is created from now on belongs to no action. */
  end(atUs: number, serving: readonly Examined[]): void {
    for (const process of serving) this.look(process, atUs, 0);
  }

  private look({inspection, machine, binary}: Examined, atUs: number, sinceLastUs = LOOK_EVERY_US): void {
    const looks = this.looks.getOrInsert(inspection, []);
    if (atUs < (looks.at(-1)?.atUs ?? Number.NEGATIVE_INFINITY) + sinceLastUs) return;
    const goroutines = inspection.goroutines();
    if (goroutines === undefined) return;
    if (looks.length === 0) {
      const creators = goroutines.map(({createdBy}) => createdBy);
      this.firstCreators.set(binary, [...(this.firstCreators.get(binary) ?? []), creators]);
      // A member that is started again meets the actions that are under way before it is looked at.
      const earlierUs = this.lastUs.get(machine);
      if (earlierUs !== undefined) looks.push({atUs: earlierUs, newestId: 0});
    }
    looks.push({atUs, newestId: goroutines.reduce((newest, {id}) => Math.max(newest, id), 0)});
    this.lastUs.set(machine, atUs);
  }

  /** No action before this time has met the process. */
  firstUsOf(inspection: Inspection): number {
    return this.looks.get(inspection)?.[0]?.atUs ?? Number.POSITIVE_INFINITY;
  }

  /**
   * How many goroutines of that `go` statement the binary needs without clients. A member that is started again has clients at
   * once, so a statement that any process lacked at first is theirs.
   */
  usualCountOf({binary}: Examined, {name, line}: GoFrame): number {
    const counts = (this.firstCreators.get(binary) ?? []).map(
      (creators) => creators.filter((one) => one.name === name && one.line === line).length,
    );
    return counts.includes(0) ? 0 : Math.max(0, ...counts);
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
