// explain/story/causality/entry-meaning.ts: what an entry of the raft log requests, in words, and the things that it touches and depends on.
import {describeBytes} from '../../../base/byte-string.ts';
import {WireError} from '../../../base/wire.ts';
import {loggedFields} from '../../../cluster/evidence/auth-calls.ts';
import {stepOf} from '../../../cluster/evidence/translate.ts';
import {isReadOnly, type KvStep} from '../../../history/operation.ts';
import type {RaftRequestBody} from '../../../server-core/etcdserverpb/raft-request.ts';
import {decodeEntryRequest} from '../../../server-core/etcdserverpb/v2-request.ts';
import {confChangeOfEntry, isConfChangeV2} from '../../../server-core/raftpb/conf-change.ts';
import type {ConfChangeType, Entry} from '../../../server-core/raftpb/types.ts';
import {DIRECT, ESSENTIAL, FAR, type Need, need, Thing} from './happening.ts';
import {cut, fieldsText, keysText, leasesOf, rangesOf, stepText} from './phrases.ts';

export interface EntryMeaning {
  /** 'put k0 = 0.1', 'grant lease 7 with a TTL of 2 s' */
  readonly text: string;
  readonly touches: readonly Thing[];
  readonly needs?: readonly Need[];
  /** The request on keys, if it is one. */
  readonly step?: KvStep;
  readonly grantedLease?: string;
  /** It takes a user, a role or a permission away. */
  readonly isRemoval?: boolean;
  /** A user gets a role. */
  readonly granted?: {readonly user: string; readonly role: string};
}

const MEMBER_CHANGES: Readonly<Record<ConfChangeType, (id: string) => string>> = {
  ConfChangeAddNode: (id) => `make ${id} a voter`,
  ConfChangeAddLearnerNode: (id) => `add ${id} as a learner`,
  ConfChangeRemoveNode: (id) => `remove ${id}`,
  ConfChangeUpdateNode: (id) => `change the peer URLs of ${id}`,
};

export function meaningOf(entry: Entry): EntryMeaning {
  try {
    return decoded(entry);
  } catch (error) {
    // A damaged entry can be the failure.
    if (error instanceof WireError) return {text: 'a request that cannot be decoded', touches: []};
    throw error;
  }
}

function decoded(entry: Entry): EntryMeaning {
  const {data, index, term} = entry;
  const change = confChangeOfEntry(entry);
  if (change !== undefined) {
    const text = isConfChangeV2(change) ? 'change the members' : MEMBER_CHANGES[change.type](change.nodeId);
    // The entries of term 1 list the first members.
    return {text, touches: term > 1 ? ['members'] : []};
  }
  if (data === undefined || data.length === 0) return {text: `the empty entry that begins term ${term}`, touches: []};
  const request = decodeEntryRequest(data, {takesV2: true, index});
  if (request.kind === 'v3') return ofBody(request.request.body);
  const {method, path, val} = request.request;
  if (path === '/0/version') return {text: `set the cluster version to ${val}`, touches: ['version']};
  if (path.startsWith('/0/members/')) return {text: 'publish the name and client URLs of a member', touches: []};
  return {text: `v2 ${method} ${cut(describeBytes(path), 40)}`, touches: []};
}

/** Why a lease ends: a client has requested it, or it has expired. */
const revocationNeeds = (id: string): Need[] => [need(ESSENTIAL, Thing.expiry(id)), need(DIRECT, Thing.grant(id))];

function ofStep(step: KvStep): EntryMeaning {
  const text = stepText(step);
  if (step.kind === 'lease-revoke')
    return {text, step, touches: [Thing.lease(step.lease)], needs: revocationNeeds(step.lease)};
  const keys = isReadOnly(step) ? [] : rangesOf(step).map(({key}) => Thing.key(key));
  const leases = leasesOf(step);
  return {text, step, touches: [...keys, ...leases.map(Thing.attachment)], needs: [need(FAR, leases.map(Thing.grant))]};
}

