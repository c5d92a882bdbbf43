// library/run/conditions.ts: what must hold all the time, and what must hold at least once. Both are checked next to the
// steps of the case, until it ends.
import {InputError} from '../../base/input-error.ts';
import type {ConditionOptions} from '../api/cluster.ts';
import {toUs} from './duration.ts';
import {NeedsSimulation} from './errors.ts';
import {checkNames} from './names.ts';
import {placeOf, setPlace} from './source-place.ts';
import type {CaseTime} from './time.ts';

type Check = () => unknown;

export class Conditions {
  private readonly time: CaseTime;
  private readonly nowUs: () => number;
  /** Each was made where the case has stated its condition, so that the failure has that line. */
  private readonly unmet = new Set<Error>();
  private broken: unknown;
  private isStopped = false;

  constructor(time: CaseTime, nowUs: () => number) {
    this.time = time;
    this.nowUs = nowUs;
  }

  always(title: string, check: Check, options: ConditionOptions): void {
    const stated = new Error();
    const fail = (reason: string): true => {
      const error = new Error(`not always true: ${title} (at ${(this.nowUs() / 1_000_000).toFixed(3)} s${reason})`);
      setPlace(error, placeOf(stated));
      this.broken ??= error;
      return true;
    };
    this.repeat(
      'always',
      {title, check, options},
      {
        returned: (value) => value === false && fail(''),
        threw: (error) => fail(`: ${error instanceof Error ? error.message : String(error)}`),
      },
    );
  }

  sometimes(title: string, check: Check, options: ConditionOptions): void {
    const never = new Error(`never true: ${title}`);
    this.unmet.add(never);
    this.repeat(
      'sometimes',
      {title, check, options},
      {
        returned: (value) => value !== false && this.unmet.delete(never),
        threw: () => false,
      },
    );
  }

  /** Ends the checks, and returns why the case has failed. Undefined: all conditions are met. */
  end(): unknown {
    this.isStopped = true;
    return this.broken ?? [...this.unmet][0];
  }

  /** Each of the handlers returns whether the condition is decided. */
  private repeat(
    name: string,
    {title, check, options}: {readonly title: string; readonly check: Check; readonly options: ConditionOptions},
    on: {returned(value: unknown): boolean; threw(error: unknown): boolean},
  ): void {
    if (typeof title !== 'string' || typeof check !== 'function')
      throw new InputError(`${name}: takes a title and a function: ${name}('one leader', () => leaders() === 1)`);
    const {every = '100ms', ...rest} = options;
    checkNames(rest, ['every'], name);
    const everyUs = toUs(every, `${name}: every`);
    if (everyUs <= 0) throw new InputError(`${name}: every: must be more than 0`);
    const look = async (): Promise<boolean> => {
      try {
        const value = await check();
        return this.isStopped || on.returned(value);
      } catch (error) {
        if (this.isStopped) return true;
        if (!(error instanceof InputError || error instanceof NeedsSimulation)) return on.threw(error);
        this.broken ??= error;
        return true;
      }
    };
    const again = (): void =>
      void look().then((isDecided) => {
        if (!isDecided) this.time.after(everyUs, () => this.isStopped || again());
      });
    again();
  }
}
