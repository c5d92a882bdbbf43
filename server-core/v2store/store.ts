// server-core/v2store/store.ts: the v2 store: a tree of small texts with an index of its own. Up to 3.6 it holds who is in the
// cluster (below /0) and the keys of the v2 API (below /1); a .snap file carries it as JSON, see save.ts.
// etcd: server/etcdserver/api/v2store/store.go (store/store.go up to 3.3); options.ts has the differences. Not modelled: the
// order in which keys that expire at the same nanosecond go.

import type {ByteString} from '../../base/byte-string.ts';
import {compareByteStrings} from '../../base/byte-string.ts';
import type {V2Error, V2ErrorCode} from './errors.ts';
import {
  EcodeKeyNotFound,
  EcodeNodeExist,
  EcodeNotDir,
  EcodeNotFile,
  EcodeRaftInternal,
  EcodeRootROnly,
  EcodeTestFailed,
  isV2Error,
  messageOfV2Error,
  v2Error,
} from './errors.ts';
import type {V2Action, V2Event, V2Stats} from './events.ts';
import {EventHistory, emptyStats} from './events.ts';
import type {ShownNode} from './node.ts';
import {V2Node} from './node.ts';
import type {V2StoreOptions} from './options.ts';
import {clientKey, NEWEST_V2_STORE} from './options.ts';
import {V2Watcher, type V2WatchOptions, WatcherHub} from './watchers.ts';

/** defaultVersion. */
const V2_STORE_VERSION = 2;

/** An expiry before the year 2000 means none: minExpireTime. */
const EXPIRE_NS_MIN = 946_684_800_000_000_000n;

export interface TtlOptions {
  /** Nanoseconds since 1970; undefined: for ever. */
  readonly expireNs: bigint | undefined;
  /** Keep the value and notify no watcher. */
  readonly refresh: boolean;
}

const PERMANENT: TtlOptions = Object.freeze({expireNs: undefined, refresh: false});

/** A condition on a file: an empty string or a zero index means no condition. */
export interface V2Compare {
  readonly prevValue: ByteString;
  readonly prevIndex: number;
}

type CountedAction = 'sets' | 'delete' | 'update' | 'create' | 'compareAndSwap' | 'compareAndDelete';

export class V2Store {
  root: V2Node;
  currentIndex = 0;
  currentVersion = V2_STORE_VERSION;
  readonly history: EventHistory;
  readonly stats: V2Stats = emptyStats();
  private watchers = new WatcherHub();
  /** All nodes with a time to live. etcd: ttlKeyHeap. */
  private readonly expiring = new Set<V2Node>();
  private ttlKeysAdded: (() => void) | undefined;
  private readonly readOnly: ReadonlySet<ByteString>;
  private readonly nowNs: () => bigint;
  readonly options: V2StoreOptions;

  /** `namespaces` are directories that are always there. etcd: v2store.New. */
  constructor(namespaces: readonly ByteString[], nowNs: () => bigint, options: V2StoreOptions = NEWEST_V2_STORE) {
    this.nowNs = nowNs;
    this.options = options;
    this.history = new EventHistory(options);
    this.root = new V2Node({path: '/', createdIndex: 0, parent: undefined, expireNs: undefined, isDirectory: true});
    for (const path of namespaces) {
      const node = new V2Node({path, createdIndex: 0, parent: this.root, expireNs: undefined, isDirectory: true});
      this.root.children?.set(node.name, node);
    }
    this.readOnly = new Set([...namespaces, '/']);
  }

  /** A file, or a directory with its children, and with `recursive` all below it. They come by name. */
  get(path: ByteString, recursive: boolean): V2Event | V2Error {
    const node = this.find(path);
    if (isV2Error(node)) {
      this.stats.getsFail++;
      return node;
    }
    this.stats.getsSuccess++;
    const nowNs = this.nowNs();
    const nodes = node.isDirectory ? node.showChildren(recursive, nowNs) : undefined;
    return event('get', {...node.show(false, nowNs), key: cleanPath(path), nodes}, {etcdIndex: this.currentIndex});
  }

