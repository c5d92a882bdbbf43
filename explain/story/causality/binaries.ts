// explain/story/causality/binaries.ts: the events that only binaries have: entries as their WALs show them, what a
// start finds in the files, and faults at Go functions.
import {notesAbout} from '../../../history/notes.ts';
import {innerStallsIn, type MemberStall} from '../../../history/stalls.ts';
import type {Seen} from '../seen.ts';
import {meaningOf} from './entry-meaning.ts';
import {type Happening, happening, Thing} from './happening.ts';
import {faultNeeds, lossText} from './interrupted.ts';
import type {Subject} from './subject.ts';

export function writtenHappenings({steps}: Seen): Happening[] {
  return steps.outside.entries.map(({atUs, member, entry}) => {
    const {text, touches, needs = [], step} = meaningOf(entry);
    // A write of keys is shown by its request, which also has the result.
    const own = step === undefined || step.kind === 'lease-revoke' ? touches : [];
    return happening({
      atUs,
      lane: member,
      text: [`${member} writes entry ${entry.index} to its WAL (${text})`],
      touches: [Thing.entry(entry.index), Thing.append(entry.index), ...own],
      needs,
    });
  });
}

/** Follows 'm1 restarts'. Empty: the member is no binary. */
export function filesText({steps: {outside}}: Seen, member: string, atUs: number): string {
  const start = outside.starts.find((one) => one.member === member && one.atUs >= atUs);
  if (start === undefined || start.lastIndex === 0) return '';
  const {lastIndex, consistentIndex} = start;
  const before = outside.logAt(member, start.atUs - 1)?.lastIndex ?? 0;
  const database = consistentIndex === 0 ? '' : `a database whose consistent index is ${consistentIndex}, and `;
  const had = before > lastIndex ? `; it had written entries up to ${before}` : '';
  return ` with ${database}a log up to entry ${lastIndex}${had}`;
}

/** Such a fault waits for its function, so the event is the call, not the beginning of the fault. */
export function functionHappenings(seen: Seen): Happening[] {
  const {timeline} = seen.record;
  const faults = timeline.filter((event) => event.kind === 'fault');
  return notesAbout(timeline, 'function-hit').map(({atUs, member, text, stack, about}) => {
    const fault = faults.find(
      (one) =>
        one.fault === 'function' && one.members.includes(member) && one.atUs <= atUs && atUs <= (one.untilUs ?? atUs),
    );
    const crash = timeline.find(
      (one) => about.how !== 'stall' && one.kind === 'stop' && one.member === member && one.atUs >= atUs,
    );
    return happening({
      atUs,
      lane: member,
      text: [`${member} ${text}${crash === undefined ? '' : lossText(seen, [member], crash.atUs, crash.atUs)}`],
      isBad: true,
      touches: ['fault', Thing.fault(member)],
      needs: faultNeeds(seen, {members: [member], awaited: fault?.awaited}, crash?.atUs ?? atUs),
      stack,
    });
  });
}

/** Among stalls at more places, none is special. */
const PLACES_MAX = 2;

/** A run can have thousands of stalls inside functions. Those that a crash has cut short show what was left half done. */
export function stallHappenings(
  {record: {timeline}}: Pick<Seen, 'record'>,
  {untilUs}: Pick<Subject, 'untilUs'>,
): Happening[] {
  const stops = timeline.filter((event) => event.kind === 'stop');
  const stalls = innerStallsIn(timeline).toSorted((a, b) => a.atUs - b.atUs);
  const lastByPlace = new Map(stalls.filter(({atUs}) => atUs <= untilUs).map((stall) => [stall.place.name, stall]));
  const meets = (stall: MemberStall): boolean =>
    stops.some(({member, atUs}) => member === stall.member && stall.atUs <= atUs && atUs <= stall.atUs + stall.delayUs);
  return stalls
    .filter((stall) => meets(stall) || (lastByPlace.size <= PLACES_MAX && lastByPlace.get(stall.place.name) === stall))
    .map(({atUs, member, delayUs, place: {name, stack}}) =>
      happening({
        atUs,
        lane: member,
        text: [`${member} stalls for ${delayUs / 1_000} ms at ${name}`],
        isBad: true,
        touches: ['fault', Thing.fault(member)],
        stack,
      }),
    );
}
