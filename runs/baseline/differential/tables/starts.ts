// runs/baseline/differential/tables/starts.ts: a start of etcd with each flag and gate of its help, and with TLS. A start costs as much as
// a hundred requests, so it has many settings at once. One that fails is halved until the others have been tried too.

import {CLIENT_PORT, SECOND_CLIENT_PORT} from '../../../../cluster/control/members/member-program.ts';
import {call} from '../../../../scenarios/search/space/calls.ts';
import {requests} from '../../../../scenarios/search/space/moves.ts';
import {type Described, type Option, otherValuesOf, type Setting} from '../../../../scenarios/search/space/settings.ts';
import type {Action} from '../../experiments/actions/action.ts';
import {ONE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';
import type {ServerStart} from '../server-start.ts';
import {command} from './commands.ts';

const urls = (scheme: string, ...ports: number[]): string => ports.map((port) => `${scheme}://0.0.0.0:${port}`).join();

/** By the name of the flag; the first pattern that matches counts. Others get a value that fits their default. */
const VALUES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(help|version|config-file|feature-gates)$/, []],
  [/^listen-client-urls$/, [urls('http', CLIENT_PORT, SECOND_CLIENT_PORT)]],
  [/^listen-client-http-urls$/, [urls('http', 2579, 2679)]],
  [/^listen-metrics-urls$/, [urls('http', 2381, 2481)]],
  [/^listen-peer-urls$/, [urls('http', 2380, 2480)]],
  [/^advertise-client-urls$/, [`http://server:${CLIENT_PORT},http://server:${SECOND_CLIENT_PORT}`]],
  [/^initial-advertise-peer-urls$/, ['http://server:2380']],
  [/^initial-cluster$/, ['other=http://server:2380']],
  [/^initial-cluster-state$/, ['existing']],
  [/-dir$/, ['/elsewhere']],
  [/(ca-file|cacert)$/, ['/ca.crt']],
  [/(cert-file|cert)$/, ['/server.crt']],
  [/(key-file|key)$/, ['/ec.key']],
  [/crl-file$/, ['/revoked.crl']],
  [/^tls-m..-version$/, ['TLS1.2']],
  [/^cipher-suites$/, ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256']],
  [/^cors$/, ['http://server:80']],
  [/^host-whitelist$|allowed-(cn|hostname)$/, ['server']],
  [/^(name|initial-cluster-token)$|-(name|id|token|user|password)$(?<!auth-token)/, ['other']],
  [/^discovery(-endpoints|-proxy|-srv)?$|tracing-address$/, ['http://localhost:1']],
  [/^log-outputs?$/, ['stdout,/etcd.log']],
  [/^log-level$/, ['debug']],
  [/^log-format$/, ['console']],
  [/^(logger|log-rotation-config-json|log-package-levels)$/, []],
  [/^metrics$/, ['extensive']],
  [/^heartbeat-interval$/, ['50']],
  [/^election-timeout$/, ['600']],
  [/^bcrypt-cost$/, ['5']],
  [/^quota-backend-bytes$/, ['1000000']],
];

/** Each pattern is a group. Its flags need each other, or decide whether a member starts and what it logs, which would hide others. */
const APART = [
  /^listen-client-http/,
  /urls$|^name$|^initial-cluster$/,
  /^log-format$/,
  /^log-outputs?$|log-rotation$/,
  /-file$/,
  /^[A-Z]/,
  /^discovery-(token|endpoints)$/,
  /^discovery-srv/,
  /^discovery$/,
  /^proxy$/,
  /^initial-cluster-state$/,
  /tracing/,
];
/** Groups of the others. */
const GROUP_COUNT = 2;

function valuesOf(flag: Described): Option[] {
  const known = flag.of === 'flag' ? VALUES.find(([pattern]) => pattern.test(flag.name))?.[1] : undefined;
  if (known !== undefined) return known.map((value) => ({of: 'flag', name: flag.name, value}));
  const others = otherValuesOf(flag);
  return others.length > 0 ? others : [{of: flag.of, name: flag.name, value: flag.byDefault}];
}

