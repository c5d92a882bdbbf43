// explain/script/chosen-values.ts: finds the values in requests that the recorded cluster has chosen, and names them.

import type {TranscribedCall} from '../../cluster/control/members/transcript.ts';
import {type Fields, textOf} from '../../cluster/protocol/generator/bindings.ts';
import {plainResponse, requestTypeOf, valueAt, withEachValue} from '../script/messages.ts';
import {type Binding, idOf, MOVED, nameInPeerUrl, type Template, type Variable} from '../script/script.ts';

/** By RPC: the kind of value that its response has, and where. */
export const CHOSEN: Readonly<Record<string, {readonly kind: Variable['$']; readonly path: readonly string[]}>> = {
  'Lease/LeaseGrant': {kind: 'lease', path: ['ID']},
  'Cluster/MemberAdd': {kind: 'member', path: ['member', 'ID']},
  'Auth/Authenticate': {kind: 'token', path: ['token']},
  'Lock/Lock': {kind: 'key', path: ['key']},
  'Election/Campaign': {kind: 'key', path: ['leader', 'key']},
};

/** The kinds of fields in which each kind of variable can stand. */
const FIELD_KINDS: Readonly<Record<string, Variable['$']>> = {int64: 'lease', uint64: 'member', bytes: 'key'};
/** A number with so few digits was given by a client, and can also be a revision or a limit. */
const GIVEN_DIGITS_MAX = 12;

export class ChosenValues {
  private readonly variables = new Map<string, Variable>();
  private readonly counts = new Map<string, number>();
  private readonly members: readonly string[];

  /** `members`: all that ever start. */
  constructor(members: readonly string[]) {
    this.members = members;
  }

  /** The ids of these members, from the headers of their responses and from lists of members. */
  learnIds(initial: readonly string[], calls: readonly TranscribedCall[]): void {
    for (const {member, method, responses} of calls) {
      const [first] = responses;
      const isList = method.endsWith('/MemberList');
      if (first === undefined || !(isList || method.endsWith('/Status') || method.includes('.KV/'))) continue;
      const response = plainResponse(method, first.message);
      const own = {name: member, ID: valueAt(response, ['header', 'member_id'])};
      for (const {name, ID} of [own, ...((response['members'] ?? []) as Fields[])])
        if (ID !== undefined && initial.includes(textOf(name))) this.variables.set(`member ${ID}`, idOf(textOf(name)));
    }
  }

  /** Undefined: the response has nothing that a cluster chooses. */
  bind(rpc: string, response: Fields): Binding | undefined {
    const chosen = CHOSEN[rpc];
    const value = textOf(chosen && valueAt(response, chosen.path));
    if (chosen === undefined || value === '' || (chosen.kind === 'lease' && value.length <= GIVEN_DIGITS_MAX))
      return undefined;
    return {variable: this.named(chosen.kind, value), path: chosen.path};
  }

  /** A token that no member has given out stays as it is. */
  tokenFor(token: string | undefined): Variable | string | undefined {
    return this.variables.get(`token ${token}`) ?? token;
  }

  withVariables(rpc: string, request: Fields): Fields {
    return withEachValue(requestTypeOf(rpc), request, (value, name, {kind}) =>
      name === 'peerURLs' ? this.urlFor(textOf(value)) : (this.variables.get(`${FIELD_KINDS[kind]} ${value}`) ?? value),
    );
  }

  /** Of a header or a body of HTTP. */
  inText(text: string): Template {
    const parts = text.split(/(https?:\/\/[^"\s]*|[\w.+/=-]+)/).map((part) => {
      if (/^https?:\/\//.test(part)) return this.urlFor(part);
      const key = Buffer.from(part, 'base64').toString('latin1');
      const names = [`lease ${part}`, `member ${part}`, `token ${part}`, `key ${key}`];
      return names.flatMap((name) => this.variables.get(name) ?? [])[0] ?? part;
    });
    const joined: (string | Variable)[] = [];
    for (const part of parts)
      if (typeof part === 'string' && typeof joined.at(-1) === 'string') joined.push(`${joined.pop()}${part}`);
      else joined.push(part);
    return joined.filter((part) => part !== '');
  }

  /** A real member would dial any URL that it accepts, so each of them becomes one on loopback. */
  private urlFor(url: string): Variable | string {
    const name = nameInPeerUrl(url);
    if (name !== undefined && this.members.some((member) => name === member || name === `${member}${MOVED}`))
      return {$: 'url', name};
    const isAccepted = /^(?:https?|unixs?):\/\/[^/]*:[^/]*$/i.test(url.trim());
    return isAccepted ? (this.variables.get(`url ${url}`) ?? this.named('url', url)) : url;
  }

  private named(kind: Variable['$'], value: string): Variable {
    const count = (this.counts.get(kind) ?? 0) + 1;
    const variable = {$: kind, name: `${kind === 'url' ? 'absent' : kind}${count}`};
    this.counts.set(kind, count);
    this.variables.set(`${kind} ${value}`, variable);
    return variable;
  }
}
