// tools/ways-in/testing/in-cases.ts: the ways that belong to a case: its own clients, and the real clients of a served cluster.
import type {ApiCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {VirtualEngine} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {Client} from '../../../library/api/client.ts';
import type {WatchOptions} from '../../../library/api/kv.ts';
import type {Member} from '../../../library/api/member.ts';
import type {Cluster} from '../../../library/run/cluster.ts';
import {EtcdError} from '../../../library/run/etcd-error.ts';
import {RPC_VERBS} from '../../../library/run/rpcs.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {WireClients, type WireStream} from '../../../library/testing/wire-client.ts';
import type {AuthenticateRequest} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {LeaseKeepAliveRequest} from '../../../server-core/etcdserverpb/lease-messages.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {PutRequest, RangeRequest, TxnRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {WatchRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {encoded, httpOf, type Script, type Step, type V2Step} from './script.ts';
import {LINGER_US, START_US, type Way} from './way.ts';

/** Sends the steps to the only member of the cluster. */
export type Sender = (cluster: Cluster, member: Member, steps: readonly Step[]) => Promise<void>;

export async function runAsCase(script: Script, engine: VirtualEngine, send: Sender): Promise<Finding[]> {
  const {flags = {}, release, beforeRestore, steps} = script;
  const run = await runCase({members: 1, engine, flags, ...(release && {release})}, async ({cluster}) => {
    await cluster.time.sleep(Math.max(1, START_US - cluster.port.nowUs()));
    if (beforeRestore !== undefined) {
      await send(cluster, cluster.member('m1'), beforeRestore);
      await cluster.restore(await cluster.member('m1').snapshot(), {members: ['m2']});
    }
    await send(cluster, cluster.member(beforeRestore === undefined ? 'm1' : 'm2'), steps);
  });
  if (run.failure !== undefined) throw run.failure;
  return [...run.findings, ...(run.evidence.differences ?? [])];
}

interface Requests {
  api(step: ApiCall): Promise<unknown>;
  v2(step: V2Step): Promise<unknown>;
}

async function sendAll({time}: Cluster, steps: readonly Step[], requests: Requests): Promise<void> {
  for (const step of steps) {
    if (step.op === 'sleep') await time.sleep(step.us);
    else await (step.op === 'v2' ? requests.v2(step) : requests.api(step)).catch(ignoreRejection);
  }
  await time.sleep(LINGER_US);
}

/** The checks must find what is wrong, without any help from the case. */
function ignoreRejection(error: unknown): void {
  if (!(error instanceof EtcdError)) throw error;
}

/** One of the methods with which a case watches. `create` returns what cancels the watch. */
type Watching = (client: Client) => (key: string, options: WatchOptions, id: number) => () => void;

class CaseRequests implements Requests {
  private readonly cluster: Cluster;
  private readonly member: Member;
  private readonly nobody: Client;
  private readonly users = new Map<string, Client>();
  private readonly createWatch: ReturnType<Watching>;
  private readonly cancels: (() => void)[] = [];

  constructor(cluster: Cluster, member: Member, watching: Watching) {
    this.cluster = cluster;
    this.member = member;
    this.nobody = cluster.client();
    this.createWatch = watching(this.nobody);
  }

  v2(step: V2Step): Promise<unknown> {
    const {method, target, body} = httpOf(step);
    return this.member.http(target, method === 'GET' ? {} : {method, body});
  }

  async api(step: ApiCall): Promise<unknown> {
    const {method, request} = encoded(step);
    const client = this.users.get(step.as ?? '') ?? this.nobody;
    switch (method) {
      case '/etcdserverpb.Auth/Authenticate':
        return this.login(request as AuthenticateRequest);
      case '/etcdserverpb.Watch/Watch':
        return this.watch(request as WatchRequest);
      case '/etcdserverpb.Lease/LeaseKeepAlive':
        return client.keepAliveOnce((request as LeaseKeepAliveRequest).id);
      case '/etcdserverpb.Maintenance/Snapshot':
        return this.member.snapshot();
      case '/etcdserverpb.KV/RangeStream':
        return readAll(client.rangeStream((request as RangeRequest).key));
      case '/etcdserverpb.KV/Put': {
        const {key, value, ...options} = request as PutRequest;
        return client.put(key, value, options);
      }
      case '/etcdserverpb.KV/Txn':
        if ((request as TxnRequest).success.length > 0) throw new Error('only empty transactions are translated');
        return client.txn({});
      default: {
        const [verb = ''] = [...RPC_VERBS].find(([, one]) => one === method) ?? [];
        return Reflect.get(client, verb)(request);
      }
    }
  }

  /** A client logs in before its first call. */
  private async login({name, password}: AuthenticateRequest): Promise<void> {
    const client = this.cluster.client({name, password});
    await client.memberList();
    this.users.set(name, client);
  }

  private watch({create, cancel}: WatchRequest): void {
    if (cancel !== undefined) this.cancels[Number(cancel.watchId)]?.();
    if (create === undefined) return;
    const {key, rangeEnd, startRevision, prevKv, watchId} = create;
    const filters = create.filters.filter((one) => typeof one === 'string');
    const options = {
      startRevision,
      prevKv,
      filters,
      ...(rangeEnd === '' ? {} : {rangeEnd}),
      ...(watchId !== 0 && {watchId: Number(watchId)}),
    };
    this.cancels.push(this.createWatch(key, options, this.cancels.length));
  }
}

async function readAll(stream: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of stream);
}

