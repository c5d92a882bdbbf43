// cluster/faults/fault-scope.ts: what each kind of fault can act on. Lists of kinds come from this table, so that the
// compiler asks about each new kind.
import type {Fault} from './fault-schema.ts';

/** 'etcd': it needs the failpoints, functions or files of a member. 'anything': any machine or client. */
type Scope = 'links' | 'raft messages' | 'etcd' | 'anything';

const SCOPES: Readonly<Record<Fault['kind'], Scope>> = {
  kill: 'anything',
  pause: 'anything',
  partition: 'links',
  'bad-link': 'links',
  clog: 'links',
  'hold-message': 'raft messages',
  'reset-connections': 'anything',
  'unknown-host': 'anything',
  'power-off': 'anything',
  'power-off-before-fsync': 'etcd',
  'slow-disk': 'anything',
  'stall-disk': 'anything',
  'fsync-error': 'anything',
  'disk-full': 'anything',
  'bad-sectors': 'etcd',
  'disk-error': 'etcd',
  'ignored-directory-fsync': 'anything',
  clock: 'anything',
  failpoint: 'etcd',
  function: 'etcd',
  stalls: 'etcd',
  compact: 'anything',
  'expire-leases': 'anything',
  'pause-client': 'anything',
  'cut-connections': 'anything',
  'delay-request': 'anything',
  'lose-response': 'anything',
  'silence-member': 'anything',
  'expire-tokens': 'anything',
  'fill-quota': 'anything',
};

const kindsFor = (...scopes: Scope[]): readonly Fault['kind'][] =>
  (Object.keys(SCOPES) as Fault['kind'][]).filter((kind) => scopes.includes(SCOPES[kind]));

/** The other end of their links can be named. */
export const LINK_FAULTS: readonly string[] = kindsFor('links');

/** They do nothing to a cluster of one member. */
export const BETWEEN_PEERS = kindsFor('links', 'raft messages');

/** They cannot hit the user's program. */
export const ONLY_FOR_MEMBERS = kindsFor('raft messages', 'etcd');
