// server-core/server/own-removal.ts: a member that removes itself may never hear that it has succeeded. The leader closes
// its streams when it applies the removal, and can do so before it has written the new commit index to them. The member
// then learns of its removal when it dials again, and its caller gets "server stopped". etcd: EtcdServer.configure, peer.stop.

import type {Chooser} from '../../base/env/fiber.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Ready} from '../raft/types.ts';
import {decodeConfChange} from '../raftpb/conf-change-codec.ts';
import type {Message} from '../raftpb/types.ts';
import {isRequestOf} from './request-ids.ts';

/** As on a busy machine with 3.5.16. */
const LOST_ONE_IN = 4;

/** The messages of a leader's Ready that are sent in time. */
export function sentBeforeRemoval(chooser: Chooser, {committedEntries, messages}: Ready): readonly Message[] {
  const cutOff: MemberId[] = [];
  for (const {type, data} of committedEntries) {
    if (type !== 'EntryConfChange' || data === undefined) continue;
    const change = decodeConfChange(data);
    const isOwn = change.type === 'ConfChangeRemoveNode' && isRequestOf(change.nodeId, change.id);
    if (isOwn && chooser.choose(LOST_ONE_IN) === 0) cutOff.push(change.nodeId);
  }
  return cutOff.length === 0 ? messages : messages.filter(({to}) => !cutOff.includes(to));
}
