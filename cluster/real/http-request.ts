// cluster/real/http-request.ts: an HTTP request of a client port frame to a real member, whose response may come in parts.
import type {IncomingMessage} from 'node:http';
import {request} from 'node:http';
import type {ClientPayload} from '../../server-core/api/payloads.ts';

type HttpCall = Extract<ClientPayload, {kind: 'http'}>;

/** Headers that simulated members send too. */
const SHOWN =
  /^(?:content-type|allow|location|x-etcd-.*|x-raft-.*|access-control-.*|grpc-metadata-.*|www-authenticate)$/;

/**
 * Sends it and passes on the response: the head, the parts of the body as they come, the end. `broken` is called when the connection
 * ends early.
 */
export function sendHttp(
  address: string,
  {id, method, path, headers = {}, body = ''}: HttpCall,
  deliver: (payload: ClientPayload) => void,
  broken: () => void,
): {cancel(): void} {
  const [host, port] = address.split(':');
  const length = {'content-length': String(Buffer.byteLength(body))};
  const sent = request({host, port, method, path, headers: {...headers, ...length}, agent: false});
  let isCancelled = false;
  const fail = (): void => {
    if (!isCancelled) broken();
  };
  sent.on('error', fail);
  sent.on('response', (response: IncomingMessage) => {
    const shown = Object.entries(response.headers).flatMap(([name, value]) =>
      SHOWN.test(name) && typeof value === 'string' ? [[name, value] as const] : [],
    );
    response.setEncoding('utf8');
    const status = response.statusCode ?? 0;
    deliver({kind: 'http-reply', id, status, headers: Object.fromEntries(shown), body: '', isOpen: true});
    response.on('data', (part: string) => deliver({kind: 'message', id, message: {body: part}}));
    response.on('end', () => deliver({kind: 'end', id}));
    response.on('error', fail);
  });
  sent.end(body);
  return {
    cancel() {
      isCancelled = true;
      sent.destroy();
    },
  };
}
