// server-core/server/last-lines.ts: what etcd prints when it ends itself: the line of its logger, and the text of Go's panic.
// etcd: etcdmain.startEtcdOrProxyV2 for errors at start; the callers of lg.Fatal and lg.Panic (plog.Fatalf, plog.Panicf up to 3.4).
import {DiskFault} from '../../base/env/disk.ts';
import {isSimulatedFailure, NIL_POINTER, ProgramPanic} from '../../base/env/program-panic.ts';
import {BackendError} from '../backend/backend-error.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {isSince} from '../release/release.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import type {WalErrorCode} from '../wal/wal-error.ts';
import {WalError} from '../wal/wal-error.ts';
import type {ServerConfig} from './config.ts';
import type {LogLevel, LogLine} from './member-log.ts';
import {qualifyFlags} from './qualify-flags.ts';

/** Texts of panics that no logger writes: those of Go's runtime, of semver.Must and pbutil.MustUnmarshal, and the appliers' own. */
const GO_PANIC =
  /^(panic: |runtime error|interface conversion|unmarshal should never fail|not implemented|watcher )|dotted-tri format$/;

type Facts = Readonly<Record<string, unknown>>;

interface Ending {
  readonly level: 'fatal' | 'panic';
  readonly caller: string;
  /** What capnslog writes. */
  readonly plain: (facts: Facts) => string;
  /** What zap adds; default: the details of the error. */
  readonly fields?: (facts: Facts) => Facts;
}

const inCluster = (plain: Ending['plain']): Ending => ({level: 'panic', caller: 'membership/cluster.go', plain});

/** Where a logger ends the process, by the message of zap. */
const ENDINGS: Readonly<Record<string, Ending>> = {
  'range failed to find revision pair': {
    level: 'fatal',
    caller: 'mvcc/kvstore_txn.go',
    plain: ({main, sub}) => `mvcc: range cannot find rev (${main},${sub})`,
    fields: ({main, sub}) => ({'revision-main': main, 'revision-sub': sub}),
  },
  "'put' with an unexpected smaller revision": {
    level: 'panic',
    caller: 'mvcc/key_index.go',
    plain: ({main, sub}) => `mvcc: store.keyindex: put with unexpected smaller revision [{${main} ${sub}}]`,
    fields: ({main, sub}) => ({'given-revision-main': main, 'given-revision-sub': sub}),
  },
  'failed NewURLs': {
    level: 'panic',
    caller: 'rafthttp/transport.go',
    plain: ({urls}) => `rafthttp: newURLs [${urls}] should never fail`,
    fields: ({urls}) => ({urls: String(urls).split(' ')}),
  },
  'failed to update; member unknown': inCluster(
    (facts) => `etcdserver/membership: error updating attributes of unknown member ${facts['unknown-remote-peer-id']}`,
  ),
  'failed to save member to store': inCluster(() => 'etcdserver/membership: create raftAttributes should never fail'),
  'failed to delete member from store': inCluster(() => 'etcdserver/membership: delete member should never fail'),
};

const STORAGE = 'etcdserver/storage.go';

const WAL_ERRORS: Readonly<Record<WalErrorCode, string>> = {
  'crc-mismatch': 'walpb: crc mismatch',
  'unexpected-eof': 'unexpected EOF',
  'record-too-large': 'wal: max entry size limit exceeded',
  locked: 'fileutil: file already locked',
  'snapshot-mismatch': 'wal: snapshot mismatch',
  'file-not-found': 'wal: file not found',
  'metadata-conflict': 'wal: conflicting metadata found',
  'slice-out-of-range': 'wal: slice bounds out of range',
  'bad-record': 'unexpected EOF',
  'no-metadata': 'cannot use none as id',
};

const ERRNO: Readonly<Record<string, string>> = {
  EIO: 'input/output error',
  ENOSPC: 'no space left on device',
  ENOENT: 'no such file or directory',
};

