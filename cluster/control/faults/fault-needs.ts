// cluster/control/faults/fault-needs.ts: what each kind of fault needs from the engine of a run (history/engine.ts).
import {type Engine, type Need, offers} from '../../../history/engine.ts';
import type {AwaitedState} from '../../evidence/awaited-states.ts';
import type {Fault} from './fault-schema.ts';

export type FaultNeed = Exclude<Need, 'clients'>;

const NEEDS: Readonly<Record<Fault['kind'], FaultNeed>> = {
  kill: 'processes',
  pause: 'processes',
  partition: 'network',
  'bad-link': 'network',
  clog: 'network',
  'hold-message': 'raft',
  'reset-connections': 'network',
  'unknown-host': 'machines',
  'power-off': 'machines',
  'power-off-before-fsync': 'machines',
  'slow-disk': 'machines',
  'stall-disk': 'machines',
  'block-log': 'functions',
  'no-descriptors': 'functions',
  'fsync-error': 'machines',
  'disk-full': 'machines',
  'bad-sectors': 'machines',
  'disk-error': 'machines',
  'ignored-directory-fsync': 'machines',
  clock: 'machines',
  failpoint: 'failpoints',
  function: 'functions',
  stalls: 'functions',
  compact: 'machines',
  'expire-leases': 'machines',
  'pause-client': 'machines',
  'cut-connections': 'machines',
  'delay-request': 'machines',
  'lose-response': 'machines',
  'silence-member': 'machines',
  'refuse-streams': 'machines',
  'expire-tokens': 'machines',
  'fill-quota': 'machines',
};

/** What must be visible to notice a state. Neither a message nor a file shows that an entry was just applied. */
export function needOfState(state: AwaitedState): FaultNeed {
  if (state === 'stalled') return 'functions';
  return state === 'applied' ? 'inside' : 'raft';
}

/** A fault of a plan, or only the kind of a fault. */
type WantedFault = Pick<Fault, 'kind' | 'when'> & {readonly how?: string | undefined};

/** What the fault needs and the engine does not offer; undefined: the fault can act. */
export function unmetNeedOf({kind, when, how}: WantedFault, engine: Engine): FaultNeed | undefined {
  if (!offers(engine, NEEDS[kind])) return NEEDS[kind];
  if (kind === 'failpoint' && how === 'error' && !offers(engine, 'failpointErrors')) return 'failpointErrors';
  if (when?.state === undefined || offers(engine, needOfState(when.state))) return undefined;
  return needOfState(when.state);
}

/** Why the fault cannot act on this engine, in one line; undefined if it can. */
export function obstacleTo(fault: WantedFault, engine: Engine): string | undefined {
  const need = unmetNeedOf(fault, engine);
  if (need === undefined) return undefined;
  if (fault.kind === 'hold-message') return 'a held raft message needs the model seen from inside, or --binary';
  if (need === 'inside' || need === 'raft')
    return `waiting for the state '${fault.when?.state}' needs the model, seen from inside`;
  if (fault.kind === 'block-log') return 'a blocked log needs --binary';
  if (fault.kind === 'no-descriptors') return 'a lack of descriptors needs --binary';
  if (need === 'functions') return 'a fault at a Go function needs --binary';
  if (need === 'failpointErrors') return 'a failpoint that returns an error needs the model';
  if (need === 'failpoints' && engine.clock === 'virtual') return 'failpoints need a binary that was built with gofail';
  return `fault ${fault.kind} needs the simulation${need === 'network' ? ', or Linux' : ''}`;
}
