// server-core/api/v2-discovery-service.ts: a discovery service with the v2 API as a starting member reaches it: one HTTP request per connection.
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, select, until} from '../../base/env/fiber.ts';
import type {Connection, Frame} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import type {RegistryReply, RegistryRequest, V2DiscoveryService} from '../discovery/v2-discovery.ts';
import type {HttpPart} from './payloads.ts';
import {clientFrame, clientPayloadOf} from './payloads.ts';

const DIAL_TIMEOUT_US = 30_000_000;
const HEADERS = {'content-type': 'application/x-www-form-urlencoded'};

export class HttpDiscoveryService implements V2DiscoveryService {
  private readonly env: Env;
  private readonly address: string;

  /** `url`: any URL of the service. */
  constructor(env: Env, url: string) {
    const {hostname, port, protocol} = new URL(url);
    this.env = env;
    this.address = `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
  }

  *ask({method, target, body = ''}: RegistryRequest, timeoutUs?: number): Fiber<RegistryReply> {
    let connection: Connection | undefined;
    try {
      connection = yield* this.env.network.dial(this.address, Math.min(timeoutUs ?? DIAL_TIMEOUT_US, DIAL_TIMEOUT_US));
      yield* connection.send(
        clientFrame({kind: 'http', id: 1, method, path: target, headers: HEADERS, body}, body.length),
      );
      const deadline = timeoutUs === undefined ? undefined : after(this.env.clock, timeoutUs);
      return yield* this.response(connection, deadline);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      if (error.code === 'timeout' && timeoutUs !== undefined) return {kind: 'timeout'};
      return {kind: 'no-connection', message: `dial tcp ${this.address}: connect: connection ${error.code}`};
    } finally {
      connection?.close();
    }
  }

  private *response({receive}: Connection, deadline: Waitable<void> | undefined): Fiber<RegistryReply> {
    let status = 0;
    let index = 0;
    let body = '';
    for (;;) {
      const frame = deadline === undefined ? yield* until(receive) : yield* this.frameBefore(receive, deadline);
      if (frame === undefined)
        return deadline?.ready() === true ? {kind: 'timeout'} : {kind: 'no-connection', message: 'EOF'};
      const payload = clientPayloadOf(frame);
      if (payload.kind === 'end') return {kind: 'response', status, index, body};
      if (payload.kind === 'message') body += (payload.message as HttpPart).body;
      if (payload.kind !== 'http-reply') continue;
      index = Number(payload.headers?.['x-etcd-index'] ?? 0);
      ({status, body} = payload);
      if (payload.isOpen !== true) return {kind: 'response', status, index, body};
    }
  }

  private *frameBefore(receive: Waitable<Frame | undefined>, deadline: Waitable<void>): Fiber<Frame | undefined> {
    const event = yield* select(this.env, {frame: receive, deadline});
    return event.kind === 'frame' ? event.value : undefined;
  }
}
