// explain/story/causality/applied-twice.ts: finds a write that a member applied to a store that already had its effect.
// Every restart replays entries, so a second application is wrong only if the first one has survived.
import type {MemberChange} from '../../../cluster/evidence/change-recording.ts';
import {code, strong} from '../../../reports/story/story.ts';
import type {Seen} from '../seen.ts';
import {meaningOf} from './entry-meaning.ts';
import {DIRECT, type Happening, happening, need, Thing} from './happening.ts';
import type {Subject} from './subject.ts';

type Applied = Extract<MemberChange, {kind: 'applied'}>;

export interface AppliedTwice {
  readonly first: Applied;
  readonly second: Applied;
}

const changedKeys = ({changed}: Applied) => changed.filter(({part}) => part === 'key');

/** The first such write before the failure. Undefined: there is none, or the failure is about something else. */
export function appliedTwice({steps}: Seen, {topic, lostWrite, untilUs}: Subject): AppliedTwice | undefined {
  if (lostWrite !== undefined || (topic !== 'data' && topic !== 'state')) return undefined;
  const writes = new Map<string, Applied[]>();
  for (const second of steps.changes.all) {
    if (second.kind !== 'applied' || second.atUs > untilUs || changedKeys(second).length === 0) continue;
    const earlier = writes.getOrInsert(second.member, []);
    const at = earlier.findLastIndex(({index, entry}) => index === second.index && entry.term === second.entry.term);
    const first = earlier[at];
    if (first !== undefined && second.revision > first.revision && findsEffectOf(earlier.slice(at), second))
      return {first, second};
    earlier.push(second);
  }
  return undefined;
}

/** Before `write`, did one of its keys hold what one of these writes had left there? */
const findsEffectOf = (writes: readonly Applied[], write: Applied): boolean =>
  changedKeys(write).some(
    ({name, other: before}) =>
      before !== undefined &&
      writes.flatMap(changedKeys).some((left) => left.name === name && left.own?.join() === before.join()),
  );

export function secondApplication({first, second: {atUs, member, index, entry, revision}}: AppliedTwice): Happening {
  return happening({
    atUs,
    lane: member,
    text: [
      `${member} applies entry ${index} (`,
      code(meaningOf(entry).text),
      ') ',
      strong('a second time'),
      `, as revision ${revision}; it was revision ${first.revision}`,
    ],
    isBad: true,
    touches: ['failure'],
    needs: [need(DIRECT, Thing.entry(index)), need(DIRECT, Thing.start(member))],
  });
}
