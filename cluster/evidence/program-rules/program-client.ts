// cluster/evidence/program-rules/program-client.ts: one process of the user's program, and what it is suspected of. A
// client may recover at any later time, so suspicions are judged only at the end.
import {SECOND_US} from '../../../base/time-units.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {Outages} from './outages.ts';

/** Every table of the rules forgets its oldest entries beyond this number, so a long session needs no more memory. */
const ENTRIES_MAX = 1_000;
/** Without a fault and with a leader. */
const CALM_US = 20 * SECOND_US;
/** Under faults that never end, a client that gets answers in so many seconds could have recovered too. */
const ANSWERED_SECONDS = 30;

export class Recent<Key, Value> extends Map<Key, Value> {
  override set(key: Key, value: Value): this {
    this.delete(key);
    if (this.size >= ENTRIES_MAX) this.delete(this.keys().next().value as Key);
    return super.set(key, value);
  }
}

/** A moment from which the client has had to do something. */
export interface Since {
  readonly atUs: number;
  readonly answeredSeconds: number;
}

/** What is known at the end. */
export interface Hindsight {
  /** The end of the process, or of the run. */
  readonly untilUs: number;
  readonly outages: Outages;
  /** Could a correct client have recovered by the end? */
  hadTime(since: Since): boolean;
}

/** One rule, for one process. */
export interface ClientRule {
  judge(hindsight: Hindsight): Finding[];
}

export class ProgramClient {
  /** Of its machine; undefined: it is a process outside the simulation. */
  readonly name: string | undefined;
  readonly nowUs: () => number;
  /** Its name in findings. */
  replica: string | undefined;
  connectionCount = 0;
  /** Undefined: it runs. A process outside the simulation counts as ended while it has no connection. */
  endedUs: number | undefined;
  private answeredSeconds = 0;
  private answeredUs = Number.NEGATIVE_INFINITY;

  constructor(name: string | undefined, nowUs: () => number) {
    this.name = name;
    this.nowUs = nowUs;
  }

  answered(): void {
    if (this.nowUs() - this.answeredUs < SECOND_US) return;
    this.answeredUs = this.nowUs();
    this.answeredSeconds++;
  }

  since(atUs = this.nowUs()): Since {
    return {atUs, answeredSeconds: this.answeredSeconds};
  }

  hindsight(outages: Outages): Hindsight {
    const untilUs = this.endedUs ?? this.nowUs();
    const hadTime = ({atUs, answeredSeconds}: Since): boolean =>
      outages.calmUs(atUs, untilUs) >= CALM_US ||
      (this.answeredSeconds - answeredSeconds >= ANSWERED_SECONDS && untilUs - atUs >= ANSWERED_SECONDS * SECOND_US);
    return {untilUs, outages, hadTime};
  }
}