function ofBody(body: RaftRequestBody): EntryMeaning {
  const auth = ofAuth(body);
  if (auth !== undefined) return {...auth, isRemoval: /delete|revoke/.test(body.kind)};
  const step = stepOf(body);
  if (step !== undefined) return ofStep(step);
  switch (body.kind) {
    case 'compaction':
      return {text: `compact the store at revision ${body.request.revision}`, touches: ['compaction']};
    case 'lease-grant': {
      const {id, ttl} = body.request;
      return {
        text: `grant lease ${id} with a TTL of ${ttl} s`,
        touches: [Thing.lease(id), Thing.grant(id)],
        grantedLease: id,
      };
    }
    case 'lease-checkpoint': {
      const {checkpoints} = body.request;
      const left = checkpoints.slice(0, 2).map(({id, remainingTtl}) => `lease ${id} has ${remainingTtl} s left`);
      return {text: `checkpoint: ${left.join(', ')}`, touches: checkpoints.map(({id}) => Thing.lease(id))};
    }
    case 'alarm': {
      const {action, alarm, memberId} = body.request;
      if (action === 'get') return {text: 'list the alarms', touches: []};
      const verb = action === 'activate' ? 'raise' : 'disarm';
      return {text: `${verb} the alarm ${String(alarm).toUpperCase()} of ${memberId}`, touches: ['alarm']};
    }
    case 'cluster-version-set':
      return {text: `set the cluster version to ${body.request.ver}`, touches: ['version']};
    case 'downgrade-info-set':
      return {
        text: body.request.enabled ? `enable the downgrade to ${body.request.ver}` : 'end the downgrade',
        touches: ['version'],
      };
    case 'cluster-member-attr-set':
      return {text: 'publish the name and client URLs of a member', touches: []};
    default:
      return {
        text: `${body.kind} ${'request' in body ? fieldsText(loggedFields(body.request)) : ''}`.trim(),
        touches: [],
      };
  }
}

function ofAuth(body: RaftRequestBody): EntryMeaning | undefined {
  const ofUser = (text: string, name: string) => ({
    text: `${text} user ${describeBytes(name)}`,
    touches: [Thing.user(name), 'users and roles' as const],
  });
  const ofRole = (text: string, name: string) => ({
    text: `${text} role ${describeBytes(name)}`,
    touches: [Thing.role(name), 'users and roles' as const],
  });
  switch (body.kind) {
    case 'auth-enable':
      return {text: 'enable authentication', touches: ['auth']};
    case 'auth-disable':
      return {text: 'disable authentication', touches: ['auth']};
    case 'authenticate':
      return {text: `log in user ${describeBytes(body.request.name)}`, touches: []};
    case 'auth-user-add':
      return ofUser('add', body.request.name);
    case 'auth-user-delete':
      return ofUser('delete', body.request.name);
    case 'auth-user-change-password':
      return ofUser('change the password of', body.request.name);
    case 'auth-user-grant-role':
      return {...ofUser(`grant role ${describeBytes(body.request.role)} to`, body.request.user), granted: body.request};
    case 'auth-user-revoke-role':
      return ofUser(`revoke role ${describeBytes(body.request.role)} from`, body.request.name);
    case 'auth-role-add':
      return ofRole('add', body.request.name);
    case 'auth-role-delete':
      return ofRole('delete', body.request.role);
    case 'auth-role-grant-permission': {
      const {perm, name} = body.request;
      return ofRole(
        `grant the permission ${String(perm?.type).toUpperCase()} on ${keysText(perm?.key, perm?.rangeEnd)} to`,
        name,
      );
    }
    case 'auth-role-revoke-permission':
      return ofRole(
        `revoke the permission on ${keysText(body.request.key, body.request.rangeEnd)} from`,
        body.request.role,
      );
    default:
      return undefined;
  }
}
