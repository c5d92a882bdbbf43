// cluster/control/faults/fault-scope.ts: what each kind of fault can act on, and how. Lists of kinds come from this table, so that the
// compiler asks about each new kind.
import type {KindWithFamily} from '../../../history/timeline.ts';
import type {Fault} from './fault-schema.ts';

/** 'etcd': it needs the failpoints, functions or files of a member. 'anything': any machine or client. */
type Scope = 'links' | 'raft messages' | 'etcd' | 'anything';

interface Traits {
  readonly scope: Scope;
  /** A disk without fsync loses nothing by it. The search combines only such faults with --unsafe-no-fsync. */
  readonly keepsPageCache?: true;
  /** It is over as soon as it has acted, whatever its duration is. */
  readonly isInstant?: true;
}

// If the compiler rejects a new row, add its kind to FAULT_FAMILIES in history/timeline.ts, which cannot import the schema.
const TRAITS: Readonly<Record<Fault['kind'], Traits>> = {
  kill: {scope: 'anything', keepsPageCache: true},
  pause: {scope: 'anything', keepsPageCache: true},
  partition: {scope: 'links', keepsPageCache: true},
  'bad-link': {scope: 'links', keepsPageCache: true},
  clog: {scope: 'links', keepsPageCache: true},
  'hold-message': {scope: 'raft messages'},
  'reset-connections': {scope: 'anything', keepsPageCache: true, isInstant: true},
  'unknown-host': {scope: 'anything'},
  'power-off': {scope: 'anything'},
  'power-off-before-fsync': {scope: 'etcd'},
  'slow-disk': {scope: 'anything', keepsPageCache: true},
  'stall-disk': {scope: 'anything', keepsPageCache: true},
  'block-log': {scope: 'anything', keepsPageCache: true},
  'no-descriptors': {scope: 'anything', keepsPageCache: true},
  'fsync-error': {scope: 'anything'},
  'disk-full': {scope: 'anything'},
  'bad-sectors': {scope: 'etcd'},
  'disk-error': {scope: 'etcd'},
  'ignored-directory-fsync': {scope: 'anything'},
  clock: {scope: 'anything', keepsPageCache: true},
  failpoint: {scope: 'etcd'},
  function: {scope: 'etcd'},
  stalls: {scope: 'anything'},
  compact: {scope: 'anything'},
  'expire-leases': {scope: 'anything'},
  'pause-client': {scope: 'anything'},
  'cut-connections': {scope: 'anything'},
  'delay-request': {scope: 'anything'},
  'lose-response': {scope: 'anything'},
  'silence-member': {scope: 'anything'},
  'refuse-streams': {scope: 'anything'},
  'expire-tokens': {scope: 'anything'},
  'fill-quota': {scope: 'anything'},
} satisfies Record<KindWithFamily, Traits>;

const kindsWith = (holds: (traits: Traits) => boolean): readonly Fault['kind'][] =>
  (Object.keys(TRAITS) as Fault['kind'][]).filter((kind) => holds(TRAITS[kind]));

const kindsFor = (...scopes: Scope[]): readonly Fault['kind'][] => kindsWith(({scope}) => scopes.includes(scope));

/** The other end of their links can be named. */
export const LINK_FAULTS: readonly string[] = kindsFor('links');

/** They do nothing to a cluster of one member. */
export const BETWEEN_PEERS = kindsFor('links', 'raft messages');

/** They cannot hit the user's program. */
export const ONLY_FOR_MEMBERS = kindsFor('raft messages', 'etcd');

export const KEEP_PAGE_CACHE = kindsWith(({keepsPageCache}) => keepsPageCache === true);

export const INSTANT_FAULTS: readonly string[] = kindsWith(({isInstant}) => isInstant === true);

export const cutsPower = (fault: Fault): boolean =>
  fault.kind === 'power-off' ||
  fault.kind === 'power-off-before-fsync' ||
  ('how' in fault && fault.how === 'power-off');
