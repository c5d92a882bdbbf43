// history/findings/testing/races.ts: invented data races for tests.
import type {StackFrame} from '../../timeline.ts';
import {raceFinding} from '../data-race.ts';
import type {Finding} from '../finding.ts';

/** Of a function such as `(*Shelf).Add` in an invented package. */
export const shelfFrame = (name: string, line = 10): StackFrame => ({
  name: `example.com/shop/shelf.${name}`,
  file: '/src/shop/shelf/shelf.go',
  line,
});

/** Each access is a stack, or the name of its only function. */
export function inventedRace(later: string | StackFrame[], earlier: string | StackFrame[], atUs = 1_000_000): Finding {
  const access = (given: string | StackFrame[]) =>
    ({kind: 'write', stack: typeof given === 'string' ? [shelfFrame(given)] : given}) as const;
  return raceFinding({accesses: [access(later), access(earlier)], text: ''}, {member: 'm1', atUs});
}
