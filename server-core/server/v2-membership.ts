// server-core/server/v2-membership.ts: the content of a .snap file in addition to raft's configuration: membership as
// the v2 store's JSON. Up to 3.5 that is the v2 store itself, with its whole history; 3.6 and 3.7 write a new one with
// the current members (GetMembershipInfoInV2Format), for other members with older releases.
import type {MemberId} from '../../base/ids.ts';
import {remembered} from '../../base/remembered.ts';
import type {MembershipBehaviours} from '../membership/behaviours.ts';
import type {Cluster} from '../membership/cluster.ts';
import type {Member} from '../membership/member.ts';
import {v2StoreOfMembership} from '../membership/v2-members.ts';
import {saveV2Store} from '../v2store/save.ts';

type Membership = readonly [members: readonly Member[], removed: readonly MemberId[], version: string | null];

/** By the JSON of a Membership: all members of a cluster make the same store. */
const savedMembership = remembered((json) => {
  const [members, removed, version] = JSON.parse(json) as Membership;
  return saveV2Store(v2StoreOfMembership(members, removed, version ?? undefined));
});

export class MembershipData {
  private readonly cluster: Cluster;
  private readonly behaviours: MembershipBehaviours;
  private made: {readonly changeCount: number; readonly bytes: Uint8Array} | undefined;

  constructor(cluster: Cluster, behaviours: MembershipBehaviours) {
    this.cluster = cluster;
    this.behaviours = behaviours;
  }

  /** The current JSON. Never changed afterwards: it may be returned more than once. */
  bytes(): Uint8Array {
    const {cluster, behaviours} = this;
    const {v2Store, changeCount} = cluster;
    if (!behaviours.exitsAtV2Keys && v2Store !== undefined) return saveV2Store(v2Store);
    if (this.made?.changeCount !== changeCount) {
      const membership: Membership = [cluster.members(), cluster.removedIds(), cluster.version ?? null];
      this.made = {changeCount, bytes: savedMembership(JSON.stringify(membership))};
    }
    return this.made.bytes;
  }
}
