// explain/cause/own-condition.ts: the one rule that says whether a known bug can be the cause of a finding. Its buggy
// code must have run before the finding, for the thing that the finding is about, and it must be able to have that symptom.
import type {ActSubject} from '../../base/act.ts';
import {describeBytes} from '../../base/byte-string.ts';
import type {BugAct} from '../../history/acts.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {exactSymptomOf, type Identity, isWrongData} from '../../history/findings/same-failure.ts';
import type {KvStep} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {ActRule, Shared} from '../../scenarios/known-bugs/act-rule.ts';
import {ACT_RULES} from '../../scenarios/known-bugs/acts.ts';
import {knownSymptoms} from './symptoms.ts';

export type OwnCondition =
  /**
   * - occurred: the bug has acted, and is known to have this symptom.
   * - unlisted: the bug has acted, but no earlier run has proven that it can have this symptom, as with any assertion of a
   *   case. It may be named only if this run proves that.
   *
   * `sentence`: what the member did, in the present tense and without a final period, as the events of a story are.
   */
  | {readonly kind: 'occurred' | 'unlisted'; readonly act: BugAct; readonly sentence: string}
  /** No act of the bug is about this finding: it is not the cause. */
  | {readonly kind: 'absent'};

/** Once a member has wrong keys, the next requests alone decide in which form clients get wrong data. */
const WRONG_KEYS: string = exactSymptomOf({check: 'state-agreement', rule: 'keys-differ', message: ''});

/** The condition of a bug that has acted for this finding. */
export function kindAfterAct(bugId: string, finding: Identity): 'occurred' | 'unlisted' {
  const known = knownSymptoms()[bugId] ?? [];
  const canHaveIt = known.includes(exactSymptomOf(finding)) || (isWrongData(finding) && known.includes(WRONG_KEYS));
  return canHaveIt ? 'occurred' : 'unlisted';
}

/** The requests and watches that a finding names by their ids. */
export type Evidence = Pick<RunRecord, 'operations' | 'watches'>;

type Keys = Pick<ActSubject, 'key' | 'rangeEnd'>;

/** What a finding is about. An empty list or undefined: it does not say. */
interface Subjects {
  readonly untilUs: number;
  readonly keys: readonly Keys[];
  readonly member: string | undefined;
  readonly lease: string | undefined;
  readonly user: string | undefined;
}

/**
 * The act of a bug that a finding can come from: the one that shares most subjects with it, and of those the last. `acts` and `record` are those of the run
 * that has the finding. Without the record, the keys of the finding's requests and watch are not compared.
 */
export function ownCondition(
  bugId: string,
  finding: Finding,
  acts: readonly BugAct[],
  record?: Evidence,
): OwnCondition {
  const rule = ACT_RULES[bugId];
  if (rule === undefined) return {kind: 'absent'};
  const subjects = subjectsOf(finding, record);
  let best: {readonly act: BugAct; readonly shared: number} | undefined;
  for (const act of acts) {
    // The finding about a lost write has the time of that write, but the bug can lose it until the check notices.
    const isBefore = act.atUs <= subjects.untilUs || act.atEvent <= (finding.atEvent ?? 0);
    if (act.change !== bugId || !isBefore) continue;
    if (rule.onlyFor?.[act.about.how ?? '']?.includes(finding.rule) === false) continue;
    const same = compare(act, subjects);
    if (rule.same?.some((subject) => same[subject] === false)) continue;
    const shared = Object.values(same).filter((isSame) => isSame === true).length;
    if (shared >= (best?.shared ?? 0)) best = {act, shared};
  }
  return best === undefined
    ? {kind: 'absent'}
    : {kind: kindAfterAct(bugId, finding), act: best.act, sentence: sentenceOf(rule, best.act)};
}

/** For a cause that consists of several bugs. Each must meet the rule, so the weakest condition counts. */
export function conditionOfAll(
  ids: readonly string[],
  finding: Finding,
  {record, acts}: {readonly record: Evidence; readonly acts: readonly BugAct[]},
): OwnCondition {
  const all = ids.map((id) => ownCondition(id, finding, acts, record));
  const weakest = all.find(({kind}) => kind === 'absent') ?? all.find(({kind}) => kind === 'unlisted');
  return weakest ?? all[0] ?? {kind: 'absent'};
}

function subjectsOf(finding: Finding, record: Evidence | undefined): Subjects {
  const {member, lease, key} = finding;
  const operations = record?.operations.filter(({id}) => finding.operations?.includes(id)) ?? [];
  const watch = record?.watches?.find(({id}) => id === finding.watch);
  const asked = watch === undefined ? operations.flatMap(({request}) => keysOf(request)) : [watch.request];
  return {
    untilUs: Math.max(finding.atUs ?? Number.POSITIVE_INFINITY, ...operations.map(({returnUs}) => returnUs ?? 0)),
    keys: key === undefined ? asked : [{key}],
    member,
    lease,
    user: finding.user ?? watch?.user ?? operations[0]?.user,
  };
}

function keysOf(step: KvStep): Keys[] {
  if (step.kind === 'txn') {
    const compared = step.compare.map(({key, end}) => ({key, rangeEnd: end}));
    return [...compared, ...step.success.flatMap(keysOf), ...step.failure.flatMap(keysOf)];
  }
  // A revocation deletes keys that it does not name.
  if (step.kind === 'lease-revoke') return [{key: '', rangeEnd: '\0'}];
  return [{key: step.key, rangeEnd: step.kind === 'put' ? undefined : step.end}];
}

/** Undefined: one of the two does not have this subject. */
function compare({member, about}: BugAct, subjects: Subjects): Record<Shared, boolean | undefined> {
  const equal = (a: string | undefined, b: string | undefined) =>
    a === undefined || b === undefined ? undefined : a === b;
  const hasKeys = about.key !== undefined && subjects.keys.length > 0;
  return {
    member: equal(member, subjects.member),
    lease: equal(about.lease, subjects.lease),
    user: equal(about.user || undefined, subjects.user),
    key: hasKeys ? subjects.keys.some((keys) => holds(keys, about.key) || holds(about, keys.key)) : undefined,
  };
}

/** Two ranges overlap if one holds the first key of the other. */
const holds = ({key: first = '', rangeEnd = ''}: Keys, key = ''): boolean =>
  key === first || (key > first && (rangeEnd === '\0' || key < rangeEnd));

function sentenceOf({say}: ActRule, {member, about}: BugAct): string {
  const {lease, user, peer, revision, index, how} = about;
  return say({
    member,
    how,
    keys: keysText(about),
    lease: lease === undefined ? 'a lease' : `the lease ${lease}`,
    user: user === undefined || user === '' ? 'a client' : `the user "${describeBytes(user)}"`,
    peer: peer === undefined ? 'a member' : `the member ${peer}`,
    revision: revision === undefined ? 'a revision' : `revision ${revision}`,
    entry: index === undefined ? 'an entry' : `entry ${index}`,
  });
}

function keysText({key, rangeEnd = ''}: Keys): string {
  if (key === undefined) return 'a key';
  const first = JSON.stringify(describeBytes(key));
  if (rangeEnd === '') return `the key ${first}`;
  return rangeEnd === '\0'
    ? `the keys from ${first} on`
    : `the keys from ${first} to ${JSON.stringify(describeBytes(rangeEnd))}`;
}
