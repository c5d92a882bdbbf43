// cluster/protocol/generator/bindings.ts: the state of a run so far, and the value of each reference in each cluster. One Bindings per
// cluster contains what its servers chose; Shared contains what both have agreed on.
import {assert} from '../../../base/assert.ts';
import {NAMELESS_JWT} from '../../setup/token-key.ts';
import type {Binding, Caller, Reference, SingleOp} from './call-sequence.ts';
import type {Plain} from './codec.ts';

/** The value for a lease that was never granted, in both clusters. */
const NO_LEASE = '7777777';
const NO_MEMBER = '1234567';
const FORGED_TOKEN = 'forgedforgedforg.1';

/** Fields of a decoded response. */
export type Fields = {readonly [field: string]: Plain};

interface KnownMembers {
  readonly members: readonly {readonly peerUrl: string}[];
}

/** The state of one cluster. */
export interface Bindings {
  readonly leases: Map<number, string>;
  readonly tokens: Map<string, string>;
  /** The first token of each user that a newer one replaced. */
  readonly staleTokens: Map<string, string>;
  readonly added: Map<number, string>;
  readonly locks: Map<number, string>;
  readonly leaders: Map<number, Plain>;
  readonly memberIds: string[];
  /** Each value that this cluster chose, and the common name for it. */
  readonly drawn: Map<string, string>;
  /** When each lease was last granted or renewed, on this cluster's clock. */
  readonly renewedMs: Map<string, number>;
  /** A server has chosen a lease id, which may be part of stored keys from then on. */
  hasDrawnLease: boolean;
  addedCount: number;
  numberedCount: number;
  /** The term of the leader that all members last reported. */
  term: string;
}

/** State that both clusters agree on. */
export interface Shared {
  headRevision: number;
  compactedRevision: number;
  authEnabled: boolean;
  /** The newest index of the v2 store in a response. */
  v2Index: number;
}

export function emptyBindings(): Bindings {
  return {
    leases: new Map(),
    tokens: new Map(),
    staleTokens: new Map(),
    added: new Map(),
    locks: new Map(),
    leaders: new Map(),
    memberIds: [],
    drawn: new Map(),
    renewedMs: new Map(),
    hasDrawnLease: false,
    addedCount: 0,
    numberedCount: 0,
    term: '',
  };
}

export function fieldsOf(value: Plain | undefined): Fields | undefined {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;
}

export function textOf(value: Plain | undefined): string {
  return typeof value === 'string' ? value : '';
}

/** The request with every reference replaced by its value in this cluster. */
export function resolve(request: Plain, bindings: Bindings, shared: Shared, world: KnownMembers): Plain {
  if (request === null || typeof request !== 'object') return request;
  if (Array.isArray(request)) return request.map((item) => resolve(item, bindings, shared, world));
  if ('$' in request) return resolveReference(request as unknown as Reference, bindings, shared, world);
  const resolved: Record<string, Plain> = {};
  for (const [name, value] of Object.entries(request)) resolved[name] = resolve(value, bindings, shared, world);
  return resolved;
}

function resolveReference(reference: Reference, bindings: Bindings, shared: Shared, world: KnownMembers): Plain {
  switch (reference.$) {
    case 'lease':
      return bindings.leases.get(reference.slot) ?? NO_LEASE;
    case 'rev':
      return Math.max(0, (reference.from === 'head' ? shared.headRevision : shared.compactedRevision) + reference.plus);
    case 'member':
      return bindings.memberIds[reference.index] ?? NO_MEMBER;
    case 'v2-index':
      return String(Math.max(0, shared.v2Index + reference.plus));
    case 'added':
      return bindings.added.get(reference.slot) ?? NO_MEMBER;
    case 'url':
      return world.members[reference.of]?.peerUrl ?? 'http://127.0.0.1:1';
    case 'lock':
      return bindings.locks.get(reference.slot) ?? `nolock${reference.slot}/1`;
    case 'leader':
      return bindings.leaders.get(reference.slot) ?? {name: 'nobody', key: 'nobody/1', rev: '1', lease: NO_LEASE};
    case 'repeat':
      return reference.text.repeat(reference.count);
    case 'turn':
      return reference.plus;
    case 'numbered':
      return `${reference.text}${bindings.numberedCount++}`;
  }
}

/** Errors after which clientv3 gets a new token with the password of its user. */
export const NEEDS_TOKEN = /invalid auth token|revision of auth store is old|user name is empty/;