const caseWith = (watching: Watching): Way => ({
  // Snapshots and HTTP requests come from the machine of the tools.
  hosts: /^(c\d+|tools)$/,
  play: (script, engine) =>
    runAsCase(script, engine, (cluster, member, steps) =>
      sendAll(cluster, steps, new CaseRequests(cluster, member, watching)),
    ),
});

export const CASES = caseWith((client) => (key, options) => {
  const watch = client.watch(key, options);
  return () => watch.cancel();
});

export const CASES_WITH_WATCH_STREAM = caseWith((client) => {
  const stream = client.watchStream();
  return (key, options, id) => {
    stream.createWatch(key, options);
    return () => stream.cancelWatch(id);
  };
});

export const CASES_WITH_WATCH_RESPONSES = caseWith((client) => (key, options) => {
  client.watchResponses(key, options);
  // It has no way to cancel.
  return () => undefined;
});

/** Inputs of the gate, as the sockets of `etcdsim serve` make them. */
function servedRequests(clients: WireClients, member: string): Requests {
  const line = clients.connect(member);
  const tokens = new Map<string, string>();
  const streams = new Map<string, WireStream>();
  return {
    v2(step) {
      const {method, target, body} = httpOf(step);
      return line.http(method, target, body);
    },
    async api(step) {
      const {method, request} = encoded(step);
      const token = tokens.get(step.as ?? '') ?? '';
      if (RPCS[method].kind === 'unary') {
        const reply = await line.call(step.rpc, {...request}, {token});
        if (step.op === 'call' && step.bind !== undefined && reply.token) tokens.set(`${step.bind.slot}`, reply.token);
        return;
      }
      const stream = streams.get(method) ?? line.stream(step.rpc, token);
      stream.send({...request});
      if (step.op === 'send') streams.set(method, stream);
      else await stream.ended;
    },
  };
}

export const SERVED_CLIENTS: Way = {
  hosts: /^outside$/,
  play(script, engine) {
    let clients: WireClients | undefined;
    return runAsCase(script, engine, async (cluster, member, steps) => {
      const {driver, time} = cluster;
      if (clients === undefined) {
        clients = new WireClients((input) => driver.perform({do: 'outside', input}), time);
        driver.perform({do: 'open-gate'}).onOutput(clients.output);
      }
      await sendAll(cluster, steps, servedRequests(clients, member.name));
      clients.closeAll();
    });
  },
};
