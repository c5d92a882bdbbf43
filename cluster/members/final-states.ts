// cluster/members/final-states.ts: the stores of members, read through their own API.
import type {Env} from '../../env/env.ts';
import {type Fiber, until} from '../../env/fiber.ts';
import type {User} from '../../server-core/client/credentials.ts';
import {type RangeResponse, rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {command} from '../etcdctl/commands.ts';
import type {FinalState} from '../evidence/final-state.ts';
import {keyValueOf} from '../evidence/translate.ts';

/** The newest state of each member, as the user root if there is one. A member that does not show everything is omitted. */
export function* readFinalStates(env: Env, members: readonly string[], root: User | undefined): Fiber<FinalState[]> {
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
