// scenarios/search/space/systems.ts: puts a complete plan on an operating system that does what POSIX allows (history/systems.ts).
import type {Random} from '../../../base/random.ts';
import type {Fault} from '../../../cluster/control/faults/fault-schema.ts';
import {cutsPower} from '../../../cluster/control/faults/fault-scope.ts';
import {type Engine, offers} from '../../../history/engine.ts';
import {SYSTEM_NAMES, type System} from '../../../history/systems.ts';
import type {Plan} from '../../plan/plan-schema.ts';
import type {Drawn} from './odds.ts';

interface SystemEntry extends Drawn {
  /** The system makes a difference only in a run with such a fault. */
  readonly needs?: (fault: Fault) => boolean;
}

const SYSTEMS: Readonly<Record<System, SystemEntry>> = {
  // etcd relies on the fsync of a new file for its name (decision 7), so most power cuts end the same way here.
  'strict-disk': {percent: 1, needs: cutsPower},
  'strict-renames': {percent: 40, needs: cutsPower},
  'kept-cache': {percent: 60, needs: ({kind}) => kind === 'fsync-error'},
  'failing-close': {percent: 50, needs: ({kind}) => kind === 'disk-error'},
  'coarse-clock': {percent: 5},
};

/** Only binaries get one, because what the model does there says nothing about etcd. */
export function withSystem(plan: Plan, engine: Engine, random: Random): Plan {
  if (!offers(engine, 'functions')) return plan;
  const system = SYSTEM_NAMES.find((name) => {
    const {percent, needs} = SYSTEMS[name];
    return random.stream(name).below(100) < percent && (needs === undefined || plan.faults.some(needs));
  });
  return system === undefined ? plan : {...plan, world: {...plan.world, system}};
}
