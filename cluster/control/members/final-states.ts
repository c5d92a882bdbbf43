// cluster/control/members/final-states.ts: the stores of members, read through their own API.
import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import type {User} from '../../../server-core/client/credentials.ts';
import {type RangeResponse, rangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {FinalState} from '../../evidence/final-state.ts';
import {keyValueOf} from '../../evidence/translate.ts';
import {command} from '../../protocol/etcdctl/commands.ts';

const READINGS_MAX = 5;
const APPLY_US = 200_000;

/**
 * The newest state of each member, as the user root if there is one. A member that does not show everything is omitted.
 * A lease can expire while the members are read. So different revisions count only if they stay as they are.
 */
export function* readFinalStates(env: Env, members: readonly string[], root: User | undefined): Fiber<FinalState[]> {
  const revisionsOf = (states: readonly FinalState[]): number[] => states.map(({revision}) => revision);
  let states = yield* readStates(env, members, root);
  for (let count = 1; count < READINGS_MAX && new Set(revisionsOf(states)).size > 1; count++) {
    yield* sleepUs(env.clock, APPLY_US);
    const again = yield* readStates(env, members, root);
    if (again.length < states.length || revisionsOf(again).join() === revisionsOf(states).join()) break;
    states = again;
  }
  return states;
}

function* readStates(env: Env, members: readonly string[], root: User | undefined): Fiber<FinalState[]> {
  const states: FinalState[] = [];
  const everything = rangeRequest('\0', {rangeEnd: '\0', serializable: true});
  // All at once: the timeouts of several silent members would add up to more than a run waits for its end.
  const reads = members.map((member) => {
    const read = command<RangeResponse>(env, [member], '/etcdserverpb.KV/Range', everything, undefined, root);
    return {member, ended: env.spawn(`state of ${member}`, read).ended};
  });
  for (const {member, ended} of reads) {
    const end = yield* until(ended);
    if (end.kind !== 'returned' || end.value.kind === 'error') continue;
    const {header, kvs} = end.value.response;
    states.push({member, revision: header.revision, compactRevision: -1, kvs: kvs.map(keyValueOf)});
  }
  return states;
}
