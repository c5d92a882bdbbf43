// server-core/server-v0/commands.ts: what etcd 0.4 puts into its log: JSON with the fields of the Go structs, in their order, and a line end.
// etcd 0.4: store/v2/*_command.go, server/join_command.go, remove_command.go, set_cluster_config_command.go.
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text} from '../../base/byte-string.ts';
import {panic} from '../../base/env/program-panic.ts';
import {goJsonString, goTime, parseGoTime, ZERO_TIME} from '../v2store/go-json.ts';
import type {GoraftCommand} from './goraft/raft.ts';

/** How the cluster chooses its voting members. Times are in seconds. */
export interface ClusterSettings {
  /** More members than this one are standbys. */
  readonly activeSize: number;
  /** A member that does not respond for this time becomes a standby. */
  readonly removeDelay: number;
  /** How often a standby looks for a free place. */
  readonly syncInterval: number;
}

/** What joins: its name, and where others and clients reach it. */
export interface Joiner {
  readonly name: ByteString;
  readonly raftURL: ByteString;
  readonly etcdURL: ByteString;
}

type Field = ByteString | number | boolean | ClusterSettings;
type Fields = Readonly<Record<string, Field>>;

/** The JSON of an object whose texts are byte strings, in the order of its fields. */
export function jsonOf(fields: Fields | ClusterSettings): string {
  const texts = Object.entries(fields as Fields).map(([name, value]) => `"${name}":${valueJson(value)}`);
  return `{${texts.join(',')}}`;
}

function valueJson(value: Field): string {
  if (typeof value === 'string') return goJsonString(value);
  return typeof value === 'object' ? jsonOf(value) : String(value);
}

const command = (name: string, fields: Fields): GoraftCommand => ({
  command: name,
  content: new TextEncoder().encode(`${jsonOf(fields)}\n`),
});

/** Nanoseconds since 1970; undefined: for ever. */
type Expiry = bigint | undefined;

const timeText = (ns: Expiry): string => (ns === undefined ? ZERO_TIME : goTime(ns));

export const setCommand = (key: ByteString, dir: boolean, value: ByteString, expireNs: Expiry): GoraftCommand =>
  command('etcd:set', {key, value, expireTime: timeText(expireNs), dir});

export const createCommand = (
  key: ByteString,
  {dir, value, unique}: {readonly dir: boolean; readonly value: ByteString; readonly unique: boolean},
  expireNs: Expiry,
): GoraftCommand => command('etcd:create', {key, value, expireTime: timeText(expireNs), unique, dir});

export const updateCommand = (key: ByteString, value: ByteString, expireNs: Expiry): GoraftCommand =>
  command('etcd:update', {key, value, expireTime: timeText(expireNs)});

export const deleteCommand = (key: ByteString, dir: boolean, recursive: boolean): GoraftCommand =>
  command('etcd:delete', {key, recursive, dir});

/** A condition on the value and the index of a file; an empty value and zero are none. */
export interface Condition {
  readonly prevValue: ByteString;
  readonly prevIndex: number;
}

export const swapCommand = (
  key: ByteString,
  {prevValue, prevIndex}: Condition,
  value: ByteString,
  expireNs: Expiry,
): GoraftCommand => command('etcd:compareAndSwap', {key, value, expireTime: timeText(expireNs), prevValue, prevIndex});

export const compareAndDeleteCommand = (key: ByteString, {prevValue, prevIndex}: Condition): GoraftCommand =>
  command('etcd:compareAndDelete', {key, prevValue, prevIndex});

/** A quorum read. */
export const getCommand = (key: ByteString, recursive: boolean, sorted: boolean): GoraftCommand =>
  // The last field has no JSON name in etcd.
  command('etcd:get', {key, recursive, Sorted: sorted});

/** Removes all that expires until then. */
export const syncCommand = (nowNs: bigint): GoraftCommand => command('etcd:sync', {time: goTime(nowNs)});

/** The only version of the log that 0.4 has. */
export const STORE_VERSION = 2;

export const joinCommand = ({name, raftURL, etcdURL}: Joiner): GoraftCommand => ({
  ...command('etcd:join', {minVersion: STORE_VERSION, maxVersion: STORE_VERSION, name, raftURL, etcdURL}),
  joins: name,
});

export const removeCommand = (name: ByteString): GoraftCommand => command('etcd:remove', {name});

export const configCommand = ({activeSize, removeDelay, syncInterval}: ClusterSettings): GoraftCommand =>
  command('etcd:setClusterConfig', {config: {activeSize, removeDelay, syncInterval}});

/** The fields of a command in the log; a missing one is empty, as in Go. */
export class CommandFields {
  private readonly fields: Readonly<Record<string, unknown>>;

  constructor(content: Uint8Array | undefined) {
    this.fields = content === undefined ? {} : (JSON.parse(new TextDecoder().decode(content)) as typeof this.fields);
  }

  text(name: string): ByteString {
    return fromUtf8Text((this.fields[name] as string | undefined) ?? '');
  }

  truth(name: string): boolean {
    return this.fields[name] === true;
  }

  whole(name: string): number {
    return (this.fields[name] as number | undefined) ?? 0;
  }

  /** Nanoseconds since 1970; undefined: Go's zero time. */
  time(name: string): Expiry {
    const text = (this.fields[name] as string | undefined) ?? ZERO_TIME;
    return text === ZERO_TIME ? undefined : (parseGoTime(text) ?? panic(`parsing time ${text}`));
  }

  get config(): ClusterSettings {
    return this.fields['config'] as ClusterSettings;
  }
}
