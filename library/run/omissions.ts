// library/run/omissions.ts: runs the code of a case without some of its actions. The code does not notice: an omitted call returns what it returned in
// the whole run. So its assertions are evaluated, while the cluster and the journal have only the rest.
import type {Input} from '../journal/inputs.ts';

/** What can be omitted. */
export type Action = Input | {readonly do: 'stop' | 'kill'; readonly member: string};

/** An action that a run has executed. */
export interface Executed {
  /** The same in each run: the action, and how many equal ones came before it. */
  readonly name: string;
  readonly action: Action;
  readonly result: unknown;
}

const OPTIONAL: ReadonlySet<Action['do']> = new Set([
  'call',
  'http',
  'begin-fault',
  'step-clock',
  'power-off',
  'stop',
  'kill',
]);
/** The number of a fault that was omitted. */
const NO_FAULT = -1;

/** For one run. */
export class Omissions {
  /** The actions of this run that could be omitted too, in order. */
  readonly executed: Executed[] = [];
  /** Virtual time after which the run is abandoned: its code can wait for something that was omitted. */
  readonly untilUs: number;
  private readonly omitted: ReadonlyMap<string, Executed>;
  private readonly counts = new Map<string, number>();

  constructor(omitted: readonly Executed[], untilUs: number) {
    this.omitted = new Map(omitted.map((one) => [one.name, one]));
    this.untilUs = untilUs;
  }

  /** Calls `act`, unless the action is omitted. */
  perform<T>(action: Action, act: () => T): T {
    if (action.do === 'end-fault' && action.id === NO_FAULT) return undefined as T;
    if (!OPTIONAL.has(action.do)) return act();
    const text = JSON.stringify(action);
    const count = this.counts.get(text) ?? 0;
    this.counts.set(text, count + 1);
    const name = `${count} ${text}`;
    const before = this.omitted.get(name);
    if (before !== undefined) return (action.do === 'begin-fault' ? NO_FAULT : before.result) as T;
    const result = act();
    this.executed.push({name, action, result});
    return result;
  }
}
