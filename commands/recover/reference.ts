// commands/recover/reference.ts: the data that the kept side had at each entry, against which a recovery is measured.
import type {Input} from '../../deployment/examination/inputs/inputs.ts';
import {hasWholeLog, type Side} from '../../deployment/examination/sides/sides.ts';
import {type Contents, hasValue, NO_CONTENTS} from '../../deployment/examination/stored/contents.ts';
import type {Base} from '../../deployment/examination/stored/replays.ts';
import type {Outage} from './outage.ts';

export class Reference {
  /** The last entry to which any database can be brought. */
  readonly lastIndex: number;
  /** A replay of the whole log or the database of a second member leads to the same data. */
  readonly isConfirmed: boolean;
  /** If nothing confirms or contradicts the data: its keys that contradict the log. */
  readonly oddKeyCount: number;
  /** The databases that are not known to lead to other data. */
  readonly bases: readonly Base[];
  private readonly outage: Outage;
  /** The other sides with the same log. */
  private readonly others: readonly Side[];

  constructor(outage: Outage) {
    const {side, stored} = outage;
    this.outage = outage;
    this.others = stored.sides.filter((one) => one !== side && one.state === side.state);
    this.lastIndex = side.replays.lastIndex;
    this.bases = side.replays.bases.filter((base) => !this.others.some(({bases}) => bases.includes(base)));
    this.isConfirmed = hasWholeLog(side) || side.voteCount > 1;
    this.oddKeyCount = this.isConfirmed || this.others.some(({isDamaged}) => !isDamaged) ? 0 : this.countOddKeys();
  }

  /** Undefined: nothing can be compared with its database. */
  agrees(input: Input): boolean | undefined {
    const {side, history} = this.outage;
    if (!history.includes(input) || input.survey.db === undefined) return undefined;
    const base = this.baseOf(input);
    if (base === undefined || !this.bases.includes(base)) return false;
    return side.bases.includes(base) && side.bases.length + this.others.length > 1 ? true : undefined;
  }

  /**
   * May a recovery end with the data of this database? That of another side would undo the decision. But no member may be able to
   * replay the WAL that has every write, and then a database that lacks some, or has a wrong value, can be the smallest loss.
   */
  mayKeep(input: Input): boolean {
    const {side, decision} = this.outage;
    const other = this.others.find(({inputs}) => inputs.includes(input));
    const isOnlyReplay = decision.rule === 'every-write' && side.directories.length === 0;
    return other === undefined || other.isDamaged || (isOnlyReplay && !other.isApart);
  }

  /** Keys whose value is none that the log has put, although it has put one without a condition. Only a rejection could explain that. */
  private countOddKeys(): number {
    const {log} = this.outage;
    const {keys, alarms} = this.at(this.lastIndex);
    const odd = new Set(alarms.has('nospace') ? [] : log.plainPuts(this.lastIndex));
    for (const [key, value] of odd.size === 0 ? [] : log.writes(0, this.lastIndex))
      if (!keys.has(key) || (value !== undefined && hasValue(keys.get(key), value))) odd.delete(key);
    return odd.size;
  }

  baseOf(input: Input): Base | undefined {
    return this.outage.side.replays.bases.find((base) => base.input === input);
  }

  /** The newest data that is known at that entry. */
  at(wanted: number): Contents {
    const index = Math.min(wanted, this.lastIndex);
    const reachOf = (base: Base): number => Math.min(index, this.outage.log.reachFrom(base.index));
    const before = this.bases.filter((base) => base.index <= index);
    for (const base of before.sort((a, b) => reachOf(b) - reachOf(a) || b.index - a.index)) {
      const contents = this.replayed(base, reachOf(base));
      if (contents !== undefined) return contents;
    }
    return NO_CONTENTS;
  }

  replayed(base: Base, to: number): Contents | undefined {
    return this.outage.side.replays.contentsAt(base, to);
  }
}
