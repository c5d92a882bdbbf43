// explain/bug-report/facts.ts: the parts of a response that a test can assert. What depends on timing, on the size of
// files or on the ids of members is none of them.

import {type Fields, fieldsOf, textOf} from '../../cluster/protocol/generator/bindings.ts';
import {type FieldShape, type Plain, sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import type {Through} from '../../history/through.ts';
import {defaultOf, listAt, messagesAt, responseTypeOf, valueAt} from '../script/messages.ts';
import {LISTED_WATCHES_MAX, nameInPeerUrl} from '../script/script.ts';

export interface Fact {
  /** Fields and indexes, from the response down. */
  readonly path: readonly (string | number)[];
  /**
   * `count`: the length of a list. `presence`: whether a message is there. `members`, `leases` and `keys` are lists without
   * an order, and `events` is what a stream of watches has delivered.
   */
  readonly kind:
    | 'bytes'
    | 'string'
    | 'number'
    | 'bool'
    | 'count'
    | 'presence'
    | 'members'
    | 'leases'
    | 'keys'
    | 'events';
  readonly value: Plain;
}

export const pathText = ({path}: Pick<Fact, 'path'>): string =>
  path.map((part, at) => (typeof part === 'number' ? `[${part}]` : at === 0 ? part : `.${part}`)).join('');

/** For the services that are not asserted in full. */
const ASSERTED: Readonly<Record<string, readonly string[]>> = {
  'Lease/LeaseGrant': ['TTL'],
  'Lease/LeaseKeepAlive': ['TTL'],
  'Lease/LeaseTimeToLive': ['grantedTTL'],
  'Maintenance/HashKV': ['compact_revision'],
};

/** `named` replaces a value that the cluster has chosen by its variable. */
export function factsOf(rpc: string, response: Fields, named: (value: Plain) => Plain): Fact[] {
  if (rpc === 'KV/RangeStream') return factsOf('KV/Range', response, named);
  const [service] = rpc.split('/');
  const unordered = (kind: Fact['kind'], name: string, items: readonly Plain[]): Fact[] => {
    const value = items.map(named).toSorted((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
    return [{path: [name], kind, value}];
  };
  if (service === 'Cluster') return unordered('members', 'members', messagesAt(response, 'members').map(memberLine));
  if (rpc === 'Lease/LeaseLeases') {
    const ids = messagesAt(response, 'leases').map((lease) => textOf(lease['ID']));
    return unordered('leases', 'leases', ids);
  }
  if (rpc === 'Maintenance/Alarm') return [{path: ['alarms'], kind: 'count', value: listAt(response, 'alarms').length}];
  const isInFull = service === 'KV' || (service === 'Auth' && rpc !== 'Auth/Authenticate');
  const fields = messageFacts(responseTypeOf(rpc), response, []).filter(
    ({path: [name]}) => isInFull || ASSERTED[rpc]?.includes(String(name)) === true,
  );
  const revision = valueAt(response, ['header', 'revision']) ?? '0';
  return [
    ...fields.map((fact) => (fact.kind === 'count' ? fact : {...fact, value: named(fact.value)})),
    ...(rpc === 'Lease/LeaseTimeToLive' ? unordered('keys', 'keys', listAt(response, 'keys')) : []),
    ...(service === 'KV' ? [{path: ['header', 'revision'], kind: 'number', value: revision} as const] : []),
  ];
}

/**
 * Those that a package of the client must give as a member does. `leasing` writes keys of its own, so its revisions are
 * higher. For `stm` and `naming`, the application makes up the responses.
 */
export function factsThrough(through: Through | undefined, facts: readonly Fact[]): Fact[] {
  const used = through?.flags?.['package'];
  if (used === 'stm' || used === 'naming') return [];
  return facts.filter(({path}) => used !== 'leasing' || !`${path.at(-1)}`.endsWith('revision'));
}

function memberLine(member: Fields): string {
  const names = listAt(member, 'peerURLs').map((url) => nameInPeerUrl(textOf(url)) ?? url);
  return `${member['isLearner'] === true ? 'learner' : 'voter'} at ${names.join(' and ')}`;
}

/** The parts of a RangeStream as the response of a Range: each has some keys, and one has the other fields. */
export function joinedRange(parts: readonly Fields[]): Fields {
  const ranges = parts.map((part) => fieldsOf(part['range_response']) ?? {});
  return {...Object.assign({}, ...ranges), kvs: ranges.flatMap((range) => listAt(range, 'kvs'))};
}

/** A list or a message comes before its parts, so a test can assert them in this order. */
function messageFacts(type: string, message: Fields, above: Fact['path']): Fact[] {
  return [...sharedCodec().fieldsOf(type)].flatMap(([name, field]): Fact[] => {
    const path = [...above, name];
    if (name === 'header') return [];
    if (!field.isRepeated) return valueFacts(field, message[name] ?? defaultOf(field), path);
    const items = listAt(message, name);
    const ofItem = (item: Plain, at: number): Fact[] =>
      valueFacts(field, item, [...path, at]).slice(field.message === undefined ? 0 : 1);
    return [{path, kind: 'count', value: items.length}, ...items.flatMap(ofItem)];
  });
}

function valueFacts({kind, message, values}: FieldShape, value: Plain, path: Fact['path']): Fact[] {
  if (message !== undefined) {
    const fields = fieldsOf(value);
    const parts = fields === undefined ? [] : messageFacts(message, fields, path);
    return [{path, kind: 'presence', value: fields !== undefined}, ...parts];
  }
  if (kind === 'bytes' || kind === 'string' || kind === 'bool') return [{path, kind, value}];
  return [{path, kind: 'number', value: kind === 'enum' && typeof value === 'string' ? values.indexOf(value) : value}];
}

/**
 * One line for each thing that a stream has delivered, by watch. Whether progress is reported depends on timing, so a
 * notification only shows in an event that it has overtaken. go-watch-helpers.ts writes the same lines.
 */
export function eventsFact(responses: readonly Fields[], hasHeaders = false): Fact {
  const lines: {readonly id: number; readonly text: string}[] = [];
  /** By watch; -1 stands for all that exist. */
  const notified = new Map<number, number>();
  for (const response of responses) {
    const id = Number(response['watch_id'] ?? 0);
    const add = (text: string): void => void lines.push({id, text});
    const events = messagesAt(response, 'events');
    if (response['compact_revision'] !== undefined) add(`compacted at revision ${response['compact_revision']}`);
    else if (response['canceled'] === true) add('cancelled');
    else if (response['created'] === true) {
      add(hasHeaders ? `created at revision ${valueAt(response, ['header', 'revision']) ?? 0}` : 'created');
      notified.set(id, 0);
    } else if (events.length === 0)
      for (const one of notified.keys())
        if (id === -1 || id === one) notified.set(one, Number(valueAt(response, ['header', 'revision']) ?? 0));
    for (const event of events) add(eventText(event, notified.get(id) ?? 0));
  }
  const watches = [
    ...Map.groupBy(
      lines.toSorted((a, b) => a.id - b.id),
      ({id}) => id,
    ).values(),
  ];
  const kinds = Map.groupBy(watches, (own) => own.map(({text}) => text).join('\n'));
  const listed =
    watches.length > LISTED_WATCHES_MAX ? [...kinds.values()].flatMap((same) => same.slice(0, 1)) : watches;
  return {path: ['events'], kind: 'events', value: listed.flat().map(({id, text}) => `watch ${id}: ${text}`)};
}

function eventText(event: Fields, notifiedRevision: number): string {
  const [key, value, revision] = ['key', 'value', 'mod_revision'].map((name) => textOf(valueAt(event, ['kv', name])));
  const before = event['prev_kv'] === undefined ? '' : `, was ${textOf(valueAt(event, ['prev_kv', 'value']))}`;
  const late = Number(revision) <= notifiedRevision ? ', after a notification of progress' : '';
  return `${event['type'] ?? 'PUT'} ${key}=${value} at revision ${revision}${before}${late}`;
}