  /** Waits for the first change, or for all of them, from an index on; without one (0) from now on. */
  watch(path: ByteString, {recursive, stream, sinceIndex}: V2WatchOptions): V2Watcher | V2Error {
    const clean = cleanPath(path);
    const since = sinceIndex === 0 ? this.currentIndex + 1 : sinceIndex;
    const past = this.history.scan(clean, recursive, since);
    if (isV2Error(past)) return {...past, index: this.currentIndex};
    const options = {recursive, stream, sinceIndex: since};
    const watcher = new V2Watcher(this.currentIndex, options, this.options.watcherEventsMax);
    // etcd sends no other event to such a watcher, not even to a stream.
    if (past !== undefined) watcher.offer(past);
    else this.watchers.add(clean, watcher);
    return watcher;
  }

  /** The client no longer waits. */
  unwatch(path: ByteString, watcher: V2Watcher): void {
    this.watchers.remove(cleanPath(path), watcher);
  }

  /** Takes the watchers of the store that this one replaces. They receive no events for what a snapshot contains. etcd: Recovery. */
  takeOver({watchers, ttlKeysAdded}: V2Store): void {
    this.watchers = watchers;
    if (ttlKeysAdded !== undefined) this.whenTtlKeys(ttlKeysAdded);
  }

  /** Calls this whenever there are keys with a time to live after a time without. */
  whenTtlKeys(call: () => void): void {
    this.ttlKeysAdded = call;
    if (this.hasTtlKeys) call();
  }

  /** The counters as the API shows them; only then the number of watchers is written down. etcd: JsonStats. */
  currentStats(): V2Stats {
    this.stats.watchers = this.watchers.count;
    return this.stats;
  }

  /** Makes a file or directory that must not be there yet, with the directories above it; `unique` adds a numbered name. */
  create(
    path: ByteString,
    given: {readonly dir: boolean; readonly value: ByteString; readonly unique: boolean},
    ttl: TtlOptions = PERMANENT,
  ): V2Event | V2Error {
    const made = this.make('create', path, {...given, replace: false}, ttl);
    if (isV2Error(made)) return this.failed('create', made);
    this.stats.createSuccess++;
    return this.publish(made);
  }

  /** Makes or replaces a file. */
  set(path: ByteString, dir: boolean, value: ByteString, ttl: TtlOptions = PERMANENT): V2Event | V2Error {
    const before = this.find(path);
    if (isV2Error(before) && (before.code !== EcodeKeyNotFound || ttl.refresh)) return this.failed('sets', before);
    const prevNode = isV2Error(before) ? undefined : {...before.show(false, this.nowNs()), key: path};
    const kept = ttl.refresh && !isV2Error(before) ? before.value : value;
    const made = this.make('set', path, {dir, value: kept, unique: false, replace: true}, ttl);
    if (isV2Error(made)) return this.failed('sets', made);
    this.stats.setsSuccess++;
    return this.publish({...made, prevNode: prevNode ?? made.prevNode, refresh: ttl.refresh});
  }

  /** Writes a file that is there, or a directory's time to live. */
  update(path: ByteString, newValue: ByteString, ttl: TtlOptions = PERMANENT): V2Event | V2Error {
    const clean = cleanPath(path);
    if (this.readOnly.has(clean)) return this.miscounted('update', this.error(EcodeRootROnly, '/'));
    const node = this.find(clean);
    if (isV2Error(node)) return this.failed('update', node);
    if (node.isDirectory && newValue !== '')
      return this.miscounted('update', this.error(EcodeNotFile, clean), 'updateFail');
    if (node.isDirectory) return this.updateDirectory(node, ttl);
    return this.write('update', node, ttl.refresh ? node.value : newValue, ttl);
  }

  /** Writes the time to live of a directory, and rejects a file. No release does that: it is the fix of #518. */
  updateOnlyDirectory(path: ByteString, ttl: TtlOptions): V2Event | V2Error {
    const node = this.find(path);
    if (isV2Error(node) || node.isDirectory) return this.update(path, '', ttl);
    return this.failed('update', this.error(EcodeNotDir, node.path));
  }

