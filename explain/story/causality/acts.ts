// explain/story/causality/acts.ts: the moments at which the known bugs of a failure took their wrong branch, as events of its story.
import type {BugAct} from '../../../history/acts.ts';
import {plain, strong} from '../../../reports/story/story.ts';
import {ownCondition} from '../../cause/own-condition.ts';
import type {Seen} from '../seen.ts';
import {DIRECT, FAR, type Happening, happening, NEAR, need, Thing} from './happening.ts';

/** Between a decision of a member and what it does because of it. */
const SAME_MOMENT_US = 100;

export interface Acted {
  readonly act: BugAct;
  readonly event: Happening;
}

/** The revision of the finding; for a watch, that of the first event in its wrong response. */
function revisionOf({finding, record}: Seen): number | undefined {
  const entries = record.watches?.find(({id}) => id === finding.watch)?.entries ?? [];
  const wrong = entries.find(({atUs}) => atUs === finding.atUs);
  return finding.revision ?? (wrong?.kind === 'events' ? wrong.events[0]?.modRevision : undefined);
}

/** The entry of a lost write, and when a member applied it. */
interface LostEntry {
  readonly index: number;
  readonly atUs: number;
}

/** The acts that include this entry, each as if it had been about that entry alone. Later entries reuse its index. */
function actsAbout(lost: LostEntry | undefined, acts: readonly BugAct[]): BugAct[] {
  return acts.flatMap((act) => {
    const {index, firstIndex = index} = act.about;
    if (lost === undefined || index === undefined || firstIndex === undefined || act.atUs > lost.atUs) return [];
    return firstIndex <= lost.index && lost.index <= index ? [{...act, about: {...act.about, index: lost.index}}] : [];
  });
}

export function actsOf(seen: Seen, lost: LostEntry | undefined): Acted[] {
  const {bugIds = [], finding, record, steps} = seen;
  return bugIds.flatMap((id) => {
    const acts = steps.changes.acts.filter(({change}) => change === id);
    // A bug can act for many entries, revisions and watches. The story follows one of them.
    const exact = acts.filter(({about}) => about.revision !== undefined && about.revision === revisionOf(seen));
    const conditions = [actsAbout(lost, acts), exact, acts].map((some) => ownCondition(id, finding, some, record));
    const own = conditions.find((one) => one.kind !== 'absent');
    if (own === undefined) return [];
    const {act, sentence} = own;
    const {atUs, member, about} = act;
    const {lease, index, revision, how} = about;
    const needs = [
      ...(lease === undefined ? [] : [need(NEAR, Thing.grant(lease))]),
      ...(index === undefined ? [] : [need(FAR, Thing.entry(index))]),
      ...(revision === undefined ? [] : [need(FAR, Thing.revision(revision))]),
      // A token is outdated by a change of any user or role.
      ...(how === 'outdated' ? [need(DIRECT, 'users and roles')] : []),
    ];
    // A bug of the client library acts on the machine of a client, which has no lane.
    const lane = record.members.includes(member) ? member : (record.members[0] ?? member);
    return [{act, event: happening({atUs, lane, text: [strong(sentence)], isBad: true, touches: ['act'], needs})}];
  });
}

function isSameDeed({member, atUs, about}: BugAct, {lane, atUs: ownUs, deed}: Happening): boolean {
  if (deed === undefined || lane !== member) return false;
  if (deed.index !== undefined) return deed.index === about.index && ownUs >= atUs;
  return Math.abs(ownUs - atUs) <= SAME_MOMENT_US && deed.lease === (deed.lease && about.lease);
}

/** An act and the event that is the same deed become one, at the place of that event. */
export function withActsMerged(all: readonly Happening[], acted: readonly Acted[]): Happening[] {
  const merged = new Map<Happening, Happening[]>();
  for (const {act, event} of acted) {
    const same = all.findLast((one) => !merged.has(one) && isSameDeed(act, one));
    if (same === undefined) continue;
    // A member that rejects many requests does the same for each.
    for (const one of all) if (one.deed !== undefined && plain(one.text) === plain(same.text)) merged.set(one, []);
    merged.set(event, []).set(same, [
      {
        ...same,
        text: [...event.text, ...(same.deed?.rest ?? [])],
        isBad: true,
        touches: [...same.touches, ...event.touches],
        needs: [...same.needs, ...event.needs],
      },
    ]);
  }
  return all.flatMap((one) => merged.get(one) ?? [one]);
}