/** The metadata of a caller. */
export function metadataOf(caller: Caller, bindings: Bindings, shared: Shared): Record<string, string> {
  const token = tokenOf(caller, bindings, shared);
  return token === undefined ? {} : {token};
}

/** The metadata of an operation: the user, and whether a leader is required. */
export function metadataOfOp(
  {as, requireLeader}: Pick<SingleOp & {readonly op: 'call' | 'begin' | 'send'}, 'as' | 'requireLeader'>,
  bindings: Bindings,
  shared: Shared,
): Record<string, string> {
  const metadata = metadataOf(as, bindings, shared);
  return requireLeader === true ? {...metadata, hasleader: 'true'} : metadata;
}

function tokenOf(caller: Caller, bindings: Bindings, shared: Shared): string | undefined {
  switch (caller) {
    case 'nobody':
      return undefined;
    case 'forged':
      return FORGED_TOKEN;
    case 'nameless':
      return NAMELESS_JWT;
    case 'stale':
      return bindings.staleTokens.get('alice') ?? bindings.staleTokens.get('root') ?? FORGED_TOKEN;
    case 'auto':
      return shared.authEnabled ? bindings.tokens.get('root') : undefined;
    default:
      return bindings.tokens.get(caller);
  }
}

/** Stores the values of a response that later operations refer to. */
export function bindAnswer(binding: Binding, answer: Fields, bindings: Bindings): void {
  const {kind, slot} = binding;
  switch (kind) {
    case 'lease':
      return bindLease(slot as number, textOf(answer['ID']), bindings);
    case 'token': {
      const token = textOf(answer['token']);
      const before = bindings.tokens.get(String(slot));
      if (before !== undefined && !bindings.staleTokens.has(String(slot)))
        bindings.staleTokens.set(String(slot), before);
      bindings.tokens.set(String(slot), token);
      bindings.drawn.set(token, `<token of ${slot}>`);
      return;
    }
    case 'member': {
      const id = textOf(fieldsOf(answer['member'])?.['ID']);
      bindings.added.set(slot as number, id);
      return;
    }
    case 'lock': {
      const lockKey = textOf(answer['key']);
      bindings.locks.set(slot as number, lockKey);
      const suffix = /\/([0-9a-f]{11,16})$/.exec(lockKey)?.[1];
      if (suffix !== undefined) bindOwnLease(slot as number, BigInt(`0x${suffix}`).toString(), bindings);
      return;
    }
    case 'leader': {
      bindings.leaders.set(slot as number, answer['leader'] ?? null);
      bindOwnLease(slot as number, textOf(fieldsOf(answer['leader'])?.['lease']), bindings);
      return;
    }
  }
}

/** Gives an id the same name in both worlds. It is decimal in responses, and hexadecimal in requests of a case and in texts. */
export function nameId({drawn}: Bindings, id: string, name: string): void {
  const number = BigInt(/^\d{1,20}$/.test(id) ? id : `0x${id}`);
  const hexadecimal = number.toString(16);
  for (const text of [id, `${number}`, hexadecimal, hexadecimal.padStart(16, '0')]) drawn.set(text, name);
}

/** Every added member gets a name, whether or not a later operation refers to it. */
export function nameAdded(answer: Fields, bindings: Bindings): void {
  const id = textOf(fieldsOf(answer['member'])?.['ID']);
  bindings.addedCount++;
  if (id !== '') nameId(bindings, id, `<added member ${bindings.addedCount}>`);
}

/** Larger ids were chosen by a server; plans use small ones. */
const GIVEN_ID_MAX = 1n << 40n;

/** A lock or election without a lease gets one from the server; only the key's name contains its id. */
function bindOwnLease(slot: number, id: string, bindings: Bindings): void {
  if (id !== '' && !bindings.drawn.has(id)) bindLease(slot, id, bindings);
}

function bindLease(slot: number, id: string, bindings: Bindings): void {
  assert(id !== '', 'a granted lease has an id', {slot});
  bindings.leases.set(slot, id);
  if (BigInt(id) <= GIVEN_ID_MAX) return;
  bindings.hasDrawnLease = true;
  nameId(bindings, id, `<lease of slot ${slot}>`);
}

/** Updates the state from the header of any response: the newest revision. */
export function noteHeader(answer: Fields, shared: Shared): void {
  const revision = Number(textOf(fieldsOf(answer['header'])?.['revision']));
  if (revision > shared.headRevision) shared.headRevision = revision;
}
