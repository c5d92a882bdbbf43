// explain/story/actions/message-text.ts: requests and responses with the fields of etcd's .proto files. An id that the
// cluster has chosen differs in the reader's run, so it stands in angle brackets, as the story names it.

import {rpcNameOf} from '../../../base/rpcs.ts';
import type {Transcript} from '../../../cluster/control/members/transcript.ts';
import {type Fields, fieldsOf, textOf} from '../../../cluster/protocol/generator/bindings.ts';
import {type Plain, sharedCodec} from '../../../cluster/protocol/generator/codec.ts';
import {escapedBytes, plainRequest, plainResponse, splitFiller} from '../../script/messages.ts';
import {shortId} from '../causality/phrases.ts';
import type {Seen} from '../seen.ts';

const TEXT_LENGTH_MAX = 80;
const ITEMS_MAX = 24;
const MEMBER_FIELD = /^(?:ID|memberID|targetID|leader)$/;

/** Their first value is a choice like any other, such as READ. */
const TELLING_DEFAULT = /^(?:permType|target|result|action)$/;

const hexOf = (id: string): string => BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0');

function quoted(text: string): string {
  const {head, filler, count} = splitFiller(text);
  const literal = (part: string): string => `"${escapedBytes(part, /["\\]/g)}"`;
  if (head.length > TEXT_LENGTH_MAX) return `${literal(head.slice(0, TEXT_LENGTH_MAX))}… (${text.length} bytes)`;
  return count === 0 ? literal(head) : `${head === '' ? '' : `${literal(head)} + `}${count} × ${literal(filler)}`;
}

function listText(items: readonly string[]): string {
  if (items.length > 2 && new Set(items).size === 1) return `[${items.length} × ${items[0]}]`;
  const rest = items.length - ITEMS_MAX;
  return `[${(rest > 1 ? [...items.slice(0, ITEMS_MAX), `and ${rest} more`] : items).join(', ')}]`;
}

export class MessageText {
  private readonly steps: Seen['steps'];
  private readonly hidesPasswords: boolean;
  private readonly chosenLeases = new Set<string>();
  private readonly logins = new Map<string, {readonly name: string; readonly user: string}>();
  private readonly passwords: string[] = [];

  /** `hidesPasswords`: they are those of real people. */
  constructor(steps: Seen['steps'], hidesPasswords: boolean) {
    this.steps = steps;
    this.hidesPasswords = hidesPasswords;
  }

  /** Call it for all responses before any text is made. */
  learn(rpc: string, request: Fields, response: Fields): void {
    if (rpc === 'Lease/LeaseGrant' && request['ID'] === undefined) this.chosenLeases.add(textOf(response['ID']));
    const token = textOf(response['token']);
    if (rpc === 'Auth/Authenticate' && !this.logins.has(token))
      this.logins.set(token, {name: `<token ${this.logins.size + 1}>`, user: textOf(request['name'])});
  }

  /** `as "ann" with <token 2>` */
  caller(token: string): string {
    const login = this.logins.get(token);
    if (login !== undefined) return `as ${quoted(login.user)} with ${login.name}`;
    return `with a token of no login above${this.hidesPasswords ? '' : `, ${quoted(token)}`}`;
  }

  /** `Authorization: <token 2> of "ann"` */
  header(name: string, value: string): string {
    if (!/authorization|token/i.test(name)) return `${name}: ${value}`;
    const login = this.logins.get(value);
    const unknown = this.hidesPasswords ? '<token>' : quoted(value);
    return `${name}: ${login === undefined ? unknown : `${login.name} of ${quoted(login.user)}`}`;
  }

  /** Of a request over HTTP. */
  body(text: string): string {
    return this.hidesPasswords && /password/i.test(text) ? '<a body with a password>' : text;
  }

  of(type: string, message: Fields): string {
    const parts = [...sharedCodec().fieldsOf(type)].flatMap(([name, {kind, message: inner, values}]) => {
      const given = message[name] ?? (kind === 'enum' && TELLING_DEFAULT.test(name) ? values[0] : undefined);
      if (given === undefined) return [];
      if (name === 'header') return [`header: {revision: ${fieldsOf(given)?.['revision'] ?? 0}}`];
      const text = (one: Plain): string =>
        inner === undefined ? this.scalar(name, kind, textOf(one) || String(one)) : this.of(inner, fieldsOf(one) ?? {});
      return [`${name}: ${Array.isArray(given) ? listText(given.map(text)) : text(given)}`];
    });
    return `{${parts.join(', ')}}`;
  }

  private scalar(name: string, kind: string, value: string): string {
    if (kind === 'uint64' && MEMBER_FIELD.test(name)) return `<member ${shortId(hexOf(value), this.steps)}>`;
    if (kind === 'int64' && this.chosenLeases.has(value)) return `<lease ${shortId(hexOf(value), this.steps)}>`;
    if (kind !== 'bytes' && kind !== 'string') return value;
    if (name === 'token') return this.logins.get(value)?.name ?? '<token>';
    if (!this.hidesPasswords || !/password/i.test(name)) return quoted(value);
    if (!this.passwords.includes(value)) this.passwords.push(value);
    return `<password ${this.passwords.indexOf(value) + 1}>`;
  }
}

function jsonIn(body = ''): Fields {
  try {
    return Object(JSON.parse(body));
  } catch {
    return {};
  }
}

/** It knows the leases and the logins of the run, also those through the JSON gateway. */
export function messageTextOf(steps: Seen['steps'], hidesPasswords: boolean, {calls, pages}: Transcript): MessageText {
  const texts = new MessageText(steps, hidesPasswords);
  for (const {method, requests, responses} of calls) {
    const [[request], [response]] = [requests, responses];
    if (/LeaseGrant$|Authenticate$/.test(method) && request !== undefined && response !== undefined)
      texts.learn(rpcNameOf(method), plainRequest(method, request.message), plainResponse(method, response.message));
  }
  for (const {request, response, rest = ''} of pages)
    if (request.path.endsWith('/auth/authenticate') && response?.status === 200)
      texts.learn('Auth/Authenticate', jsonIn(request.body), jsonIn(response.body + rest));
  return texts;
}
