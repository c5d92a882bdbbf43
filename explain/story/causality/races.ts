// explain/story/causality/races.ts: a data race as two events, each with the stack of one access.
import type {RaceAccess} from '../../../history/findings/race-report.ts';
import {strong, type Text} from '../../../reports/story/story.ts';
import {shortName} from '../../../sim/linux/executable/go-table.ts';
import type {Seen} from '../seen.ts';
import {type Happening, happening} from './happening.ts';

/** The detector does not say when the earlier access was, so both are at the time of its report. */
export function raceHappenings({finding, record}: Seen): Happening[] {
  const {accesses: [later, earlier] = [], atUs = record.statistics.simulatedUs, member = ''} = finding;
  if (later === undefined || earlier === undefined) return [];
  // Programs and tools have no lane.
  const lane = record.members.includes(member) ? member : (record.members[0] ?? '');
  const event = ({stack}: RaceAccess, ...text: Text): Happening =>
    happening({
      atUs,
      lane,
      text,
      isBad: true,
      touches: ['failure'],
      stack: stack.map((frame) => ({...frame, name: shortName(frame.name.replace(/\[.*\]/, '[...]'))})),
    });
  return [
    event(earlier, `by now, a goroutine of ${member} has ${earlier.kind === 'read' ? 'read' : 'written'} a variable`),
    event(later, `another one ${later.kind}s it, and `, strong('nothing orders the two accesses')),
  ];
}
