// cluster/engines/real/direct.ts: keeps the caller's proxies out of all connections to real members. They listen on this machine, and on addresses
// such as 127.0.0.2 that the usual no_proxy does not name.
import {request} from 'node:http';
import {text} from 'node:stream/consumers';

/** Go reads http_proxy, https_proxy and no_proxy in both cases; etcd's dialer and gRPC also read others. */
const PROXY = /^(?:https?|all|grpc|no|no_grpc)_proxy$/i;

/** The environment of etcd and its tools. ETCD* variables of the caller would change what is tested. */
export const childEnvironment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(process.env).filter(([key]) => !(key.startsWith('ETCD') || PROXY.test(key))));

/** A request without a body. fetch() and the global agent use a proxy if NODE_USE_ENV_PROXY is set; an agent of its own never does. */
export function requestDirectly(
  url: string,
  method: string,
  timeoutMs: number,
): Promise<{readonly status: number; readonly body: string}> {
  return new Promise((resolve, reject) => {
    const sent = request(url, {method, agent: false, signal: AbortSignal.timeout(timeoutMs)}, (response) => {
      text(response).then((body) => resolve({status: response.statusCode ?? 0, body}), reject);
    });
    sent.on('error', reject).end();
  });
}
