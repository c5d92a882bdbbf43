// commands/fidelity/disk/bench.ts: the cluster of `etcdsim disk-faults`: starts members on given files, writes keys, and reads them back.
import {must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {LoggedLine} from '../../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import {clientAddress} from '../../../cluster/protocol/etcdctl/commands.ts';
import {exitReason} from '../../../deployment/files/damaged-dir.ts';
import {Client} from '../../../server-core/client/client.ts';
import {defragmentRequest} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RangeResponse} from '../../../server-core/etcdserverpb/types.ts';
import {putRequest, rangeRequest} from '../../../server-core/etcdserverpb/types.ts';

/** Files of a data directory by their path in it. */
export type DataFiles = ReadonlyMap<string, Uint8Array>;

/** Keys whose writes were acknowledged. */
export type Written = ReadonlySet<string>;

/** Snapshots are frequent, and old entries are soon dropped. */
const CELL_FLAGS = {'snapshot-count': '10', 'experimental-snapshot-catchup-entries': '5'};
/** Several sectors each, so that a damaged sector has data in it. */
const VALUE_BYTES = 2_000;
const WAL_SEGMENT_BYTES = 32 * 1024;
const START_US = 20_000_000;
const WORK_US = 60_000_000;
const REQUEST_US = 10_000_000;

/** Each key has one value. */
export const onlyValue = (key: string): string => `${key}.`.repeat(VALUE_BYTES).slice(0, VALUE_BYTES);

export type Difference = 'hangs' | 'forgot' | 'wrong';

/** Reads everything that was written from a member, and reports how its answer differs. It must also accept a write. */
export function* readBack(
  env: Env,
  member: string,
  written: Written,
  report: (difference: Difference | undefined) => void,
): Fiber<void> {
  const client = new Client(env, {endpoints: [clientAddress(member)], requestTimeoutUs: REQUEST_US});
  client.start();
  const read = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest('k', {rangeEnd: 'l'}));
  const put = yield* client.ask('/etcdserverpb.KV/Put', putRequest('z', 'z'));
  client.close();
  if (put.kind !== 'ok' || read.kind !== 'ok') return report('hangs');
  const held = new Map(read.response.kvs.map(({key, value}) => [key, value]));
  // A write without an acknowledgement may be there.
  if ([...held].some(([key, value]) => value !== onlyValue(key))) return report('wrong');
  report([...written].some((key) => !held.has(key)) ? 'forgot' : undefined);
}

/** A small simulated cluster whose members start, write and exit one step at a time. */
export class Bench {
  readonly port: SimulatedCluster;
  readonly written: Set<string>;
  /** Members that exited on their own, with their reason. */
  readonly exits = new Map<string, string>();
  private readonly names: readonly string[];
  private readonly release: string;
  private readonly flags: Readonly<Record<string, string>>;
  private log: LoggedLine[] = [];
  private programCount = 0;

  constructor(
    release: string,
    names: readonly string[],
    written: Written = new Set(),
    flags: Readonly<Record<string, string>> = {},
  ) {
    this.flags = {...CELL_FLAGS, ...flags};
    this.release = release;
    this.names = names;
    this.written = new Set(written);
    this.port = new SimulatedCluster({
      seed: 1,
      walSegmentBytes: WAL_SEGMENT_BYTES,
      log: (line) => void this.log.push(line),
    });
    this.port.onMemberEnd((member, {cause, message}) => {
      if (cause === 'tester') throw new Error(`${member}: ${message}`);
      if (cause !== undefined) this.exits.set(member, exitReason(this.log.filter((line) => line.member === member)));
    });
  }

  put(member: string, files: DataFiles): void {
    for (const [path, bytes] of files) this.port.files.write(member, path, bytes);
  }

  filesOf(member: string): DataFiles {
    const {files} = this.port;
    return new Map(files.list(member).map((path) => [path, must(files.read(member, path), 'a listed file')]));
  }

  isUp(member: string): boolean {
    const {kind} = this.port.stateOf(member);
    return kind === 'starting' || kind === 'serving';
  }

  /** Starts members, and waits until they serve or have exited. */
  start(...members: readonly string[]): void {
    const {port, names, release} = this;
    this.log = [];
    for (const member of members) {
      port.start(member, {
        release,
        flags: this.flags,
        initialCluster: names.map((name) => ({name, peerUrl: port.urls(name).peerUrl})),
        initialClusterState: 'new',
        forceNewCluster: false,
      });
    }
    port.runUntil(() => members.every((name) => !this.isUp(name) || port.stateOf(name).kind === 'serving'), START_US);
  }

  run(program: (env: Env) => Fiber<void>): void {
    const client = this.port.program(`c${++this.programCount}`, 'client', program);
    this.port.runUntil(() => !client.isAlive, WORK_US);
  }

  ask(member: string, program: (client: Client) => Fiber<void>): void {
    this.run(function* (env) {
      const client = new Client(env, {endpoints: [clientAddress(member)], requestTimeoutUs: REQUEST_US});
      client.start();
      yield* program(client);
      client.close();
    });
  }

  /** Puts new keys until one fails. */
  write(member: string, count: number): void {
    const {written} = this;
    this.ask(member, function* (client) {
      for (let i = 0; i < count; i++) {
        const key = `k${written.size}`;
        const {kind} = yield* client.ask('/etcdserverpb.KV/Put', putRequest(key, onlyValue(key)));
        if (kind !== 'ok') return;
        written.add(key);
      }
    });
  }

  defragment(member: string): void {
    this.ask(member, function* (client) {
      yield* client.ask('/etcdserverpb.Maintenance/Defragment', defragmentRequest.make(), {timeoutUs: WORK_US});
    });
  }

  stop(member: string): void {
    this.port.signal(member, 'SIGTERM');
    this.port.runUntil(() => !this.isUp(member), WORK_US);
  }

  pass(us: number): void {
    this.port.runUntil(() => false, us);
  }

  catchUp(member: string): void {
    this.port.runUntil(() => !this.isUp(member) || this.port.isCaughtUp([member]), WORK_US);
  }

  /** How what the member holds differs from what was acknowledged. */
  compare(member: string): Difference | undefined {
    let found: Difference | undefined = 'hangs';
    this.run((env) =>
      readBack(env, member, this.written, (difference) => {
        found = difference;
      }),
    );
    return found;
  }
}
