// deployment/config/change/addresses.ts: judges a change of a member's URLs, and of who may connect to them.
// Runs have their own addresses and no TLS, so these are rules. cli/upgrade/real-change.long.test.ts compares them with real members.
import {listed} from '../../../reports/format.ts';
import type {UserFlags} from '../../steps/flags.ts';
import type {RestartProblem} from '../restart-problems.ts';
import {isOn} from '../rules.ts';

export interface Judgement {
  readonly problems: readonly RestartProblem[];
  /** The flags whose change needs no other look. */
  readonly judged: readonly string[];
}

interface Address {
  readonly url: string;
  readonly scheme: string;
  readonly host: string;
  readonly port: string;
}

const DEFAULTS: UserFlags = {
  'listen-peer-urls': 'http://localhost:2380',
  'initial-advertise-peer-urls': 'http://localhost:2380',
  'listen-client-urls': 'http://localhost:2379',
};

/** A host or a port can be a variable, so this is no URL that a parser takes. */
function addressesOf(flags: UserFlags, name: string): Address[] {
  const urls = (flags[name] ?? DEFAULTS[name] ?? '').split(',').map((url) => url.trim());
  return urls.filter(Boolean).map((url) => {
    const [, scheme = '', host = '', port = url] = /^(\w+):\/\/(.*):([^:]*)$/.exec(url) ?? [];
    return {url, scheme, host: host.replace(/^localhost$/, '127.0.0.1'), port};
  });
}

const isAnyHost = ({host}: Address): boolean => /^(?:0\.0\.0\.0|\[::\]|)$/.test(host);
const hasSameEnd = (a: Address, b: Address): boolean => a.scheme === b.scheme && a.port === b.port;
const covers = (listener: Address, other: Address): boolean =>
  hasSameEnd(listener, other) && (isAnyHost(listener) || listener.host === other.host);

/** Those of `flags` that `others` do not listen on. */
const beyond = (flags: UserFlags, others: UserFlags, name: string): Address[] =>
  addressesOf(flags, name).filter((one) => !addressesOf(others, name).some((listener) => covers(listener, one)));

const textOf = (addresses: readonly Address[]): string => listed(addresses.map(({url}) => url));

/** The list of members has the peer URLs of the first start, whatever the flags say later. etcd: "Update a member". */
function problemsOfPeers(olds: UserFlags, news: UserFlags): RestartProblem[] {
  const [known, wanted] = [olds, news].map((flags) => addressesOf(flags, 'initial-advertise-peer-urls')) as [
    Address[],
    Address[],
  ];
  const isKnown = (listener: Address): boolean => known.some((one) => hasSameEnd(one, listener));
  // If no listener has an advertised port, something forwards it, and any of them can be the one in use.
  const isForwarded = !addressesOf(olds, 'listen-peer-urls').some(isKnown);
  const lost = beyond(olds, news, 'listen-peer-urls').filter((one) => isForwarded || isKnown(one));
  if (lost.length === 0 && textOf(known) === textOf(wanted)) return [];
  const what =
    lost.length === 0
      ? `the peer URL changes from ${textOf(known)} to ${textOf(wanted)}, but the list of members does not`
      : `members no longer listen on ${textOf(lost)}, so the cluster loses its quorum during the roll-out`;
  const advice =
    'Change a peer URL in three steps: add the new one to --listen-peer-urls, on another port; ' +
    'run `etcdctl member update ID --peer-urls=URL` for each member; then advertise the new URL and remove the old one. ' +
    `Without that, ${what}`;
  return [{name: 'peer-urls-change', condition: 'the list of members still has the old peer URLs', what, advice}];
}

const USERS: Readonly<Record<string, string>> = {
  'listen-client-urls': 'clients',
  'listen-metrics-urls': 'probes or monitoring',
};

function problemsOfListeners(olds: UserFlags, news: UserFlags): RestartProblem[] {
  return Object.entries(USERS).flatMap(([name, users]): RestartProblem[] => {
    const lost = textOf(beyond(olds, news, name));
    const what = `members no longer listen on ${lost}`;
    const advice = `First add the new URL to --${name}, then move ${users} to it, and only then remove the old one: ${what}`;
    return lost === ''
      ? []
      : [{name: `${name.replace('listen-', '')}-change`, condition: `${users} still use ${lost}`, what, advice}];
  });
}

