// cluster/operator/background-requests.ts: the step `send`: the operator sends requests to one member and continues at once, so that the next steps meet the
// member in the middle of that work. Any result is right for the step. The answers are part of the history, like those of clients, and the checks judge them.
import {unreachable} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, until} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import {LeaseClient} from '../../server-core/client/lease-client.ts';
import type {MemberMessage, MembersResponse} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {memberListRequest, memberUpdateRequest} from '../../server-core/etcdserverpb/cluster-messages.ts';
import {compactionRequestMessage} from '../../server-core/etcdserverpb/kv-messages.ts';
import {
  defragmentRequest,
  hashKvRequest,
  hashRequest,
  moveLeaderRequest,
} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {putRequest, rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {startRecording} from '../evidence/record-watch.ts';
import {RecordedClient} from '../evidence/recorded-client.ts';
import {recordWatch} from '../evidence/recorded-watcher.ts';
import type {ClusterPort} from '../port.ts';
import {clientAddress} from '../protocol/etcdctl/commands.ts';
import type {StepOf} from '../setup/steps/steps.ts';
import {nextClientNumber} from './operator-writes.ts';
import {KEYS} from './read-history.ts';

/** In the range that clients read and watch. */
const KEY = 'k-operator';
/** The shortest with the usual election timeout. */
const TTL_SECONDS = 2;
/** A watch begins this far back, so that it has to catch up. */
const REVISIONS_BACK = 3;

type Port = Pick<ClusterPort, 'recorder' | 'watches' | 'nowUs'>;

export class BackgroundRequests {
  private readonly port: Port;
  private readonly running: Promised<void>[] = [];

  constructor(port: Port) {
    this.port = port;
  }

  send(env: Env, member: string, step: StepOf<'send'>): void {
    const {port, running} = this;
    const ended = new Promised<void>();
    const serial = running.push(ended);
    const program = function* (): Fiber<void> {
      const {recorder} = port;
      const {root} = recorder;
      const number = nextClientNumber(recorder);
      const settings = {endpoints: [clientAddress(member)], requestTimeoutUs: step.us};
      const client = new RecordedClient(
        env,
        root === undefined ? settings : {...settings, user: root},
        recorder,
        number,
      );
      client.start();
      yield* request(env, step, {port, client, number, serial, member});
      client.close();
      ended.resolve();
    };
    env.spawn('request', program());
  }

  /** Waits until each request has its response, or was cancelled. */
  *finish(): Fiber<void> {
    for (const ended of this.running) yield* until(ended);
  }
}

interface Sender {
  readonly port: Port;
  readonly client: RecordedClient;
  /** Of the client, in the history. */
  readonly number: number;
  /** Makes its keys and values unique in the run. */
  readonly serial: number;
  readonly member: string;
}

function* request(env: Env, {action, count = 1, to, us}: StepOf<'send'>, sender: Sender): Fiber<unknown> {
  const {port, client, number, serial, member} = sender;
  switch (action) {
    case 'put':
      for (let at = 0; at < count; at++) {
        const answer = yield* client.ask('/etcdserverpb.KV/Put', putRequest(KEY, `operator ${serial}.${at}`));
        if (answer.kind === 'error') break;
      }
      return undefined;
    case 'get':
      return yield* client.ask('/etcdserverpb.KV/Range', rangeRequest(KEYS.key, {rangeEnd: KEYS.rangeEnd}));
    case 'watch': {
      const startRevision = Math.max(1, (yield* localRevision(client)) - REVISIONS_BACK);
      const recording = startRecording(port, number, port.recorder.root?.name, {...KEYS, startRevision, prevKv: false});
      return yield* recordWatch(client.newWatcher(), recording, port.nowUs, after(env.clock, us));
    }
    case 'compact': {
      const revision = yield* localRevision(client);
      if (revision === 0) return undefined;
      return yield* client.ask('/etcdserverpb.KV/Compact', compactionRequestMessage.make({revision, physical: true}));
    }
    case 'defragment':
      return yield* client.ask('/etcdserverpb.Maintenance/Defragment', defragmentRequest.make());
    case 'snapshot':
      return yield* client.saveSnapshot();
    case 'hash':
      yield* client.ask('/etcdserverpb.Maintenance/HashKV', hashKvRequest.make());
      return yield* client.ask('/etcdserverpb.Maintenance/Hash', hashRequest.make());
    case 'lease':
      return yield* useLease(sender);
    case 'update-member': {
      const own = yield* listed(client, member);
      if (own === undefined) return undefined;
      const {id, peerUrls} = own;
      return yield* client.ask('/etcdserverpb.Cluster/MemberUpdate', memberUpdateRequest.make({id, peerUrls}));
    }
    case 'move-leader': {
      const target = yield* listed(client, to);
      if (target === undefined) return undefined;
      return yield* client.ask('/etcdserverpb.Maintenance/MoveLeader', moveLeaderRequest.make({targetId: target.id}));
    }
    default:
      return unreachable(action);
  }
}

/** Without a quorum, so a member that lags answers too. 0: it did not. */
function* localRevision(client: RecordedClient): Fiber<number> {
  const read = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', rangeRequest(KEY, {serializable: true}));
  return read.kind === 'ok' ? read.response.header.revision : 0;
}

function* listed(client: RecordedClient, member: string | undefined): Fiber<MemberMessage | undefined> {
  const list = yield* client.ask<MembersResponse>('/etcdserverpb.Cluster/MemberList', memberListRequest.make());
  return list.kind === 'ok' ? list.response.members.find(({name}) => name === member) : undefined;
}

/** The lease is left to expire, with its key. */
function* useLease({client, serial}: Sender): Fiber<void> {
  const leases = new LeaseClient(client);
  const granted = yield* leases.grant(TTL_SECONDS);
  if (granted.kind === 'ok') {
    const lease = granted.response.id;
    yield* client.ask('/etcdserverpb.KV/Put', putRequest(`l-operator${serial}`, `lease ${serial}`, {lease}));
    yield* leases.keepAliveOnce(lease);
    yield* leases.timeToLive(lease);
  }
  leases.close();
}
