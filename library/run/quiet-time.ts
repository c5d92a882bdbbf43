// library/run/quiet-time.ts: how long a case that only waits for watch events may go without one.
import {SECOND_US} from '../../base/time-units.ts';
import type {JournalEntry} from '../journal/inputs.ts';
import {QUIET_US_MIN} from './turns.ts';

/** A lease that expires causes events without any action of the case, so the longest TTL is added. */
export function quietUsMax(journal: readonly JournalEntry[]): number {
  let ttlMax = 0;
  for (const {input} of journal) {
    // Background traffic and faults can cause an event at any time.
    if (input.do === 'start-traffic' || input.do === 'begin-fault') return Number.POSITIVE_INFINITY;
    const fields = input.do === 'call' ? input.request : input.do === 'recipe' ? input.recipe : {};
    if ('ttl' in fields && typeof fields.ttl === 'number') ttlMax = Math.max(ttlMax, fields.ttl);
  }
  return QUIET_US_MIN + ttlMax * SECOND_US;
}
