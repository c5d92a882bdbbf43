// cluster/probes/experiments/outcome.ts: what an experiment has shown, without anything that belongs to one cluster or one build:
// ids, terms, sizes, hashes and absolute revisions. So outcomes compare across runs and builds.
import {concatBytes} from '../../../base/byte-string.ts';
import type {FileData} from '../../../base/env/file-image.ts';
import {toId64} from '../../../base/ids.ts';
import {masked} from '../../../history/findings/masked.ts';
import {decodeKeyValue} from '../../../server-core/etcdserverpb/kv-codec.ts';
import type {SnapshotResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import type {Answer} from '../../clients/requests/requester.ts';
import {storedState} from '../../evidence/specification/stored-state.ts';

/** The result of each move as JSON, by its name. */
export type Outcome = Readonly<Record<string, string>>;

/** A request that has got no response on a quiet cluster. */
export const HANGS = 'no response';
/** A request that a fault has interrupted. It may have taken effect or not. */
export const INTERRUPTED = 'interrupted';

/** The result of a command that has crashed. Its exit code would not tell, because a rejected flag has the same. */
export const crashResult = (message: string): string => `exit by a crash: ${masked(message)}`;

/** The message in such a result. Undefined: it is another result. */
export const crashIn = (result: unknown): string | undefined =>
  typeof result === 'string' ? /^exit by a crash: (.*)/.exec(result)?.[1] : undefined;

/** The same question for a result as JSON. */
export const isCrashText = (text: string): boolean => text.startsWith('"') && crashIn(JSON.parse(text)) !== undefined;

const INCIDENTAL: ReadonlySet<string> = new Set([
  'clusterId',
  'raftTerm',
  'raftIndex',
  'raftAppliedIndex',
  'dbSize',
  'dbSizeInUse',
  'hash',
  'authRevision',
  'storageVersion',
  'clientUrls',
  'password',
]);
const UNORDERED: ReadonlySet<string> = new Set(['members', 'leases', 'keys', 'alarms', 'statuses', 'errors']);
const VALUE_LENGTH_MAX = 64;
const NO_ID = toId64(0);
/** Experiments choose small ids for their leases. */
const CHOSEN_LEASE = /^0{8}/;
/** The key of a lock or an election ends with the id of its lease. */
const OWN_LEASE_IN_KEY = /\/[0-9a-f]{11,16}$/;
const NUMBERED_PORT = /(?<=127\.0\.0\.\d+):\d+$/;
/** The errors with which etcd says that it does not know whether a request has taken effect, or cannot serve it now. */
const OF_FAULT = /Unavailable|DeadlineExceeded|Cancel|context (?:deadline|cancel)|proposal dropped|raft: stopped/;
/** A backup ends with its SHA-256, after whole pages. */
const PAGE_BYTES_MIN = 512;

const byText = (items: readonly unknown[]): unknown[] =>
  items.toSorted((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));

const isEmpty = (value: unknown): boolean => !value || value === NO_ID || (Array.isArray(value) && value.length === 0);

/** Other pages have metrics and profiles. */
const PAGE_LENGTH_MAX = 300;
const pageOf = (body: string): string => (body.length > PAGE_LENGTH_MAX ? 'a long page' : masked(body.trim()));

export class Results {
  private readonly baseRevision: number;
  private readonly memberNames: ReadonlyMap<string, string>;
  private readonly isQuiet: boolean;
  readonly isExact: boolean;

  /**
   * `memberIds`: decimal, in the order of the names. `isQuiet`: the experiment has no fault. `isExact`: results keep what
   * depends on timing, and the errors that faults cause. That is for a comparison that repeats them with several seeds.
   */
  constructor(baseRevision: number, memberIds: readonly string[], isQuiet: boolean, isExact = false) {
    this.isExact = isExact;
    this.baseRevision = baseRevision;
    this.memberNames = new Map(memberIds.map((id, at) => [toId64(BigInt(id).toString(16)), `m${at + 1}`]));
    this.isQuiet = isQuiet || isExact;
  }

  get unanswered(): string {
    return this.isQuiet ? HANGS : INTERRUPTED;
  }

  ofAnswer(rpc: string, {end, messages = []}: Answer): unknown {
    if (end?.kind === 'reply') return this.ofMessage(rpc, end.response);
    if (end?.kind === 'failure') return this.ofError(end.error);
    if (end?.kind === 'http') return {status: end.status, ...(this.isExact && {body: pageOf(end.body)})};
    if (end?.kind !== 'complete') return this.unanswered;
    if (rpc === 'Maintenance/Snapshot') return this.ofBackup(messages as readonly SnapshotResponse[]);
    return messages.map((message) => this.ofMessage(rpc, message));
  }

  ofError({code, message}: Pick<RpcError, 'code' | 'message'>): unknown {
    if (!this.isQuiet && OF_FAULT.test(`${code} ${message}`)) return INTERRUPTED;
    // Go's protobuf chooses its spaces by a hash of the binary.
    return {error: masked(message.replaceAll('\u00a0', ' '))};
  }

  /** Only the KV service says something with the revision in its header. Others read it at any moment. */
  ofMessage(rpc: string, message: object): unknown {
    const {header, ...rest} = message as {readonly header?: {readonly revision: number}; readonly version?: unknown};
    const revision = rpc.startsWith('KV/') ? header?.revision : undefined;
    return this.plain({revision, ...rest, version: undefined, ...(this.isExact && {header})}, rpc);
  }

  plain(value: unknown, rpc: string, name = ''): unknown {
    if (typeof value === 'number') return this.ofNumber(value, name);
    if (typeof value === 'string') return this.ofText(value, name, rpc);
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) {
      const items = value.map((item) => this.plain(item, rpc, name));
      return UNORDERED.has(name) ? byText(items) : items;
    }
    const fields: Record<string, unknown> = {};
    for (const [field, item] of Object.entries(value)) {
      if (isEmpty(item)) continue;
      if (!INCIDENTAL.has(field)) fields[field] = this.plain(item, rpc, field);
      else if (this.isExact) fields[field] = 'set';
    }
    return fields;
  }

  private ofNumber(value: number, name: string): unknown {
    if (name === 'ttl') return value > 0 ? 'some' : value;
    if (!/evision$|^rev$/.test(name) || value < 0) return value;
    return value < this.baseRevision ? 'earlier' : value - this.baseRevision + 1;
  }

  private ofText(value: string, name: string, rpc: string): unknown {
    if (name === 'peerUrls') return value.replace(NUMBERED_PORT, '');
    if (name === 'token') return 'a token';
    const isId = name === 'id' || name === 'lease';
    if (name === 'memberId' || name === 'leader' || (isId && rpc.startsWith('Cluster/')))
      return this.memberNames.get(value) ?? 'another member';
    if (isId) return CHOSEN_LEASE.test(value) ? Number.parseInt(value, 16) : 'another lease';
    if (value.length > VALUE_LENGTH_MAX) return `${value.slice(0, VALUE_LENGTH_MAX / 4)}… (${value.length} bytes)`;
    return name.startsWith('key') ? value.replace(OWN_LEASE_IN_KEY, '/LEASE') : value;
  }

  private ofBackup(parts: readonly SnapshotResponse[]): unknown {
    const bytes = concatBytes(parts.map(({blob}) => blob));
    return this.ofDatabase(bytes.subarray(0, bytes.length - (bytes.length % PAGE_BYTES_MIN)));
  }

  ofDatabase(file: FileData): object {
    const state = storedState(file);
    if (state === undefined) return {error: 'the backup cannot be read'};
    const {lastRevision, compactingTo, revisions} = state;
    const {leases, users, roles, alarms} = state.parts;
    const kvs = [...revisions.values()]
      .map((one) => decodeKeyValue(one))
      .filter(({modRevision}) => modRevision > compactingTo);
    return this.plain({lastRevision, kvs, leases, users, roles, alarms}, 'Maintenance/Snapshot') as object;
  }
}