/** Together they have each value of each flag and gate. */
export function groupsOfFlags(flags: readonly Described[]): Setting[] {
  const dealt = flags.flatMap((flag, index) =>
    valuesOf(flag).map((option, nth) => {
      const apart = APART.findIndex((pattern) => pattern.test(flag.name));
      // An experimental flag and its successor exclude each other, and so do two values of one flag.
      const group =
        apart >= 0
          ? `apart ${apart}`
          : flag.name.startsWith('experimental-')
            ? 'experimental'
            : (index + nth) % GROUP_COUNT;
      return {option, group};
    }),
  );
  return [...Map.groupBy(dealt, ({group}) => group).values()].map((own) => own.map(({option}) => option));
}

export const scriptOfStart = (server: ServerStart): Script => ({site: ONE, server, actions: [], looks: 'none'});

/** For a start that has failed. */
export function halvesOf({server}: Script): Script[] {
  if (server === undefined || server.options.length < 2) return [];
  const {options} = server;
  const middle = options.length >> 1;
  return [options.slice(0, middle), options.slice(middle)].map((half) => scriptOfStart({...server, options: half}));
}

const flag = (name: string, value: string): Option => ({of: 'flag', name, value});
const TLS_URL = `https://server:${CLIENT_PORT}`;
const TLS: Setting = [
  flag('listen-client-urls', urls('https', CLIENT_PORT)),
  flag('advertise-client-urls', TLS_URL),
  flag('cert-file', '/server.crt'),
  flag('key-file', '/ec.key'),
  flag('trusted-ca-file', '/ca.crt'),
  flag('client-cert-auth', 'true'),
  flag('client-crl-file', '/revoked.crl'),
  flag('listen-peer-urls', 'https://localhost:2380'),
  flag('initial-advertise-peer-urls', 'https://localhost:2380'),
  flag('initial-cluster', 'default=https://localhost:2380'),
  flag('peer-cert-file', '/server.crt'),
  flag('peer-key-file', '/ec.key'),
  flag('peer-trusted-ca-file', '/ca.crt'),
];

const withCertificate = (name: string | undefined): string[] => [
  `--endpoints=${TLS_URL}`,
  '--cacert=/ca.crt',
  ...(name === undefined ? [] : [`--cert=/${name}.crt`, '--key=/ec.key']),
];

/** The `through` of a plan leads only to members. This proxy is for a further server. */
const proxyTo = (name: string, args: readonly string[]): Action =>
  command(name, {
    program: 'etcd',
    host: 'proxy',
    isServer: true,
    args: ['grpc-proxy', 'start', `--listen-addr=0.0.0.0:${CLIENT_PORT}`, ...args],
  });

/** etcdsim's own clients have no TLS, so they go through grpc-proxy. That refuses a certificate with a user, which etcdctl takes. */
export function scriptsOfTls(release: string, flags: readonly Described[], hasEtcdctl: boolean): Script[] {
  const throughProxy = ['server', 'revoked', undefined].map((name) => {
    const words = name === undefined ? 'without a certificate' : `with the certificate "${name}"`;
    const start = proxyTo(`a start of grpc-proxy ${words}`, withCertificate(name));
    const put = {
      ...requests(`a put over TLS ${words}`, call('KV/Put', {key: 'a', value: 'new'})),
      server: `proxy:${CLIENT_PORT}`,
    };
    return {...start, name: put.name, moves: [...start.moves, put]};
  });
  const lines = [
    ['root', 'user add root:pw'],
    ['root', 'user grant-role root root'],
    ['root', 'user add alice:pw'],
    ['root', 'auth enable'],
    ...['root', 'alice', 'server'].flatMap((name) => [
      [name, 'get a'],
      [name, 'member list'],
    ]),
  ];
  const ofUsers = lines.map(([name, line = '']) =>
    command(`\`etcdctl ${line}\` with the certificate "${name}"`, {
      program: 'etcdctl',
      args: [...withCertificate(name), ...line.split(' ')],
    }),
  );
  const separateHttp = flags.some(({name}) => name === 'listen-client-http-urls')
    ? [[flag('listen-client-http-urls', urls('https', 2579))]]
    : [];
  return [[], ...separateHttp].map((more) => ({
    ...scriptOfStart({options: [...TLS, ...more], channel: 'on the command line', release}),
    actions: [...throughProxy, ...(hasEtcdctl ? ofUsers : [])],
  }));
}