  /** Writes a file if its condition holds. */
  compareAndSwap(
    path: ByteString,
    compare: V2Compare,
    value: ByteString,
    ttl: TtlOptions = PERMANENT,
  ): V2Event | V2Error {
    const clean = cleanPath(path);
    if (this.readOnly.has(clean)) return this.miscounted('compareAndSwap', this.error(EcodeRootROnly, '/'));
    const node = this.findFile(clean, compare);
    if (isV2Error(node)) return this.failed('compareAndSwap', node);
    const keepsValue = ttl.refresh && !this.options.emptiesComparedRefresh;
    if (ttl.refresh && this.options.emptiesComparedRefresh) this.options.act?.('5651', {key: clientKey(clean)});
    return this.write('compareAndSwap', node, keepsValue ? node.value : value, ttl);
  }

  /** Removes a file; a directory with `dir` when it is empty, with `recursive` in any case. */
  delete(path: ByteString, dir: boolean, recursive: boolean): V2Event | V2Error {
    const clean = cleanPath(path);
    if (this.readOnly.has(clean)) return this.miscounted('delete', this.error(EcodeRootROnly, '/'));
    const node = this.find(clean);
    if (isV2Error(node)) return this.failed('delete', node);
    return this.remove('delete', clean, node, {dir: dir || recursive, recursive});
  }

  /** Removes a file if its condition holds. */
  compareAndDelete(path: ByteString, compare: V2Compare): V2Event | V2Error {
    const clean = cleanPath(path);
    const node = this.findFile(clean, compare);
    if (isV2Error(node)) {
      if (node.code === EcodeNotFile) return this.miscounted('compareAndDelete', node, 'compareAndSwapFail');
      if (node.code === EcodeTestFailed) return this.miscounted('compareAndDelete', node, 'compareAndDeleteFail');
      return this.failed('compareAndDelete', node);
    }
    return this.remove('compareAndDelete', clean, node, {dir: false, recursive: false});
  }

  /** Removes what expires at that time or before, the earliest first. etcd: DeleteExpiredKeys, from a SYNC request. */
  deleteExpired(cutoffNs: bigint): void {
    const due = [...this.expiring].filter(({expireNs = 0n}) => expireNs <= cutoffNs).sort(byExpiry);
    for (const node of due) {
      if (!this.expiring.has(node)) continue; // gone with its directory
      const prevNode = node.show(false, this.nowNs());
      this.currentIndex++;
      const dir = node.isDirectory && this.options.marksExpiredDirectories;
      const shown = bare(node.path, this.currentIndex, node.createdIndex, {dir});
      const expired = event('expire', shown, {etcdIndex: this.currentIndex, prevNode});
      this.detach(node, expired);
      this.stats.expireCount++;
      this.publish(expired);
    }
  }

  /** Does anything expire? Then etcd's leader proposes a SYNC twice a second. */
  get hasTtlKeys(): boolean {
    return this.expiring.size > 0;
  }

  /** Sets when a node expires; undefined: never. Also called for each node that a snapshot brings. */
  setExpiry(node: V2Node, expireNs: bigint | undefined): void {
    node.expireNs = expireNs;
    if (expireNs === undefined) this.expiring.delete(node);
    else if (this.expiring.add(node).size === 1) this.ttlKeysAdded?.();
  }

  /** Removes a node and all below it, and notifies the watchers of each. */
  private detach(node: V2Node, removal: V2Event): void {
    node.remove((removed) => {
      this.expiring.delete(removed);
      this.watchers.notifyAt(removed.path, removal, true);
    });
  }

  /** Adds the event to the history, and notifies the watchers unless it only renews a time to live. */
  private publish(one: V2Event): V2Event {
    if (!one.refresh || !this.options.omitsRefreshes) this.history.add(one);
    if (one.refresh && this.options.omitsRefreshes) this.options.act?.('5460', {key: clientKey(one.node.key)});
    if (!one.refresh) this.watchers.notify(one);
    return one;
  }