/** How Go names an operation in a PathError, where ours has another name. */
const GO_OPERATIONS: Readonly<Record<string, string>> = {'sync-directory': 'sync', list: 'readdirent'};

export interface EndedServer {
  readonly config: Pick<ServerConfig, 'release' | 'flags'>;
  /** False: it was still reading its files. */
  readonly hadStarted: boolean;
  /** What it logged last: raft logs its panics itself. */
  readonly latest: LogLine | string | undefined;
}

/** The last lines of a server that ended with this error; none for an error of this project, which etcd cannot have. */
export function lastLines(error: unknown, {config, hadStarted, latest}: EndedServer): readonly (LogLine | string)[] {
  if (!(error instanceof Error && isSimulatedFailure(error))) return [];
  const message = error instanceof ProgramPanic ? error.text : error.message;
  if (typeof latest === 'object' && latest.message === message) return [`panic: ${message}`];
  if (message.startsWith('fatal error: ')) return [message];
  if (GO_PANIC.test(message)) return [message.startsWith('panic: ') ? message : `panic: ${message}`];
  if (error instanceof DiskFault) return [diskLine(error)];
  if (error instanceof WalError) return [walLine(error, config.release)];
  if (error instanceof BackendError) return databaseLines(error, config);
  const details = error instanceof ServerEnded ? error.details : {};
  const known = ENDINGS[message];
  if (known !== undefined) {
    const facts = {...details, ...Object(error instanceof ProgramPanic ? error.facts : undefined)};
    const fields = known.fields?.(facts) ?? details;
    const line = ending(known.level, known.caller, message, known.plain(facts), fields);
    return known.level === 'fatal' ? [line] : panicking(config, line);
  }
  const refused = qualifyFlags(config.release, config.flags);
  if (!hadStarted && (refused.kind === 'refused' || message.startsWith('flag provided'))) return [flagLine(message)];
  if (message.startsWith('failed to join discovery') && !message.includes('duplicate')) return [discoveryLine(message)];
  if (/downgrade/.test(message)) {
    return [
      ending(
        'fatal',
        isSince(config.release, '3.6.0') ? 'version/downgrade.go' : 'membership/downgrade.go',
        message,
        `etcdserver/membership: ${message}`,
        details,
      ),
    ];
  }
  if (!hadStarted && Object.keys(details).length === 0) return [startLine(message)];
  return panicking(config, ending('panic', 'etcdserver/server.go', message, `etcdserver: ${message}`, details));
}

/** Releases that save a snapshot's file first read the whole WAL before anything else. etcd: ValidSnapshotEntries, openWALFromSnapshot. */
function walLine({code, reason: found}: WalError, release: string): LogLine | string {
  if (code === 'no-metadata') return `panic: ${isSince(release, '3.7.0') ? NIL_POINTER : WAL_ERRORS[code]}`;
  const wireType = /^wire type (\d)/.exec(found)?.[1];
  const reason = wireType === undefined ? WAL_ERRORS[code] : `proto: illegal wireType ${wireType}`;
  if (code === 'file-not-found' || code === 'locked')
    return ending('fatal', STORAGE, 'failed to open WAL', `etcdserver: open wal error: ${reason}`, {error: reason});
  if (walBehaviours(release).savesSnapshotFirst) return startLine(reason);
  const plain = `etcdserver: read wal error (${reason}) and cannot be repaired`;
  return ending('fatal', STORAGE, 'failed to read WAL, cannot be repaired', plain, {error: reason});
}

