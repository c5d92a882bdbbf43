// server-core/server-v0/goraft/files.ts: the small files of a member of etcd 0.4: `conf` and the snapshots. goraft: server.go (writeConf, readConf, LoadSnapshot).
import type {ByteString} from '../../../base/byte-string.ts';
import {fromUtf8Text} from '../../../base/byte-string.ts';
import type {Disk} from '../../../base/env/disk.ts';
import {readWholeFile} from '../../../base/env/disk.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {GoraftSnapshot, ListedPeer} from './snapshot.ts';
import {decodeSnapshot, encodeSnapshot, peersJson} from './snapshot.ts';

/** How far the log was committed when the members changed last, and the others. */
export interface Conf {
  readonly commitIndex: number;
  readonly peers: readonly ListedPeer[];
}

export interface Vote {
  readonly term: number;
  readonly votedFor: ByteString;
}

/** The content of `conf`. */
export function parseConf(bytes: Uint8Array): Conf {
  const text = JSON.parse(new TextDecoder().decode(bytes)) as Conf;
  const peers = (text.peers ?? []).map((peer) => ({
    name: fromUtf8Text(peer.name),
    connectionString: fromUtf8Text(peer.connectionString),
  }));
  return {commitIndex: text.commitIndex, peers};
}

/** The snapshot whose name is last in the order of texts, which need not be the newest; undefined: there is none, or it is damaged. */
function newestByName(names: readonly string[]): string | undefined {
  return names.toSorted().at(-1);
}

export class GoraftFiles {
  private readonly disk: Disk;
  private readonly directory: string;

  constructor(disk: Disk, directory: string) {
    this.disk = disk;
    this.directory = directory;
  }

  snapshotPath(index: number, term: number): string {
    return `${this.directory}/snapshot/${term}_${index}.ss`;
  }

  *makeDirectories(): Fiber<void> {
    yield* this.disk.makeDirectory(`${this.directory}/snapshot`);
  }

  *readConf(): Fiber<Conf | undefined> {
    const path = `${this.directory}/conf`;
    return (yield* this.disk.stat(path)) && parseConf(yield* readWholeFile(this.disk, path));
  }

  *writeConf({commitIndex, peers}: Conf): Fiber<void> {
    const path = `${this.directory}/conf`;
    const text = `{"commitIndex":${commitIndex},"peers":${peersJson(peers)}}`;
    yield* this.write(`${path}.tmp`, new TextEncoder().encode(text));
    yield* this.disk.rename(`${path}.tmp`, path);
  }

  /** With the fix of storesNoVote: the last vote. */
  *readVote(): Fiber<Vote | undefined> {
    const path = `${this.directory}/vote`;
    if ((yield* this.disk.stat(path)) === undefined) return undefined;
    return JSON.parse(new TextDecoder().decode(yield* readWholeFile(this.disk, path))) as Vote;
  }

  *writeVote(vote: Vote): Fiber<void> {
    const path = `${this.directory}/vote`;
    yield* this.write(`${path}.tmp`, new TextEncoder().encode(JSON.stringify(vote)));
    yield* this.disk.rename(`${path}.tmp`, path);
    yield* this.disk.syncDirectory(this.directory);
  }

  *readSnapshot(): Fiber<GoraftSnapshot | undefined> {
    const directory = `${this.directory}/snapshot`;
    if ((yield* this.disk.stat(directory)) === undefined) return undefined;
    const name = newestByName(yield* this.disk.list(directory));
    return name === undefined ? undefined : decodeSnapshot(yield* readWholeFile(this.disk, `${directory}/${name}`));
  }

  /** `before` is removed. */
  *writeSnapshot(snapshot: GoraftSnapshot, before: GoraftSnapshot | undefined): Fiber<void> {
    yield* this.write(snapshot.path, encodeSnapshot(snapshot));
    if (before !== undefined && before.path !== snapshot.path) yield* this.disk.remove(before.path);
  }

  private *write(path: string, bytes: Uint8Array): Fiber<void> {
    const file = yield* this.disk.open(path, {create: true, truncate: true});
    try {
      yield* file.write(0, bytes);
      yield* file.sync();
    } finally {
      file.close();
    }
  }
}
