// scenarios/search/space/calm.ts: how long a move keeps a cluster from the next situation. The times are written into the plan, so
// that it needs no steps, which would keep the shrinker from moving and merging its parts.
import type {RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {isFault, type Timed} from './targets.ts';

/** From the start of a follower until it has its connections, and has caught up. */
export const RETURN_US = 250_000;
/** With a sync on a slow disk. */
const CALL_US = 8_000;

/** What the script knows when the move begins. */
export interface Surroundings {
  readonly electionUs: number;
  readonly leader: string;
  readonly upCount: number;
}

/** After these, the member is down for the duration of the fault, counted from the moment at which it acts. */
const EXITS: readonly Fault['kind'][] = ['power-off-before-fsync', 'fsync-error', 'disk-full', 'disk-error'];
/** The cluster serves during these. */
const HARMLESS: readonly Fault['kind'][] = ['clock', 'stalls', 'slow-disk', 'reset-connections'];

const crashes = (fault: Fault): boolean =>
  ['kill', 'power-off', ...EXITS].includes(fault.kind) ||
  ('how' in fault && (fault.how === 'kill' || fault.how === 'power-off' || fault.how === 'error'));

function mayHitLeader({target}: Fault, {leader, upCount}: Surroundings): boolean {
  if (upCount <= 2) return true;
  if (target.who === 'named') return target.names.includes(leader) || target.names.length > 1;
  return target.who !== 'followers' || target.count > 1;
}

function lengthOfFault(fault: Fault, around: Surroundings): number {
  if (HARMLESS.includes(fault.kind)) return 0;
  const {electionUs, upCount} = around;
  const awayUs = crashes(fault) || !('delayUs' in fault) ? fault.durationUs : (fault.delayUs ?? 0);
  const losesLeader = mayHitLeader(fault, around) && (crashes(fault) || (upCount > 1 && awayUs >= electionUs));
  // A timeout is drawn from one to two of the usual length.
  return awayUs + (crashes(fault) ? RETURN_US : 0) + (losesLeader ? 2 * electionUs : 0);
}

const lengthOfGroup = ({calls}: RequestGroup): number =>
  calls.reduce((sum, call) => sum + (call.op === 'sleep' ? call.us : CALL_US), 0);

/** From its beginning until it has ended, and the members serve again. */
export const lengthOf = (move: Timed, around: Surroundings): number =>
  isFault(move) ? lengthOfFault(move, around) : lengthOfGroup(move);
