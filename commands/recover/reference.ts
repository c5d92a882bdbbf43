// commands/recover/reference.ts: the data that the cluster had at each entry, against which a recovery is measured.
// Each database is brought to the end of the log by the model. If they arrive at different data, disagreement.ts decides.
import {must} from '../../base/assert.ts';
import {withModel} from '../../cluster/specification/model-state.ts';
import {DATABASE, databaseOf, type Input} from '../../deployment/examination/inputs/inputs.ts';
import {areEqual} from '../../deployment/examination/stored/changes.ts';
import {type ClusterLog, hasEffect} from '../../deployment/examination/stored/cluster-log.ts';
import {
  type Contents,
  contentsIn,
  contentsOfFile,
  hasValue,
  NO_CONTENTS,
} from '../../deployment/examination/stored/contents.ts';
import type {HistoryState} from '../../deployment/examination/stored/history-state.ts';
import {BackendError} from '../../server-core/backend/backend-error.ts';
import {
  type Base,
  type Decision,
  decisionAmong,
  hasWholeLog,
  isMajority,
  memberCountOf,
  type Side,
  type Witnesses,
  withDeletions,
} from './disagreement.ts';

export class Reference {
  /** The last entry to which any database can be brought. */
  readonly lastIndex: number;
  /** Undefined: no database reaches that entry. */
  readonly decision: Decision | undefined;
  /** A replay of the whole log or the database of a second member leads to the same data. */
  readonly isConfirmed: boolean;
  /** If the data is not confirmed: its keys that contradict the log. */
  readonly oddKeyCount: number;
  /** Those that are not known to lead to other data. */
  readonly bases: readonly Base[];
  private readonly log: ClusterLog;
  private readonly release: string;
  private readonly known = new Map<Base, Map<number, Contents | undefined>>();
  private readonly verdicts = new Map<Input | undefined, boolean>();
  private readonly all: readonly Base[];

  constructor({history, log, release, listed, old}: HistoryState & {readonly release: string}) {
    this.log = log;
    this.release = release;
    this.all = [
      ...history.flatMap((input) => (input.survey.db ? [{input, index: input.survey.db.content.consistentIndex}] : [])),
      ...(log.beginsEmpty ? [{index: 0}] : []),
    ];
    const readable = this.all.filter((base) => this.replayed(base, base.index) !== undefined);
    for (const base of this.all) if (!readable.includes(base)) this.verdicts.set(base.input, false);
    const reachOf = (base: Base): number => log.reachFrom(base.index);
    const reachedBy = (base: Base): boolean => this.replayed(base, reachOf(base)) !== undefined;
    const farthest = readable.toSorted((a, b) => reachOf(b) - reachOf(a) || b.index - a.index).find(reachedBy);
    this.lastIndex = Math.max(farthest === undefined ? 0 : reachOf(farthest), ...readable.map(({index}) => index));
    const witnesses = {
      log,
      voterCount: listed.filter(({isLearner}) => !isLearner).length,
      isCurrent: (input: Input): boolean => input.kind === 'directory' && !old.has(input),
    };
    const reaching = readable.filter((base) => reachOf(base) >= this.lastIndex);
    this.decision = this.decide(reaching, witnesses);
    this.bases = readable.filter(({input}) => this.verdicts.get(input) !== false);
    const {chosen} = this.decision ?? {};
    this.isConfirmed = chosen !== undefined && (hasWholeLog(chosen) || memberCountOf(chosen, witnesses) > 1);
    this.oddKeyCount = this.isConfirmed || this.rivalsAt(this.lastIndex).length > 0 ? 0 : this.countOddKeys();
  }

  /** The data at that entry of each side that differs, and is not proved wrong. */
  rivalsAt(index: number): Contents[] {
    const wanted = Math.min(index, this.lastIndex);
    return (this.decision?.rivals ?? []).flatMap((side) => {
      const contents = side.bases[0] && this.replayed(side.bases[0], wanted);
      return contents === undefined ? [] : withDeletions(side, contents, this.log);
    });
  }

