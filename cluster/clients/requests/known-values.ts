// cluster/clients/requests/known-values.ts: what the responses of a run have shown so far, for the references and users of later requests.
import type {CallMetadata} from '../../../server-core/api/payloads.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ClusterPort} from '../../port.ts';
import {
  bindAnswer,
  emptyBindings,
  type Fields,
  fieldsOf,
  metadataOf,
  resolve,
  type Shared,
  textOf,
} from '../../protocol/generator/bindings.ts';
import {type Plain, sharedCodec} from '../../protocol/generator/codec.ts';
import type {ApiCall, CallOf} from './request-schema.ts';

/** A call with the values of its references. */
export interface PreparedCall {
  readonly method: Method;
  readonly request: object;
  readonly metadata: CallMetadata;
}

const SET_PASSWORDS: readonly string[] = ['Auth/UserAdd', 'Auth/UserChangePassword'];

export const listIn = (fields: Fields | undefined, name: string): Fields[] => (fields?.[name] ?? []) as Fields[];

/** Does the request name a member by its id or URL? */
export function namesMember(request: Plain | undefined): boolean {
  if (typeof request !== 'object' || request === null) return false;
  const kind = fieldsOf(request)?.['$'];
  return kind === undefined ? Object.values(request).some(namesMember) : kind === 'member' || kind === 'url';
}

function hasReferences(value: Plain): boolean {
  return typeof value === 'object' && value !== null && ('$' in value || Object.values(value).some(hasReferences));
}

/** Experiments send the same requests again and again. These have no references, so they are converted only once. */
const constantRequests = new WeakMap<object, {readonly method: Method; readonly request: object}>();

export class KnownValues {
  private readonly port: Pick<ClusterPort, 'recorder'>;
  private bindings = emptyBindings();
  private readonly shared: Shared = {headRevision: 1, compactedRevision: 0, authEnabled: false, v2Index: 0};
  private readonly members: {readonly peerUrl: string}[] = [];
  private pinned: Pick<Shared, 'headRevision' | 'compactedRevision'> | undefined;
  private readonly passwords = new Map<string, string>();

  constructor(port: Pick<ClusterPort, 'recorder'>) {
    this.port = port;
  }

  /** From now on, references count from these revisions, so a request is the same whatever comes before it. */
  pin(revisions: Pick<Shared, 'headRevision' | 'compactedRevision'>): void {
    this.pinned = revisions;
  }

  get headRevision(): number {
    return this.shared.headRevision;
  }

  /** The ids of the members that were there first, in the order of their names. */
  get memberIds(): readonly string[] {
    return this.bindings.memberIds;
  }

  /** Only the members, the token of root and the count of numbered texts stay. */
  forget(): void {
    const {memberIds, tokens, numberedCount} = this.bindings;
    this.bindings = {
      ...emptyBindings(),
      memberIds,
      numberedCount,
      tokens: new Map([...tokens].filter(([name]) => name === 'root')),
    };
    this.pinned = undefined;
  }

  forgetTokens(): void {
    this.bindings.tokens.clear();
    this.bindings.staleTokens.clear();
  }

  get hasMembers(): boolean {
    return this.members.length > 0;
  }

  prepare({rpc: name, request: given = {}, as = 'auto', requireLeader}: ApiCall): PreparedCall {
    const {bindings, shared, members} = this;
    const codec = sharedCodec();
    const rpc = codec.rpc(name);
    const method = rpc.path as Method;
    const constant = constantRequests.get(given);
    const plain = (constant ? given : resolve(given, bindings, {...shared, ...this.pinned}, {members})) as Fields;
    // A request can take effect without a response, so these count from now on.
    const revision = Number(plain['revision']);
    if (name === 'KV/Compact' && revision <= shared.headRevision)
      shared.compactedRevision = Math.max(shared.compactedRevision, revision);
    if (name === 'Auth/UserAdd' && plain['name'] === 'root')
      this.port.recorder.root ??= {name: 'root', password: textOf(plain['password'])};
    const metadata = {...metadataOf(as, bindings, shared), requiresLeader: requireLeader === true};
    if (constant?.method === method) return {method, request: constant.request, metadata};
    const request = RPCS[method].request.decode(codec.encode(rpc, plain));
    if (!hasReferences(given)) constantRequests.set(given, {method, request});
    return {method, request, metadata};
  }

  /** For a client that does not use gRPC. */
  resolved({request = {}, as = 'auto'}: ApiCall): {readonly request: Plain; readonly token: string | undefined} {
    const {bindings, shared, members} = this;
    return {
      request: resolve(request, bindings, {...shared, ...this.pinned}, {members}),
      token: metadataOf(as, bindings, shared)['token'],
    };
  }

  /** Returns what decodes the response, which few callers need. */
  learn({rpc, request = {}, bind}: CallOf<'call'>, method: Method, response: object): () => Fields {
    const {bindings, shared} = this;
    const codec = sharedCodec();
    const answer = (): Fields => fieldsOf(codec.decode(codec.rpc(rpc), RPCS[method].response.encode(response))) ?? {};
    const {header} = response as {readonly header?: {readonly revision: number}};
    shared.headRevision = Math.max(shared.headRevision, header?.revision ?? 0);
    if (bind !== undefined) bindAnswer(bind, answer(), bindings);
    if (rpc === 'Auth/AuthEnable' || rpc === 'Auth/Authenticate') shared.authEnabled = true;
    if (rpc === 'Auth/AuthDisable') shared.authEnabled = false;
    if (SET_PASSWORDS.includes(rpc)) this.passwords.set(textOf(request['name']), textOf(request['password']));
    if (rpc === 'Cluster/MemberList' && !this.hasMembers) this.learnMembers(listIn(answer(), 'members'));
    return answer;
  }

  /** A member has no name before it has joined. */
  private learnMembers(listed: readonly Fields[]): void {
    if (listed.some((member) => member['name'] === '')) return;
    for (const member of listed) {
      const index = Number(textOf(member['name']).slice(1)) - 1;
      this.bindings.memberIds[index] = textOf(member['ID']);
      this.members[index] = {peerUrl: `${member['peerURLs']}`};
    }
  }

  /** The call that gets a new token for the user of this one; undefined: it has none, or the password is not known. */
  loginFor({as = 'auto'}: ApiCall): CallOf<'call'> | undefined {
    const name = as === 'auto' ? 'root' : as;
    const password = name === 'root' ? this.port.recorder.root?.password : this.passwords.get(name);
    if (password === undefined) return undefined;
    return {
      op: 'call',
      rpc: 'Auth/Authenticate',
      request: {name, password},
      as: 'nobody',
      bind: {kind: 'token', slot: name},
    };
  }
}