const LISTENERS = ['listen-peer-urls', ...Object.keys(USERS)];

const hasTls = (flags: UserFlags, side: string): boolean =>
  addressesOf(flags, `listen-${side}-urls`).some(({scheme}) => scheme === 'https');

/** What ends a member at its start. */
function faultsOfStart(flags: UserFlags): Map<string, string> {
  const lacking = Object.entries({peer: 'peer-', client: ''}).filter(([side, prefix]) => {
    const hasFiles = `${prefix}cert-file` in flags && `${prefix}key-file` in flags;
    return hasTls(flags, side) && !hasFiles && !isOn(flags[`${prefix}auto-tls`] ?? '');
  });
  const all = LISTENERS.flatMap((name) => addressesOf(flags, name).map((one) => ({...one, name})));
  // One port serves clients with and without TLS.
  const collides = (a: (typeof all)[number], b: (typeof all)[number]): boolean =>
    a !== b &&
    a.port === b.port &&
    (a.host === b.host
      ? a.name !== b.name || (a.name !== 'listen-client-urls' && a.scheme !== b.scheme)
      : isAnyHost(a));
  const taken = all.filter((a) => all.some((b) => collides(a, b)));
  return new Map([
    ...lacking.map(
      ([side, prefix]) =>
        [
          `${side}-https-without-certificate`,
          `an https URL needs --${prefix}cert-file and --${prefix}key-file`,
        ] as const,
    ),
    ...taken.map(({port}) => ['port-used-twice', `two listeners have the port ${port}`] as const),
  ]);
}

/** An image or an installer can add flags, so only a fault that the running members do not have counts. */
function problemsOfStart(olds: UserFlags, news: UserFlags): RestartProblem[] {
  const before = faultsOfStart(olds);
  return [...faultsOfStart(news)]
    .filter(([name]) => !before.has(name))
    .map(([name, what]) => ({
      name,
      condition: 'nothing else changes these flags',
      what,
      advice: `Correct the flags, or members exit at their start: ${what}`,
    }));
}

/** A trusted CA alone makes certificates mandatory. etcd: transport.TLSInfo.ServerConfig. */
const needsCertificates = (flags: UserFlags): boolean =>
  hasTls(flags, 'client') && ('trusted-ca-file' in flags || isOn(flags['client-cert-auth'] ?? ''));

function problemsOfClients(olds: UserFlags, news: UserFlags): RestartProblem[] {
  if (!hasTls(olds, 'client') || needsCertificates(olds) || !needsCertificates(news)) return [];
  const what = 'members begin to reject clients without a certificate';
  const advice = `First give each client and each probe a certificate of the trusted CA: ${what}`;
  return [{name: 'clients-need-certificates', condition: 'a client has no certificate', what, advice}];
}

export function judgeAddresses(olds: UserFlags, news: UserFlags): Judgement {
  const problems = [problemsOfPeers, problemsOfListeners, problemsOfStart, problemsOfClients].flatMap((judge) =>
    judge(olds, news),
  );
  const has = (wanted: string): boolean => problems.some(({name}) => name === wanted);
  const hosts = LISTENERS.flatMap((name) => addressesOf(olds, name)).map(({host}) => host);
  // A member exits if its machine lacks an address, and the files do not show the machine.
  const canListen = (one: Address): boolean => isAnyHost(one) || [...hosts, '127.0.0.1'].includes(one.host);
  const addsTls = (side: string): boolean => !hasTls(olds, side);
  const judged = [
    ...LISTENERS.filter((name) => beyond(news, olds, name).every(canListen)),
    'initial-advertise-peer-urls',
    ...(has('client-urls-change') ? ['advertise-client-urls'] : []),
    ...(has('clients-need-certificates') ? ['client-cert-auth', 'trusted-ca-file'] : []),
    ...(addsTls('peer') ? ['peer-auto-tls'] : []),
    ...(addsTls('client') ? ['auto-tls'] : []),
  ];
  return {problems, judged};
}