  private error(code: V2ErrorCode, cause: ByteString): V2Error {
    return v2Error(code, cause, this.currentIndex);
  }

  private failed(action: CountedAction, error: V2Error): V2Error {
    this.stats[`${action}Fail`]++;
    return error;
  }

  /** An error that the deferred counter of 2.3 and later does not see; `before`: what was counted up to 2.2. */
  private miscounted(action: CountedAction, error: V2Error, before?: `${CountedAction}Fail`): V2Error {
    if (this.options.miscountsErrors) this.stats[`${action}Success`]++;
    else if (before !== undefined) this.stats[before]++;
    return error;
  }

  /** etcd: internalGet. */
  private find(path: ByteString): V2Node | V2Error {
    let node = this.root;
    for (const name of componentsOf(path)) {
      if (node.children === undefined) return this.error(EcodeNotDir, node.path);
      const child = node.children.get(name);
      if (child === undefined) return this.error(EcodeKeyNotFound, join(node.path, name));
      node = child;
    }
    return node;
  }

  private findFile(path: ByteString, {prevValue, prevIndex}: V2Compare): V2Node | V2Error {
    const node = this.find(path);
    if (isV2Error(node)) return node;
    if (node.isDirectory) return this.error(EcodeNotFile, path);
    const indexMatches = prevIndex === 0 || node.modifiedIndex === prevIndex;
    const valueMatches = prevValue === '' || node.value === prevValue;
    if (indexMatches && valueMatches) return node;
    const byIndex = `[${prevIndex} != ${node.modifiedIndex}]`;
    const byValue = `[${prevValue} != ${node.value}]`;
    const cause = valueMatches ? byIndex : indexMatches ? byValue : `${byValue} ${byIndex}`;
    return this.error(EcodeTestFailed, cause);
  }

  /** etcd: internalCreate. Directories created on the way stay if the rest fails, as in etcd. */
  private make(
    action: V2Action,
    path: ByteString,
    given: {readonly dir: boolean; readonly value: ByteString; readonly unique: boolean; readonly replace: boolean},
    ttl: TtlOptions,
  ): V2Event | V2Error {
    const nextIndex = this.currentIndex + 1;
    const clean = cleanPath(given.unique ? `${path}/${this.inOrderName(nextIndex)}` : path);
    if (this.readOnly.has(clean)) return this.error(EcodeRootROnly, '/');
    const expireNs = ttl.expireNs !== undefined && ttl.expireNs < EXPIRE_NS_MIN ? undefined : ttl.expireNs;
    const names = componentsOf(clean);
    const directory = this.makeDirectories(names.slice(0, -1), nextIndex);
    if (isV2Error(directory)) {
      this.stats.setsFail++;
      return directory;
    }
    const name = names.at(-1) ?? '';
    const existing = directory.children?.get(name);
    let prevNode: ShownNode | undefined;
    if (existing !== undefined) {
      if (!given.replace) return this.error(EcodeNodeExist, clean);
      if (existing.isDirectory) return this.error(EcodeNotFile, clean);
      prevNode = existing.show(false, this.nowNs());
      this.expiring.delete(existing);
    }
    const {dir, value} = given;
    const node = new V2Node({
      path: clean,
      createdIndex: nextIndex,
      parent: directory,
      expireNs: undefined,
      value: dir ? '' : value,
      isDirectory: dir,
    });
    this.setExpiry(node, expireNs);
    directory.children?.set(name, node);
    this.currentIndex = nextIndex;
    return event(action, node.show(false, this.nowNs()), {etcdIndex: nextIndex, prevNode});
  }

  private inOrderName(index: number): string {
    return this.options.padsInOrderNames ? String(index).padStart(20, '0') : String(index);
  }

  private makeDirectories(names: readonly ByteString[], index: number): V2Node | V2Error {
    let node = this.root;
    for (const name of names) {
      let child = node.children?.get(name);
      if (child === undefined) {
        const path = join(node.path, name);
        child = new V2Node({path, createdIndex: index, parent: node, expireNs: undefined, isDirectory: true});
        node.children?.set(name, child);
      } else if (!child.isDirectory) return this.error(EcodeNotDir, child.path);
      node = child;
    }
    return node;
  }

