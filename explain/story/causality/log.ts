// explain/story/causality/log.ts: the entries that members applied, and the requests of clients that they come from.
import type {MemberChange} from '../../../cluster/evidence/change-recording.ts';
import {requestText} from '../../../history/applied-writes.ts';
import {isReadOnly, type Operation} from '../../../history/operation.ts';
import {ShortValues} from '../../../history/short-values.ts';
import {code} from '../../../reports/story/story.ts';
import type {Seen} from '../seen.ts';
import {type Blamed, thingOf, withBlame} from './differences.ts';
import {type EntryMeaning, meaningOf} from './entry-meaning.ts';
import {type Happening, happening, Thing} from './happening.ts';

type Applied = Extract<MemberChange, {kind: 'applied'}>;

/** An entry as the first member applied it. `touches` includes what it has changed there. */
export interface AppliedEntry extends EntryMeaning {
  readonly change: Applied;
  /** The acknowledged write that it is. */
  readonly operation: Operation | undefined;
}

const isNewRevision = ({changed}: Applied): boolean => changed.some(({part}) => part === 'store');

/** A request can be rejected when its entry is applied. `granted`: the leases that exist; it is updated. */
function withEffect(meaning: EntryMeaning, {changed}: Applied, granted: Set<Thing>): EntryMeaning {
  const {step, text, touches, grantedLease} = meaning;
  if (step?.kind === 'lease-revoke') granted.delete(Thing.lease(step.lease));
  if (grantedLease !== undefined) {
    const isRepeated = granted.has(Thing.lease(grantedLease)) && changed.length === 0;
    granted.add(Thing.lease(grantedLease));
    if (isRepeated) return {text: `${text}, which exists`, touches: []};
  }
  if (!touches.includes('users and roles') || changed.length > 0) return meaning;
  // No right comes from a grant without effect, but one can remain after a removal without effect.
  return {text: `${text}; no user or role changes`, touches: meaning.isRemoval === true ? touches : []};
}

export function appliedEntries({steps, record}: Seen): AppliedEntry[] {
  const values = new ShortValues();
  const acknowledged = record.operations.filter(({request, outcome}) => outcome.kind === 'ok' && !isReadOnly(request));
  const byRequest = Map.groupBy(acknowledged, ({request}) => requestText(request, values));
  const known = new Set<string>();
  const granted = new Set<Thing>();
  const taken = new Set<Operation | undefined>();
  return steps.changes.all.flatMap((change) => {
    if (change.kind !== 'applied' || known.has(`${change.index} ${change.entry.term}`)) return [];
    known.add(`${change.index} ${change.entry.term}`);
    const meaning = withEffect(meaningOf(change.entry), change, granted);
    const operation = (meaning.step && byRequest.get(requestText(meaning.step, values)))?.find(
      (one) => !taken.has(one) && one.callUs <= change.executedUs && change.executedUs <= (one.returnUs ?? 0),
    );
    taken.add(operation);
    // A request that has changed no key, such as a transaction whose comparison fails, is not where a key comes from.
    const asked =
      meaning.step === undefined || meaning.step.kind === 'lease-revoke' || isNewRevision(change)
        ? meaning.touches
        : [];
    const changed = change.entry.term > 1 ? change.changed.flatMap(thingOf) : [];
    const revision = isNewRevision(change) ? [Thing.revision(change.revision)] : [];
    return [{...meaning, change, operation, touches: [Thing.entry(change.index), ...asked, ...changed, ...revision]}];
  });
}

function applies(change: Applied, {text, touches, needs = [], step}: EntryMeaning): Happening {
  const {atUs, member, index, revision} = change;
  const made = isNewRevision(change) ? `, revision ${revision}` : '';
  const what = step === undefined || step.kind === 'lease-revoke' ? text : code(text);
  return happening({
    atUs,
    lane: member,
    text: [`${member} applies entry ${index} (`, what, `${made})`],
    touches,
    needs,
  });
}

/** An acknowledged write is shown by its request, unless its entry is to blame. */
export function entryHappenings(entries: readonly AppliedEntry[], blamed: Blamed): Happening[] {
  const wrong = [...blamed.keys()].filter((change) => change.kind === 'applied');
  return [
    ...entries.flatMap((one) =>
      one.operation === undefined && !blamed.has(one.change)
        ? [{...applies(one.change, one), atUs: one.change.executedUs}]
        : [],
    ),
    ...wrong.map((change) => withBlame(applies(change, meaningOf(change.entry)), change, blamed)),
  ];
}