  /** Undefined: nothing can be compared with its database. */
  agrees(input: Input): boolean | undefined {
    return this.verdicts.get(input);
  }

  /** Keys whose value is none that the log has put, although it has put one without a condition. Only a rejection could explain that. */
  private countOddKeys(): number {
    const {keys, alarms} = this.at(this.lastIndex);
    const odd = new Set(alarms.has('nospace') ? [] : this.log.plainPuts(this.lastIndex));
    for (const [key, value] of odd.size === 0 ? [] : this.log.writes(0, this.lastIndex))
      if (!keys.has(key) || (value !== undefined && hasValue(keys.get(key), value))) odd.delete(key);
    return odd.size;
  }

  baseOf(input: Input): Base | undefined {
    return this.all.find((base) => base.input === input && this.replayed(base, base.index) !== undefined);
  }

  /** The newest data that is known at that entry. */
  at(wanted: number): Contents {
    const index = Math.min(wanted, this.lastIndex);
    const reachOf = (base: Base): number => Math.min(index, this.log.reachFrom(base.index));
    const before = this.bases.filter((base) => base.index <= index);
    for (const base of before.sort((a, b) => reachOf(b) - reachOf(a) || b.index - a.index)) {
      const contents = this.replayed(base, reachOf(base));
      const {chosen, rivals = []} = this.decision ?? {};
      if (contents !== undefined)
        return chosen && rivals.length > 0 ? withDeletions(chosen, contents, this.log) : contents;
    }
    return NO_CONTENTS;
  }

  /** Undefined: the database has records that etcd cannot read, or the model cannot execute an entry on it. */
  replayed(base: Base, to: number): Contents | undefined {
    const index = this.log.lastChange(base.index, to);
    const known = this.known.get(base) ?? new Map<number, Contents | undefined>();
    this.known.set(base, known);
    if (!known.has(index)) known.set(index, this.replay(base, index));
    return known.get(index);
  }

  private replay({input, index: from}: Base, to: number): Contents | undefined {
    const file = input && must(databaseOf(input), 'a base has a database');
    try {
      if (to === from) return file === undefined ? NO_CONTENTS : contentsOfFile(DATABASE, file);
      return withModel({release: this.release}, file, (state) => {
        for (const entry of this.log.between(from, to)) {
          if (hasEffect(entry)) state.apply(entry);
          state.events.length = 0;
        }
        return contentsIn(state.applier.backend.batch);
      });
    } catch (error) {
      if (error instanceof BackendError) return undefined;
      throw error;
    }
  }

  private join(sides: Side[], bases: readonly Base[]): void {
    for (const base of bases) {
      const contents = this.replayed(base, this.lastIndex);
      const side = contents && sides.find((one) => areEqual(one.contents, contents));
      if (side !== undefined) side.bases.push(base);
      else if (contents !== undefined) sides.push({contents, bases: [base]});
    }
  }

  private decide(bases: readonly Base[], witnesses: Witnesses): Decision | undefined {
    const sides: Side[] = [];
    const ofMembers = bases.filter(({input}) => input?.kind === 'directory');
    this.join(sides, ofMembers);
    // A replay of the whole log costs the most, and a majority whose databases all agree does not need it.
    const isPlain = (side: Side): boolean => isMajority(side, witnesses) && !side.contents.alarms.has('corrupt');
    const others = sides.length === 1 && sides.every(isPlain) ? [] : bases.filter((base) => !ofMembers.includes(base));
    this.join(sides, others);
    const [first, ...rest] = sides;
    if (first === undefined) return undefined;
    const decision = decisionAmong([first, ...rest], witnesses);
    if (sides.flatMap((side) => side.bases).length > 1)
      for (const side of sides) for (const {input} of side.bases) this.verdicts.set(input, side === decision.chosen);
    return decision;
  }
}
