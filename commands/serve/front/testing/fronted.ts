// commands/serve/front/testing/fronted.ts: simulated members on real ports, without a journal, and a client that speaks gRPC byte by byte.
import http2 from 'node:http2';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {Gate} from '../../../../cluster/clients/outside/gate.ts';
import type {OutsideInput} from '../../../../cluster/clients/outside/inputs.ts';
import {SimulatedCluster} from '../../../../cluster/engines/simulated/simulated-cluster.ts';
import {type Method, RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';
import {Front} from '../front.ts';
import {limitsOfFlags} from '../http2-limits.ts';
import {tlsOfFlags} from '../tls.ts';

export interface FrontedOptions {
  readonly release?: string;
  readonly flags?: Readonly<Record<string, string>>;
  readonly url?: string;
  readonly heldBytesMax?: number;
}

/** One member, m1. Its time runs a millisecond in each millisecond, or slower. */
export async function fronted(options: FrontedOptions = {}) {
  const {release = '3.6.14', flags = {}, url = 'http://127.0.0.1:0', heldBytesMax} = options;
  const cluster = new SimulatedCluster({seed: 1, isObserved: false});
  const gate = new Gate(cluster);
  const inputs: OutsideInput[] = [];
  const front = new Front((input) => {
    inputs.push(input);
    gate.apply(JSON.parse(JSON.stringify(input)));
  }, heldBytesMax);
  const listening = await front.listen('m1', 'client', url, tlsOfFlags(flags, 'client'), limitsOfFlags(flags));
  const initialCluster = [{name: 'm1', peerUrl: cluster.urls('m1').peerUrl}];
  const start = () => {
    cluster.start('m1', {release, flags: {}, initialCluster, initialClusterState: 'new', forceNewCluster: false});
    cluster.runUntil(() => cluster.serving.length === 1, 60_000_000);
  };
  start();
  gate.onOutput(front.take);
  const timer = setInterval(() => cluster.passTime(2000), 2);
  const close = () => {
    clearInterval(timer);
    front.close();
  };
  return {cluster, front, inputs, url: listening.url, start, close};
}

export function frameOf(message: Uint8Array, format = 0): Buffer {
  const prefix = Buffer.from([format, 0, 0, 0, 0]);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

export const encoded = (method: Method, request: object): Uint8Array =>
  RPCS[method].request.encode(RPCS[method].request.make(request));

export async function sessionTo(url: string, options: http2.SecureClientSessionOptions = {}) {
  const session = http2.connect(url, options).on('error', () => undefined);
  let isReady = false;
  session.on('remoteSettings', () => {
    isReady = true;
  });
  // After an alert of TLS, Node destroys the session without an event.
  while (!isReady && !session.destroyed) await sleepMs(1);
  if (!isReady) throw new Error('the connection has ended');
  return session;
}

export const streamOf = (session: http2.ClientHttp2Session, path: string, headers: http2.OutgoingHttpHeaders = {}) =>
  session
    .request({':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', ...headers})
    .on('error', () => undefined);

/** The messages in these bytes, as far as they are complete. */
export function messagesIn(bytes: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let at = 0; at + 5 <= bytes.length;) {
    const end = at + 5 + bytes.readUInt32BE(at + 1);
    if (end <= bytes.length) messages.push(bytes.subarray(at + 5, end));
    at = end;
  }
  return messages;
}

/** How a call ends: 'CODE MESSAGE', or 'reset CODE' without a status. */
export function endOf(stream: http2.ClientHttp2Stream): Promise<{status: string; messages: Buffer[]}> {
  const chunks: Buffer[] = [];
  return new Promise((resolve) => {
    let status: string | undefined;
    const done = () =>
      resolve({status: status ?? `reset ${stream.rstCode}`, messages: messagesIn(Buffer.concat(chunks))});
    const see = (headers: http2.IncomingHttpHeaders) => {
      if (headers['grpc-status'] === undefined) return;
      status = `${headers['grpc-status']} ${decodeURIComponent(String(headers['grpc-message'] ?? ''))}`.trim();
    };
    stream.on('response', see).on('trailers', see).on('end', done).on('close', done);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  });
}

export const callOf = (session: http2.ClientHttp2Session, method: Method, request: object, headers = {}) =>
  endOf(streamOf(session, method, headers).end(frameOf(encoded(method, request))));
