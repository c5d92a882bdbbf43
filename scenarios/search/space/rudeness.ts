// scenarios/search/space/rudeness.ts: adds connections that no client library would make to a plan that is otherwise
// complete. Each takes a well-formed request for a drawn listener and route, and spoils it in one drawn way.
import type {Random} from '../../../base/random.ts';
import type {CallOf} from '../../../cluster/clients/requests/request-schema.ts';
import {HTTP2_PREFACE, TLS_HANDSHAKE} from '../../../cluster/clients/requests/rude-bytes.ts';
import {listenersOf} from '../../../cluster/clients/tls/listeners.ts';
import {gatewayRoutesOf} from '../../../cluster/engines/binary/api-schema.ts';
import {locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import {encodeHeader} from '../../../cluster/protocol/wire/header-block.ts';
import type {Engine} from '../../../history/engine.ts';
import type {Build} from '../../../history/overrides.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import type {Plan} from '../../plan/plan-schema.ts';
import {oneIn} from './odds.ts';
import {CLIENT_ROUTES, PEER_ROUTES} from './routes.ts';
import {sent} from './targets.ts';

type Connect = CallOf<'connect'>;
type Part = Connect['sends'][number];
type Listener = Connect['listener'];

/** Of the runs on binaries. */
const PERCENT = 35;
const CONNECTION_COUNT = 10;
/** More than the multiple of etcd's limit that a member may take. */
const HUGE_BYTES = 16 * 2 ** 20;

/** The headers that etcd or its libraries read, with a value that they accept. */
const OF_HTTP = {Host: 'localhost', 'Content-Type': 'application/json'};
const HEADERS: Readonly<Record<'peer' | 'client', Readonly<Record<string, string>>>> = {
  // etcd: createPostRequest in rafthttp. The sender is no member, because a real one would lose its stream.
  peer: {
    ...OF_HTTP,
    'X-Etcd-Cluster-ID': '{cluster}',
    'X-Server-From': '1',
    'X-Server-Version': '{version}',
    'X-Min-Cluster-Version': '3.0.0',
    'X-Raft-To': '{member}',
    'X-PeerURLs': '',
  },
  client: {
    ...OF_HTTP,
    Accept: '*/*',
    Authorization: '',
    Origin: '',
    'Grpc-Timeout': '1S',
    'Grpc-Metadata-Hasleader': 'false',
  },
};
/** etcd: rpctypes/metadatafields.go and md.go, and gRPC's own. */
const METADATA = ['token', 'authorization', 'hasleader', 'client-api-version', 'grpc-timeout', 'grpc-encoding'];
const ODD_VALUES = ['', '-1', 'x', '1.', '.', '99999999999999999999', '\xff\xfe', '%', ' , ', 'Bearer', 'a.b.c'];

interface Target {
  readonly listener: Listener;
  readonly route: string;
  readonly random: Random;
}

function head({listener, route}: Target, method: string, more: Readonly<Record<string, string>> = {}): string {
  const headers = Object.entries({...HEADERS[listener === 'peer' ? 'peer' : 'client'], ...more});
  const given = headers.filter(([name, value]) => value !== '' || name in more);
  return [`${method} ${route} HTTP/1.1`, ...given.map(([name, value]) => `${name}: ${value}`), '', ''].join('\r\n');
}

/** etcd's peers ask these routes with GET, also where they send a body. */
const methodOf = ({route, random}: Target): string =>
  /hashkv|stream|probing|version|members$|enabled|health|z$|vars|metrics/.test(route) && !oneIn(random, 8)
    ? 'GET'
    : 'POST';

function withBody(target: Target, body: readonly Part[], size: number, more = {}): Part[] {
  return [head(target, methodOf(target), {'Content-Length': `${size}`, ...more}), ...body];
}

const bigEndian = (value: number, length: number): string =>
  String.fromCharCode(...Array.from({length}, (_, at) => Math.floor(value / 256 ** (length - 1 - at)) % 256));

const frame = (type: number, flags: number, stream: number, payload: string): string =>
  bigEndian(payload.length, 3) + bigEndian(type, 1) + bigEndian(flags, 1) + bigEndian(stream, 4) + payload;

/** A call of gRPC that only reads. `message` has its prefix. */
function grpcCall({random}: Target, metadata: Readonly<Record<string, string>>, message: string): Part[] {
  const path = random.pick(['/etcdserverpb.KV/Range', '/etcdserverpb.Watch/Watch', '/etcdserverpb.Maintenance/Status']);
  const headers = {
    ':method': 'POST',
    ':scheme': 'http',
    ':path': path,
    ':authority': 'localhost',
    'content-type': 'application/grpc',
    ...metadata,
  };
  const block = Object.entries(headers).map(([name, value]) => encodeHeader(name, value));
  return [HTTP2_PREFACE + frame(4, 0, 0, ''), frame(1, 4, 1, block.join('')), frame(0, 1, 1, message)];
}

/** None can be read as a message of raft, which etcd would be right to believe. A size comes first in some formats. */
const MALFORMED_BODIES = ['\xff'.repeat(12), '{', '[]', `${bigEndian(2 ** 39, 8)}\xff`];
/** The gateway can take these for a request with default values. No history has it, so it must change nothing. */
const EMPTY_BODIES = ['', 'null', '{"key":1}'];
const CHANGES_NOTHING = /^(?!\/v[23])|\/(?:range|watch|timetolive|leases|list|get|status|hash|hashkv|leader|observe)$/;
/** It keeps a parser of JSON reading. */
const OPEN_JSON = '{"key":"';

interface Way {
  readonly weight: number;
  /** Absent: all listeners. */
  readonly only?: readonly Listener[];
  readonly isHttp2?: true;
  /** Absent: a drawn one. */
  readonly then?: Connect['then'];
  readonly sends: (target: Target) => Part[];
}

const WAYS: Readonly<Record<string, Way>> = {
  silent: {weight: 1, sends: () => []},
  'half a header': {weight: 2, sends: (target) => [head(target, methodOf(target)).slice(0, -12)]},
  'half a body': {weight: 1, sends: (target) => withBody(target, [OPEN_JSON], 1_000)},
  'never reads': {weight: 1, then: 'ignore', sends: (target) => [head(target, 'GET').repeat(8)]},
  'a malformed body': {
    weight: 4,
    sends: (target) => {
      const body = target.random.pick([
        ...MALFORMED_BODIES,
        ...(CHANGES_NOTHING.test(target.route) ? EMPTY_BODIES : []),
      ]);
      return withBody(target, [body], body.length);
    },
  },
  'an odd header': {
    weight: 4,
    sends: (target) => {
      const {random, listener} = target;
      const name = random.pick([...Object.keys(HEADERS[listener === 'peer' ? 'peer' : 'client']), 'Transfer-Encoding']);
      return withBody(target, ['\xff'], 1, {[name]: random.pick(ODD_VALUES)});
    },
  },
  'a huge header': {
    weight: 1,
    sends: (target) => [`${head(target, 'GET').slice(0, -2)}Cookie: `, {text: 'A', count: HUGE_BYTES}, '\r\n\r\n'],
  },
  'a huge body': {
    weight: 5,
    then: 'reset',
    sends: (target) => withBody(target, [OPEN_JSON, {text: 'A', count: HUGE_BYTES}], 2 * HUGE_BYTES),
  },
  'a huge frame of a WebSocket': {
    weight: 1,
    only: ['client', 'http'],
    then: 'reset',
    sends: (target) => {
      const upgrade = {
        Connection: 'Upgrade',
        Upgrade: 'websocket',
        'Sec-WebSocket-Version': '13',
        'Sec-WebSocket-Key': 'AAAAAAAAAAAAAAAAAAAAAA==',
      };
      return [
        head({...target, route: '/v3/watch'}, 'GET', upgrade),
        `\x81\xff${bigEndian(2 * HUGE_BYTES, 8)}\0\0\0\0`,
        {text: 'A', count: HUGE_BYTES},
      ];
    },
  },
  'no protocol': {
    weight: 1,
    sends: ({random}) => [random.pick(['\0\0\0\0\0\0\0\0\r\n\r\n', 'GET\r\n\r\n', HTTP2_PREFACE.slice(0, 12)])],
  },
  'odd metadata': {
    weight: 3,
    only: ['client'],
    isHttp2: true,
    sends: (target) => grpcCall(target, {[target.random.pick(METADATA)]: target.random.pick(ODD_VALUES)}, '\0\0\0\0\0'),
  },
  'a malformed message': {
    weight: 2,
    only: ['client'],
    isHttp2: true,
    sends: (target) =>
      grpcCall(target, {}, target.random.pick(['\0\0\0\0\x02\xff\xff', '\0\xff\xff\xff\xff', '\x01\0\0\0\0', '\0\0'])),
  },
};

/** Reading them takes a search through the whole binary. */
const gatewayRoutes = new Map<string, readonly string[]>();

function routesOf(listener: Listener, build: Build): readonly string[] {
  if (listener === 'peer') return PEER_ROUTES;
  if (listener === 'metrics') return ['/metrics', '/health', '/livez', '/unknown'];
  const ofGateway = gatewayRoutes.getOrInsertComputed(build.sha256, () =>
    gatewayRoutesOf(locateBuild(build)).map(({route}) => route),
  );
  return [...CLIENT_ROUTES, ...ofGateway];
}

/** `listeners`: each with whether it has TLS. */
function drawConnection(listeners: readonly (readonly [Listener, boolean])[], build: Build, random: Random): Connect {
  const [listener, hasTls] = random.pick(listeners);
  const ways = Object.values(WAYS).filter(({only}) => only?.includes(listener) !== false);
  const way = random.pickWeighted(ways.map((item) => ({item, weight: item.weight})));
  const then = way.then ?? random.pick(['read', 'read', 'close', 'reset'] as const);
  if (hasTls && oneIn(random, 5)) {
    const sends = random.pick([
      [],
      [`${TLS_HANDSHAKE}\x03\x01\x02\0\x01`],
      [`${TLS_HANDSHAKE}\x03\x01\0\x04\xff\xff\xff\xff`],
    ]);
    return {op: 'connect', listener, tls: 'none', sends, then};
  }
  const route = random.pick(routesOf(listener, build));
  const sends = way.sends({listener, route, random});
  return {op: 'connect', listener, ...(hasTls && {tls: way.isHttp2 ? 'h2' : 'http/1.1'}), sends, then};
}

const METRICS_FLAG = 'listen-metrics-urls';

/** Most plans stay as they are. */
export function withRudeConnections(plan: Plan, engine: Engine, random: Random): Plan {
  const build =
    engine.program === 'binary' && engine.clock === 'virtual' ? engine.binaries[plan.cluster.release] : undefined;
  if (build?.flags === undefined || random.below(100) >= PERCENT) return plan;
  const {tls, cluster, safetyUs, requests = []} = plan;
  const addsMetrics = tls === undefined && hasFlagNamed(cluster.release, METRICS_FLAG) && oneIn(random, 4);
  const secured = (tls === undefined ? [] : listenersOf(tls)).map(({name}) => name.toLowerCase());
  const usual: Listener[] = ['client', 'client', 'peer', 'peer', 'peer'];
  const others = (['http', 'metrics'] as const).filter(
    (name) => secured.includes(name) || secured.includes(`plain ${name}`),
  );
  const listeners = [...usual, ...others, ...(addsMetrics ? (['metrics'] as const) : [])].map(
    (name) => [name, secured.includes(name)] as const,
  );
  const calls = Array.from({length: CONNECTION_COUNT}, () => drawConnection(listeners, build, random));
  // A member that restarts forgets its connections, so half of the groups come near the end.
  const atUs = oneIn(random, 2) ? random.between(safetyUs >> 2, safetyUs - 1) : Math.max(0, safetyUs - 400_000);
  const group = sent(atUs, {who: 'members', count: 1}, calls);
  const flags = addsMetrics ? {...cluster.flags, [METRICS_FLAG]: 'http://0.0.0.0:2381'} : cluster.flags;
  return {...plan, cluster: {...cluster, flags}, requests: [...requests, group].sort((a, b) => a.atUs - b.atUs)};
}
