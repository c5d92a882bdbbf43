// deployment/examination/testing/scripted-members.ts: three endpoints on loopback that answer as healthy members of 3.6 do, unless a test says otherwise.
import {once} from 'node:events';
import {createServer, type ServerHttp2Stream} from 'node:http2';
import {type AddressInfo, createServer as createListener, type Socket} from 'node:net';
import {onTestFinished} from 'vitest';
import {toMemberId} from '../../../base/ids.ts';
import type {Endpoint} from '../../../cluster/engines/real/endpoint.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {ERR_AUTH_NOT_ENABLED} from '../../../server-core/rpctypes/errors.ts';
import {type LiveCluster, readCluster} from '../live/read-cluster.ts';

/** The fields of a response; or a text, which is the error of an RPC or the body for an HTTP path. */
type Answer = object | string;
/** `what`: the last word of an RPC, or an HTTP path. Undefined: the usual answer. */
type Script = (what: string, member: number, usual: Answer) => Answer | undefined;

const NUMBERS = [1, 2, 3];

function usualAnswer(what: string, member: number): Answer {
  const header = {clusterId: toMemberId('c'), memberId: toMemberId(`${member}`), revision: 50, raftTerm: 2};
  const members = NUMBERS.map((number) => ({
    id: toMemberId(`${number}`),
    name: `m${number}`,
    peerUrls: [`http://m${number}:2380`],
    clientUrls: [`http://m${number}:2379`],
    isLearner: false,
  }));
  const answers: Readonly<Record<string, Answer>> = {
    '/version': '{"etcdcluster":"3.6.0"}',
    '/metrics': '',
    Authenticate: ERR_AUTH_NOT_ENABLED.message,
    MemberList: {members},
    HashKV: {header, hash: 7, compactRevision: -1},
    Status: {
      header,
      version: '3.6.18',
      storageVersion: '3.6.0',
      leader: toMemberId('2'),
      raftTerm: 2,
      raftIndex: 60,
      raftAppliedIndex: 60,
      dbSize: 20_000,
      dbSizeQuota: 2 ** 31,
      downgradeInfo: {enabled: false, targetVersion: '3.5.0'},
    },
  };
  return answers[what] ?? {};
}

async function serve(answerTo: (what: string) => Answer, isDown: boolean): Promise<Endpoint> {
  const grpc = createServer().on('stream', (stream: ServerHttp2Stream, {':path': path = ''}) => {
    const answer = answerTo(path.replace(/.*\//, ''));
    stream.on('error', () => undefined).resume();
    if (typeof answer === 'string')
      return stream.respond({'grpc-status': 2, 'grpc-message': answer}, {endStream: true});
    const {response} = RPCS[path as Method];
    const body = response.encode(response.make(answer));
    const head = Buffer.alloc(5);
    head.writeUInt32BE(body.length, 1);
    stream.respond({'grpc-status': 0});
    stream.end(Buffer.concat([head, body]));
  });
  const accept = (socket: Socket, first: Buffer): void => {
    const path = /^GET (\S+)/.exec(first.toString())?.[1];
    if (isDown) socket.resetAndDestroy();
    else if (path !== undefined) socket.end(`HTTP/1.0 200 OK\r\n\r\n${answerTo(path)}`);
    else {
      socket.pause().unshift(first);
      grpc.emit('connection', socket);
    }
  };
  const listener = createListener((socket) =>
    socket.on('error', () => undefined).once('data', (first: Buffer) => accept(socket, first)),
  );
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void listener.close());
  const {port} = listener.address() as AddressInfo;
  return {url: new URL(`http://127.0.0.1:${port}`), tls: {}, dialMs: 60_000, commandMs: 60_000};
}

export async function readScripted(
  script: Script,
  {asked = NUMBERS, down = []}: {readonly asked?: readonly number[]; readonly down?: readonly number[]} = {},
): Promise<LiveCluster> {
  const answerOf = (member: number, what: string): Answer =>
    script(what, member, usualAnswer(what, member)) ?? usualAnswer(what, member);
  const endpoints = asked.map((member) => serve((what) => answerOf(member, what), down.includes(member)));
  return readCluster(await Promise.all(endpoints), undefined, 0);
}
