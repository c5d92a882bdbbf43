// checkers/kv/state-agreement.ts: members that have applied the same entries have the same state, also where no client looks.
// Incremental: members report a digest of their keys with the applied index, and the other parts of their state as one object that they
// replace when a part changes. Memory is bounded by INDEX_COUNT_MAX.
import {NewestMap} from '../../base/newest-map.ts';
import {type Broken, type Finding, finding, findingOf} from '../../history/findings/finding.ts';
import type {RebuiltRule} from '../../history/findings/rules/rebuilt.ts';

/** Indexes kept at most. The oldest is dropped, and members that reach it later are not compared there. */
export const INDEX_COUNT_MAX = 4096;

/** A part of a member's state in addition to its keys, such as its leases. */
export interface StatePart {
  /** Equal states have equal values. Findings show it. */
  readonly value: string;
  /**
   * How the member applies entries to this part, if releases or flags differ in that. Members with other rules legally get other values,
   * and keep them. So the part is not compared any more once members with two rules have met. OWN_RULES are different for each member.
   */
  readonly rules?: string;
}

/** The rules of a member that changes the part on its own, for example when it starts. */
export const OWN_RULES = 'its own';

/** By name, which the names of causes contain. A member omits the parts that it does not have yet. */
export type StateParts = Readonly<Record<string, StatePart>>;

const NO_PARTS: StateParts = Object.freeze({});

interface Seen {
  readonly member: string;
  readonly stateHash: string | number;
  readonly parts: StateParts;
}

/** Compares the states of members at equal applied index. */
export class StateAgreement {
  readonly findings: Finding[] = [];
  private readonly place: () => {readonly atUs: number; readonly atEvent: number};
  /** By applied index, in the order first seen. */
  private readonly seen = new NewestMap<number, Seen>(INDEX_COUNT_MAX);
  private readonly reported = new Set<string>();
  /** Parts that were compared, with the first equal ones. They are not compared again until a part changes. */
  private readonly equal = new WeakMap<StateParts, StateParts>();
  /** Parts that members apply by different rules. */
  private readonly ignored = new Set<string>();

  /** `place` returns time and event number for a finding. */
  constructor(place: () => {readonly atUs: number; readonly atEvent: number}) {
    this.place = place;
  }

  /** The member's state after applying appliedIndex; equal states must give equal hashes. */
  observe(member: string, appliedIndex: number, stateHash: string | number, parts = NO_PARTS): void {
    const first = this.seen.get(appliedIndex);
    if (first === undefined) {
      this.seen.set(appliedIndex, {member, stateHash, parts});
      return;
    }
    if (first.stateHash !== stateHash) this.report('keys', first, member, appliedIndex, [stateHash, first.stateHash]);
    const known = this.firstEqual(first.parts);
    if (this.firstEqual(parts) !== known) this.compareParts(first, member, appliedIndex, parts, known);
  }

  /** What a member has rebuilt is wrong. Each part of each member is reported once. */
  reportRebuilt(broken: Broken<RebuiltRule>): void {
    const difference = `${broken.rule} ${'part' in broken ? broken.part : ''} of ${broken.member}`;
    if (this.reported.has(difference)) return;
    this.reported.add(difference);
    this.findings.push(findingOf<RebuiltRule>({...broken, ...this.place()}));
  }

  private firstEqual(parts: StateParts): StateParts {
    return this.equal.get(parts) ?? parts;
  }

  private compareParts(first: Seen, member: string, appliedIndex: number, parts: StateParts, known: StateParts): void {
    const names = Object.keys(parts);
    let equalCount = 0;
    for (const name of names) {
      const [own, other] = [parts[name], first.parts[name]];
      if (own === undefined || other === undefined) continue;
      if (own.rules !== other.rules || own.rules === OWN_RULES) this.ignored.add(name);
      if (own.value === other.value || this.ignored.has(name)) equalCount++;
      else this.report(name, first, member, appliedIndex, [own.value, other.value]);
    }
    if (equalCount === names.length && equalCount === Object.keys(known).length) this.equal.set(parts, known);
  }

  private report(
    part: string,
    first: Seen,
    member: string,
    appliedIndex: number,
    [own, other]: readonly [string | number, string | number],
  ): void {
    const difference = `${part} of ${first.member}/${member}`;
    if (this.reported.has(difference)) return; // states that differ once stay different
    this.reported.add(difference);
    const facts = {part, member, index: appliedIndex, own, first: first.member, other, ...this.place()};
    this.findings.push(finding(part === 'keys' ? 'keys-differ' : 'state-differs', facts));
  }
}