  /** After the check that accepts empty values, etcd's write rejects directories; see V2StoreOptions. */
  private updateDirectory(node: V2Node, {expireNs, refresh}: TtlOptions): V2Event | V2Error {
    this.stats.updateSuccess++;
    if (!this.options.updatesDirectories) {
      // Go's error with another one inside is none of the v2 API, and becomes an internal one.
      const inner = messageOfV2Error(this.error(EcodeNotFile, ''));
      return v2Error(EcodeRaftInternal, `nodePath ${node.path} : ${inner} ()`);
    }
    const nowNs = this.nowNs();
    const prevNode = node.show(false, nowNs);
    this.currentIndex++;
    this.setExpiry(node, expireNs);
    const shown = {...node.show(false, nowNs), modifiedIndex: this.currentIndex};
    return this.publish(event('update', shown, {etcdIndex: this.currentIndex, prevNode, refresh}));
  }

  private write(
    action: 'update' | 'compareAndSwap',
    node: V2Node,
    value: ByteString,
    {expireNs, refresh}: TtlOptions,
  ): V2Event {
    const nowNs = this.nowNs();
    const prevNode = node.show(false, nowNs);
    this.currentIndex++;
    node.value = value;
    node.modifiedIndex = this.currentIndex;
    this.setExpiry(node, expireNs);
    this.stats[`${action}Success`]++;
    return this.publish(event(action, node.show(false, nowNs), {etcdIndex: this.currentIndex, prevNode, refresh}));
  }

  private remove(
    action: 'delete' | 'compareAndDelete',
    path: ByteString,
    node: V2Node,
    {dir, recursive}: {readonly dir: boolean; readonly recursive: boolean},
  ): V2Event | V2Error {
    const prevNode = node.show(false, this.nowNs());
    const refused = node.removalError(dir, recursive, this.currentIndex);
    if (refused !== undefined) return this.failed(action, refused);
    this.currentIndex++;
    this.stats[`${action}Success`]++;
    const shown = bare(path, this.currentIndex, node.createdIndex, {dir: action === 'delete' && node.isDirectory});
    const removal = event(action, shown, {etcdIndex: this.currentIndex, prevNode});
    this.detach(node, removal);
    return this.publish(removal);
  }
}

function event(
  action: V2Action,
  node: ShownNode,
  given: {readonly etcdIndex: number; readonly prevNode?: ShownNode | undefined; readonly refresh?: boolean},
): V2Event {
  return {action, node, prevNode: given.prevNode, refresh: given.refresh ?? false, etcdIndex: given.etcdIndex};
}

/** The node of an event that left nothing behind. */
function bare(key: ByteString, modifiedIndex: number, createdIndex: number, {dir}: {readonly dir: boolean}): ShownNode {
  return {key, value: undefined, dir, expirationNs: undefined, ttl: 0, nodes: undefined, modifiedIndex, createdIndex};
}

function byExpiry(a: V2Node, b: V2Node): number {
  const [aNs, bNs] = [a.expireNs ?? 0n, b.expireNs ?? 0n];
  return aNs === bNs ? compareByteStrings(a.path, b.path) : aNs < bNs ? -1 : 1;
}

function join(directory: ByteString, name: ByteString): ByteString {
  return directory === '/' ? `/${name}` : `${directory}/${name}`;
}

function componentsOf(path: ByteString): ByteString[] {
  return cleanPath(path)
    .split('/')
    .filter((name) => name !== '');
}

/** Most paths: no component is empty or begins with a dot. */
const CLEAN_PATH = /^(?:\/[^/.][^/]*)+$/;

/** path.Clean(path.Join("/", path)): rooted, no empty, `.` or `..` components, no slash at the end. */
export function cleanPath(path: ByteString): ByteString {
  if (CLEAN_PATH.test(path)) return path;
  const names: ByteString[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}
