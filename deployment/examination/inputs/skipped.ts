// deployment/examination/inputs/skipped.ts: why a file was not read, and whether it may have data of etcd. In doubt it may: only
// what is recognized as something else is harmless.
import type {Tree, TreeFile} from '../../files/file-tree.ts';

/** A file or folder that is neither part of an input nor a log. */
export interface Skipped {
  readonly path: string;
  /** Without a period. It says what to do, if that matters. */
  readonly reason: string;
  /** It is, or may be, an archive, a database or a WAL. So it may contain writes that no input has. */
  readonly mayHaveData: boolean;
}

/** First bytes in hex. */
const OTHER_FORMATS: readonly (readonly [magic: string, what: string])[] = [
  ['00051607', 'metadata of macOS'],
  ['0000000142756431', 'metadata of macOS'],
  ['7f454c46', 'a program'],
  ['89504e47', 'a picture'],
  ['ffd8ffe', 'a picture'],
  ['25504446', 'a PDF file'],
  ['53514c69746520666f726d6174', 'a database of SQLite'],
  ['4c504b5348485248', 'a journal of systemd'],
];

const PLAIN_NAME =
  /\.(pem|crt|cer|der|key|csr|p12|pfx|jks|ya?ml|toml|conf|env|service|sh|md|txt|pid|lock|log(\.\d+)?)$/i;
const DATA_NAME = /(^db|\.(db|wal|snap|snapshot|tar|tgz|gz|zip))([.~_-](bak|old|orig|part|broken|\d*))?$/i;
/** Encrypted with ASCII armor, or in base64. */
const ENCODED =
  /^(-----BEGIN (PGP MESSAGE|AGE ENCRYPTED FILE)|age-encryption\.org|[A-Za-z0-9+/]{60}[A-Za-z0-9+/=\r\n]*$)/;
/** Even the smallest database is larger when it is compressed. */
const DATA_SIZE_MIN = 256;
const RAFT_SNAPSHOT = /^[0-9a-f]{16}-[0-9a-f]{16}\.snap(\.broken)?$/;

export const harmless = ({path}: {readonly path: string}, reason: string): Skipped => ({
  path,
  reason,
  mayHaveData: false,
});

export const withData = ({path}: {readonly path: string}, reason: string): Skipped => ({
  path,
  reason,
  mayHaveData: true,
});

/** For a file that is no database, and no part of a data directory. */
export function skippedFile(file: TreeFile): Skipped {
  const {name, format, head} = file;
  if (head.length === 0) return harmless(file, 'it is empty');
  if (format === 'packed') return withData(file, 'it is compressed in another format than gzip or zip; unpack it');
  const [, other] = OTHER_FORMATS.find(([magic]) => head.toString('hex').startsWith(magic)) ?? [];
  if (other !== undefined) return harmless(file, `it is ${other}`);
  if (RAFT_SNAPSHOT.test(name)) return harmless(file, 'it is a snapshot of raft, which has no keys of the v3 API');
  const isLarge = head.length >= DATA_SIZE_MIN;
  if (isLarge && ENCODED.test(head.toString('latin1')))
    return withData(file, 'it is encrypted or in base64; decode it, or leave it out if it is not from etcd');
  if (/\.wal\b/.test(name) && format !== 'text')
    return withData(file, 'it may be a segment of a WAL; give it in its folder, with the name that etcd gave it');
  if (DATA_NAME.test(name))
    return withData(file, 'it does not begin as its name suggests; copy it again, or decrypt it');
  if (format === 'text') return harmless(file, 'it is text');
  if (PLAIN_NAME.test(name) || !isLarge) return harmless(file, 'it is no file of etcd');
  return withData(file, 'its format is unknown; decrypt or unpack it, or leave it out if it is not from etcd');
}

export function skippedUnread({path, name, cause, reason}: Tree & {kind: 'unread'}): Skipped {
  const isPlain = (cause === 'link' || cause === 'denied') && PLAIN_NAME.test(name);
  return {path, reason, mayHaveData: !isPlain && cause !== 'special' && cause !== 'loop'};
}
