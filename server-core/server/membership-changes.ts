// server-core/server/membership-changes.ts: how an applied membership change reaches the member list and the connections to the others.
// etcd: EtcdServer.applyConfChange, after its validation.
import {addressOf} from '../../base/address.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {panicUnless} from '../../base/env/program-panic.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Cluster} from '../membership/cluster.ts';
import {contextOf} from '../membership/conf-change-check.ts';
import {decodeConfChangeContext, decodeMember} from '../membership/member.ts';
import {parsePeerUrls} from '../membership/peer-urls.ts';
import {ServerEnded} from '../membership/process-end.ts';
import type {Transport} from '../rafthttp/transport.ts';
import type {ConfChange} from '../raftpb/types.ts';

/** How long a removed member continues to run. */
const STOP_DELAY_US = 1_000_000;

export interface MembershipHost {
  readonly env: Env;
  readonly id: MemberId;
  readonly cluster: Cluster;
  readonly transport: Transport;
  /** An applied change has removed this member. */
  readonly removedSelf: () => void;
  /** A deliberate defect: new URLs are ignored. */
  readonly omitsUpdate?: () => boolean;
}

/** Connects to all members but this one. */
export function connectToOthers(transport: Transport, cluster: Cluster, self: MemberId): void {
  for (const {id, peerUrls} of cluster.members()) if (id !== self) transport.addPeer(id, addressOf(peerUrls[0] ?? ''));
}

/** Applies a change that was checked. Throws ServerEnded. */
export function changeMembership(host: MembershipHost, change: ConfChange, isNew: boolean): void {
  const {cluster, transport, id, env} = host;
  switch (change.type) {
    case 'ConfChangeAddNode':
    case 'ConfChangeAddLearnerNode': {
      const {member, isPromote} = decodeConfChangeContext(contextOf(change));
      panicUnless(member.id === change.nodeId, 'got different member ID', {entry: change.nodeId, message: member.id});
      if (isPromote) cluster.promoteMember(member.id, isNew);
      else {
        cluster.addMember(member, isNew);
        if (member.id !== id) transport.addPeer(member.id, addressOf(member.peerUrls[0] ?? ''));
      }
      break;
    }
    case 'ConfChangeRemoveNode':
      cluster.removeMember(change.nodeId, isNew);
      if (change.nodeId === id) env.spawn('stop', stopLater(host));
      else transport.removePeer(change.nodeId);
      break;
    case 'ConfChangeUpdateNode': {
      if (host.omitsUpdate?.() === true) break;
      const member = decodeMember(contextOf(change));
      cluster.updateRaftAttributes(member.id, member, isNew);
      // A restarted member applies rejected changes again, also those of unknown members. etcd: Transport.UpdatePeer.
      if (member.id === id || !transport.hasPeer(member.id)) break;
      // MemberUpdate lets any URLs through; the transport of every other member ends its process over bad ones.
      if (parsePeerUrls(member.peerUrls) === undefined)
        throw new ServerEnded('failed NewURLs', {urls: member.peerUrls.join(' ')});
      transport.updatePeer(member.id, addressOf(member.peerUrls[0] ?? ''));
    }
  }
}

/** A removed member continues for a second, so that others receive its removal. etcd: stopWithDelay. */
function* stopLater({env, removedSelf}: MembershipHost): Fiber<void> {
  yield* sleepUs(env.clock, STOP_DELAY_US);
  removedSelf();
}
