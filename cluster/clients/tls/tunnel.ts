// cluster/clients/tls/tunnel.ts: lets our clients, which cannot speak TLS, send bytes inside a connection with a good certificate.
// driver/tunnel.go makes the handshake, and copies the bytes.
import {must} from '../../../base/assert.ts';
import {toBytes} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import type {Connection, Network} from '../../../base/env/network.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Side} from '../../../history/tls/settings.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';
import type {ClusterPort, GuestProcess} from '../../port.ts';
import {goodCertificate} from './callers.ts';
import {chainPem, keyPem} from './certificate.ts';
import type {Holders} from './holders.ts';
import {listenersOf} from './listeners.ts';
import type {Tls} from './tls-schema.ts';

const HOST = 'tunnel';
const INPUT = '/tunnel.json';
const START_US = 5 * SECOND_US;

interface TunnelPlace {
  readonly tls: Tls;
  readonly port: ClusterPort;
  readonly holders: Holders;
  /** Its build has a driver. */
  readonly release: string;
}

export interface TunnelTarget {
  readonly address: string;
  readonly listener: ListenerName;
  /** What the handshake asks for. */
  readonly protocol: 'h2' | 'http/1.1';
}

export class Tunnel {
  private readonly place: TunnelPlace;
  private process: GuestProcess | undefined;

  constructor(place: TunnelPlace) {
    this.place = place;
  }

  /** Undefined: the members have no such listener with TLS. */
  addressOf(member: string, listener: ListenerName): string | undefined {
    const found = listenersOf(this.place.tls).find(({name}) => name.toLowerCase() === listener);
    return found && `${member}:${found.port}`;
  }

  /** The connection ends if the handshake fails. Throws NetworkError. */
  *dial(env: Env, network: Network, {address, listener, protocol}: TunnelTarget): Fiber<Connection> {
    this.process ??= this.start();
    yield* select(env, {serves: this.process.serves, late: after(env.clock, START_US)});
    const connection = yield* network.dial(`${HOST}:${CLIENT_PORT}`, SECOND_US);
    const payload = toBytes(`${address} ${listener === 'peer' ? 'peer' : 'client'} ${protocol}\n`);
    yield* connection.send({payload, sizeBytes: payload.length});
    return connection;
  }

  private start(): GuestProcess {
    const {tls, port, holders, release} = this.place;
    const offerOf = (side: Side): object => {
      const certificate = goodCertificate(tls, side, holders.hostsOf(HOST));
      return {certificate: chainPem(certificate), key: keyPem(certificate)};
    };
    const input = JSON.stringify({client: offerOf('client'), peer: offerOf('peer')});
    return must(port.guests, 'the members are binaries').start({
      host: HOST,
      release,
      program: 'driver',
      args: ['tunnel', `0.0.0.0:${CLIENT_PORT}`, INPUT],
      givenFiles: new Map([[INPUT, toBytes(input)]]),
      printed: () => undefined,
    });
  }
}
