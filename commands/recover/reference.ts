// commands/recover/reference.ts: the data that the cluster had at each entry, against which a recovery is measured.
// Each database is brought to the end of the log by the model. They must all arrive at the same data.
import {must} from '../../base/assert.ts';
import {withModel} from '../../cluster/specification/model-state.ts';
import {BackendError} from '../../server-core/backend/backend-error.ts';
import {areEqual} from './changes.ts';
import {type ClusterLog, hasEffect} from './cluster-log.ts';
import {type Contents, contentsIn, contentsOfFile, hasValue, NO_CONTENTS} from './contents.ts';
import {DATABASE, databaseOf, type Input} from './inputs.ts';

/** A database from which the log can be replayed. */
export interface Base {
  /** Absent: the empty one. */
  readonly input?: Input;
  readonly index: number;
}

/** Bases that lead to the same data. */
interface Party {
  readonly contents: Contents;
  readonly bases: Base[];
}

/** `log`: it was replayed from its first entry. `values`: its last writes decide. `majority`: most inputs agree. */
export type Basis = 'log' | 'values' | 'majority' | 'undecided';

export class Reference {
  /** The last entry to which any database can be brought. */
  readonly lastIndex: number;
  /** Undefined: nothing differs. */
  readonly basis: Basis | undefined;
  /** If no database can be compared with another: its keys that contradict the log. */
  readonly oddKeyCount: number;
  /** Those that are not known to be wrong. */
  readonly bases: readonly Base[];
  private readonly log: ClusterLog;
  private readonly release: string;
  private readonly known = new Map<Base, Map<number, Contents | undefined>>();
  private readonly verdicts = new Map<Input | undefined, boolean>();
  private readonly all: readonly Base[];

  constructor(inputs: readonly Input[], log: ClusterLog, release: string) {
    this.log = log;
    this.release = release;
    this.all = [
      ...inputs.flatMap((input) => (input.survey.db ? [{input, index: input.survey.db.content.consistentIndex}] : [])),
      ...(log.beginsEmpty ? [{index: 0}] : []),
    ];
    const readable = this.all.filter((base) => this.replayed(base, base.index) !== undefined);
    for (const base of this.all) if (!readable.includes(base)) this.verdicts.set(base.input, false);
    const reachOf = (base: Base): number => log.reachFrom(base.index);
    const reachedBy = (base: Base): boolean => this.replayed(base, reachOf(base)) !== undefined;
    const farthest = readable.toSorted((a, b) => reachOf(b) - reachOf(a) || b.index - a.index).find(reachedBy);
    this.lastIndex = Math.max(farthest === undefined ? 0 : reachOf(farthest), ...readable.map(({index}) => index));
    this.basis = this.decide(readable.filter((base) => reachOf(base) >= this.lastIndex));
    this.bases = readable.filter(({input}) => this.verdicts.get(input) !== false);
    this.oddKeyCount = [...this.verdicts.values()].includes(true) ? 0 : this.countOddKeys();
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
      if (contents !== undefined) return contents;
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

  private join(parties: Party[], bases: readonly Base[]): void {
    for (const base of bases) {
      const contents = this.replayed(base, this.lastIndex);
      const party = contents && parties.find((one) => areEqual(one.contents, contents));
      if (party !== undefined) party.bases.push(base);
      else if (contents !== undefined) parties.push({contents, bases: [base]});
    }
  }

  private decide(bases: readonly Base[]): Basis | undefined {
    const parties: Party[] = [];
    const ofMembers = bases.filter(({input}) => input?.kind === 'directory');
    this.join(parties, ofMembers);
    const [only] = parties;
    // A replay of the whole log costs the most, and members that agree do not need it.
    const isPlain = parties.length === 1 && only !== undefined && only.bases.length > 1;
    if (!isPlain || only.contents.alarms.has('corrupt'))
      this.join(
        parties,
        bases.filter((base) => !ofMembers.includes(base)),
      );
    const scored = parties.map((party) => ({party, score: parties.length > 1 ? this.scoreOf(party) : []}));
    const differenceOf = (a: readonly number[], b: readonly number[]): number =>
      a.findIndex((one, at) => one !== b[at]);
    const [best, second] = scored.sort(
      ({score: a}, {score: b}) => (b[differenceOf(a, b)] ?? 0) - (a[differenceOf(a, b)] ?? 0),
    );
    if (parties.flatMap((party) => party.bases).length > 1)
      for (const party of parties) for (const {input} of party.bases) this.verdicts.set(input, party === best?.party);
    if (best === undefined || second === undefined) return undefined;
    return (['log', 'values', 'majority'] as const)[differenceOf(best.score, second.score)] ?? 'undecided';
  }

  /** In the order of Basis. */
  private scoreOf({contents, bases}: Party): number[] {
    const matches = new Map<string, boolean>();
    for (const [key, value] of this.log.writes(0, this.lastIndex))
      matches.set(key, value === undefined ? !contents.keys.has(key) : hasValue(contents.keys.get(key), value));
    const matchCount = [...matches.values()].filter(Boolean).length;
    return [Number(bases.some(({input}) => input === undefined)), matchCount, bases.length];
  }
}
