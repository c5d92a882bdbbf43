// server-core/server/testing/lab.ts: members of any release in one small world, on machines that outlive them: for tests that start, kill and
// swap them, and look into their files.
import {hexOf} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {after, Signal, select, sleepUs} from '../../../base/env/fiber.ts';
import {World} from '../../../sim/world.ts';
import type {AnyServer} from '../../api/etcd-program.ts';
import {memberProgram} from '../../api/etcd-program.ts';
import type {HttpHead, HttpPart} from '../../api/payloads.ts';
import {BOLT_DEFAULTS} from '../../backend/bolt/bolt-file.ts';
import {openBolt} from '../../backend/bolt/open.ts';
import {runFiber, TestDisk} from '../../backend/testing/disk.ts';
import type {StreamEvent} from '../../client/client-stream.ts';
import {Endpoint} from '../../client/endpoint.ts';
import {putRequest} from '../../etcdserverpb/types.ts';
import type {HttpRequest, HttpResponse} from '../../v2api/http.ts';
import type {ServerConfigInput} from '../config.ts';
import {qualifyServerConfig} from '../config.ts';
import {EtcdServer} from '../server.ts';

export interface MemberOptions {
  readonly name: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
}

/** Others are added when they are needed. */
const CLIENT_MACHINES = 20;

/** An HTTP request to the client port of a member, on a new connection. A response that is still open after `openUs` ends there, with `mark`. */
export function* exchange(
  env: Env,
  member: string,
  request: HttpRequest,
  {openUs = Number.MAX_SAFE_INTEGER, mark = ''} = {},
): Fiber<Pick<HttpResponse, 'status' | 'headers' | 'body'>> {
  const endpoint = new Endpoint(env, `${member}:2379`, new Signal());
  env.spawn('connection', endpoint.run());
  while (endpoint.state !== 'ready') yield* sleepUs(env.clock, 1_000);
  const stream = endpoint.openHttp(request);
  if (stream === undefined) throw new Error(`${member} takes no request`);
  const deadline = after(env.clock, openUs);
  let head: Partial<HttpHead> = {};
  let body = '';
  for (;;) {
    const next = yield* select(env, {event: stream.receive, deadline});
    const event = next.kind === 'event' ? (next.value as StreamEvent) : undefined;
    if (event?.kind !== 'message') {
      const {status = 0, headers = {}} = head;
      return {status, headers, body: event === undefined ? body + mark : body};
    }
    const part = event.message as HttpHead | HttpPart;
    if ('status' in part) head = part;
    body += part.body;
  }
}

/** A member that crashes is recorded. */
export class Lab {
  readonly world = new World({seed: 1});
  readonly servers = new Map<string, EtcdServer>();
  /** The same, and members of 2.x. */
  readonly running = new Map<string, AnyServer>();
  readonly notes: string[] = [];
  readonly deaths: string[] = [];
  private readonly members: readonly MemberOptions[];
  private clientCount = 0;

  constructor(members: readonly MemberOptions[]) {
    this.members = members;
    for (const {name, peerUrl, clientUrl} of members) {
      this.world.network.alias(peerUrl.slice(7), `${name}:2380`);
      this.world.network.alias(clientUrl.slice(7), `${name}:2379`);
      this.world.addMachine(name);
    }
    for (let i = 1; i <= CLIENT_MACHINES; i++) this.world.addMachine(`c${i}`);
    this.world.onProcessEnd((machine, _process, {how, message}) => {
      if (how === 'panic') this.deaths.push(`${machine.name} ${message}`);
      this.forget(machine.name);
    });
  }

  start(name: string, release: string, options: Partial<ServerConfigInput> = {}): void {
    const own = this.members.find((member) => member.name === name);
    const config = qualifyServerConfig({
      release,
      name,
      clientUrls: [own?.clientUrl ?? ''],
      initialCluster: this.members.map((member) => ({name: member.name, peerUrls: [member.peerUrl]})),
      bcryptCost: 4,
      observer: {
        restored: () => undefined,
        stepped: () => undefined,
        received: () => undefined,
        synced: () => undefined,
        sent: () => undefined,
        executed: () => undefined,
        applied: () => undefined,
        installed: () => undefined,
        finishedSnapshot: (index) => this.notes.push(`${name} installed a snapshot at index ${index}`),
        sendsSnapshot: () => undefined,
        noted: (text) => this.notes.push(`${name} ${text}`),
      },
      ...options,
    });
    this.world.machine(name).start('etcd', (env) =>
      memberProgram(env, config, (server) => {
        this.running.set(name, server);
        if (server instanceof EtcdServer) this.servers.set(name, server);
      }),
    );
  }