/** bbolt maps the file into memory, and examines single pages when it uses them. */
function databaseLines(
  {code, file, reason, page}: BackendError,
  config: EndedServer['config'],
): readonly (LogLine | string)[] {
  const found = /^page calls itself (\d+)/.exec(reason)?.[1];
  if (code === 'too-short') return ['fatal error: fault'];
  // bbolt v1.3.7
  if (found !== undefined && isSince(config.release, '3.4.25', '3.5.8'))
    return [`panic: assertion failed: Page expected to be: ${page}, but self identifies as ${found}`];
  // Up to 3.2 the freelist is stored, so nothing scans the pages at the start. bolt: Cursor.search.
  if (found !== undefined && !isSince(config.release, '3.3.0')) return [`panic: invalid page type: ${found}: 0`];
  if (found !== undefined)
    return [`panic: freepages: failed to get all reachable pages (page ${found}: invalid type: unknown<00>)`];
  // bbolt: DB.freepages, checkBucket. It finds this while it collects the free pages.
  if (reason.startsWith('page is used twice') && isSince(config.release, '3.3.0'))
    return [`panic: freepages: failed to get all reachable pages (page ${page}: multiple references)`];
  const plain = `mvcc/backend: cannot open database at ${file} (invalid database)`;
  const fields = {path: file, error: 'invalid database'};
  return panicking(config, ending('panic', 'backend/backend.go', 'failed to open database', plain, fields));
}

/** How etcd's main function reports an error that keeps the server from starting. */
const startLine = (error: string): LogLine =>
  ending('fatal', 'etcdmain/etcd.go', 'discovery failed', `etcdmain: ${error}`, {error});

/** Whatever the error is, zap's message blames the token. */
const discoveryLine = (error: string): LogLine => ({
  ...startLine(error),
  level: 'warn',
  message: 'failed to bootstrap; discovery token was already used',
});

function ending(
  level: LogLevel,
  caller: string,
  message: string,
  plain: string,
  fields: LogLine['fields'] = {},
): LogLine {
  return {level, caller, message, fields, plain: `C | ${plain}`};
}

/** A logger that panics writes its line first; then Go prints the same message. */
function panicking({release, flags}: EndedServer['config'], line: LogLine): readonly (LogLine | string)[] {
  const isZap = isSince(release, '3.5.0') || flags.logger === 'zap';
  return [line, `panic: ${isZap ? line.message : line.plain?.replace(/^C \| [^ ]+: /, '')}`];
}

/** Is this the text with which Go's flag package ends the process, before etcd has a logger? Its exit code is 2. */
const isOfFlagPackage = (message: string): boolean => /^(flag provided|invalid (boolean )?value ")/.test(message);

/** An unknown flag or a value of the wrong type is reported by Go's flag package, other values by etcd, a port in use by the system. */
function flagLine(message: string): LogLine | string {
  if (isOfFlagPackage(message)) return message;
  if (message.startsWith('listen tcp'))
    return ending('fatal', 'etcdmain/etcd.go', 'discovery failed', `etcdmain: ${message}`, {error: message});
  const plain = `E | etcdmain: error verifying flags, ${message}. See 'etcd --help'.`;
  return {
    level: 'warn',
    caller: 'etcdmain/etcd.go',
    message: 'failed to verify flags',
    fields: {error: message},
    plain,
  };
}

/** Which part of the server has used the file. */
function diskLine({message, code, path}: DiskFault): LogLine {
  const error = message
    .replace(new RegExp(`${code}$`), ERRNO[code] ?? code)
    .replace(/^\S+/, (operation) => GO_OPERATIONS[operation] ?? operation);
  if (path.endsWith('.snap'))
    return ending(
      'fatal',
      'etcdserver/raft.go',
      'failed to save Raft snapshot',
      `etcdserver: failed to save Raft snapshot ${error}`,
      {error},
    );
  if (path.includes('/snap/'))
    return ending('fatal', 'backend/batch_tx.go', 'failed to commit tx', `mvcc/backend: cannot commit tx (${error})`, {
      error,
    });
  const text = 'failed to save Raft hard state and entries';
  return ending('fatal', 'etcdserver/raft.go', text, `etcdserver: failed to raft save state and entries ${error}`, {
    error,
  });
}