  startAll(release: string, options: Partial<ServerConfigInput> = {}): void {
    for (const {name} of this.members) this.start(name, release, options);
    this.pass(8);
  }

  kill(name: string): void {
    this.world.machine(name).kill();
    this.forget(name);
  }

  private forget(name: string): void {
    this.servers.delete(name);
    this.running.delete(name);
  }

  /** Another binary on the same files. */
  swap(name: string, release: string): void {
    this.kill(name);
    this.start(name, release);
    this.pass(8);
  }

  pass(seconds: number): void {
    this.world.runUntil(this.world.nowUs + seconds * 1_000_000);
  }

  server(name: string): EtcdServer {
    const server = this.servers.get(name);
    if (server === undefined) throw new Error(`${name} is not up: ${this.deaths.join('; ')}`);
    return server;
  }

  versions(): string[] {
    return [...this.servers.values()].map(({clusterApi}) => clusterApi.versionBody());
  }

  /** Runs a function that waits, concurrently with the members. */
  run<T>(program: (env: Env) => Fiber<T>): T {
    let result: {value: T} | undefined;
    const host = `c${++this.clientCount}`;
    if (this.clientCount > CLIENT_MACHINES) this.world.addMachine(host);
    this.world.machine(host).start('client', function* (env) {
      result = {value: yield* program(env)};
    });
    for (let i = 0; i < 60 && result === undefined; i++) this.pass(1);
    if (result === undefined) throw new Error(`no answer: ${this.deaths.join('; ')}`);
    return result.value;
  }

  /** An HTTP request to the client port; status, X-Etcd-Index and body of the response. */
  http(name: string, method: string, target: string, body = ''): string {
    const headers = {'content-type': 'application/x-www-form-urlencoded'};
    const {
      status,
      headers: received,
      body: text,
    } = this.run((env) => exchange(env, name, {method, target, headers, body}));
    return `${status} ${received['x-etcd-index'] ?? '-'} ${text}`.trim();
  }

  put(count: number): void {
    const {kv} = this.server('m1');
    this.run(function* () {
      for (let i = 1; i <= count; i++) {
        const answer = yield* kv.put(putRequest(`k${i}`, `v${i}`));
        if (answer.kind !== 'ok') throw new Error(answer.message);
      }
    });
  }

  file(name: string, path: string): Uint8Array {
    const bytes = this.world.machine(name).disk.peek(`/etcd/member/${path}`);
    if (bytes === undefined) throw new Error(`no ${path} on ${name}`);
    return bytes;
  }

  /** What the database holds but the keys: `bucket/key` to value. */
  database(name: string): Record<string, string> {
    const disk = new TestDisk();
    disk.setContent('/db', this.file(name, 'snap/db'));
    const bolt = runFiber(openBolt(runFiber(disk.open('/db')), BOLT_DEFAULTS));
    const found: Record<string, string> = {};
    for (const bucket of bolt.bucketNames()) {
      found[bucket] = '';
      bolt.bucket(bucket)?.forEach((key, value) => {
        const isText = bucket === 'members' || bucket === 'cluster' || key === 'confState' || key === 'storageVersion';
        if (bucket !== 'key') found[`${bucket}/${key}`] = isText ? new TextDecoder().decode(value) : hexOf(value);
      });
    }
    return found;
  }
}

/** One member on ports of the loopback address, as real ones were started. */
export const alone = (port: number): MemberOptions[] => [
  {name: 'm1', peerUrl: `http://127.0.0.1:${port + 1}`, clientUrl: `http://127.0.0.1:${port}`},
];
/** m1, m2 and m3. */
export const three: MemberOptions[] = ['m1', 'm2', 'm3'].map((name) => ({
  name,
  peerUrl: `http://${name}:2380`,
  clientUrl: `http://${name}:2379`,
}));
