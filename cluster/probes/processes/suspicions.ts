// cluster/probes/processes/suspicions.ts: what a process still holds when all clients have left, and should not need. No baseline
// says what is usual, so this is generous: only the repetition of the actions decides.
import type {Fiber} from '../../../base/env/fiber.ts';
import type {Opened} from '../../../base/go-process.ts';
import {isOfEtcd} from '../../../checkers/processes/go-stacks.ts';
import {boundOf, holderOf} from '../../../checkers/processes/holders.ts';
import type {Action, ActionLog, Period} from './action-log.ts';
import {gaugesOf, scaleOf} from './holdings.ts';
import type {Examined, ProcessSite} from './site.ts';

/** Of each kind of which it has more than at first, and more than their holder explains, the newest that an action can have created. */
function goroutineBirths(process: Examined, site: ProcessSite, log: ActionLog): Period[] {
  const {inspection} = process;
  const all = (inspection.goroutines() ?? []).filter(isOfEtcd).toSorted((a, b) => b.id - a.id);
  const scale = scaleOf(process, site);
  return [...Map.groupBy(all, ({createdBy}) => `${createdBy.name}:${createdBy.line}`).values()].flatMap((kind) => {
    const newest = kind.find((one) => log.birthOf(inspection, one) !== undefined);
    if (newest === undefined) return [];
    const bound = boundOf(holderOf('goroutines', [...newest.stack(), newest.createdBy]), scale);
    const usual = Math.max(log.usualCountOf(process, newest.createdBy), bound);
    return kind.length > usual ? (log.birthOf(inspection, newest) ?? []) : [];
  });
}

/** A member has each of its files open once. */
const isSurplus = (file: Opened, all: readonly Opened[]): boolean =>
  file.isOrphan || all.some((other) => other !== file && other.kind === 'file' && other.name === file.name);

function descriptorBirths({inspection}: Examined, log: ActionLog): Period[] {
  const opened = inspection.opened();
  const left = opened.filter(
    (one) => one.atUs >= log.firstUsOf(inspection) && (one.kind === 'file' ? isSurplus(one, opened) : one.isOrphan),
  );
  return left.slice(-1).map(({atUs}) => ({fromUs: atUs, untilUs: atUs + 1}));
}

export interface Suspicion {
  readonly actions: readonly Action[];
  /** One of its gauges has not returned to zero. */
  readonly isOfGauge: boolean;
}

const usesStream = (action: Action): boolean => 'calls' in action && action.calls.some(({op}) => op === 'send');
/** A gauge does not say when it has risen. */
const ACTIONS_FOR_GAUGE = 3;

export function* suspicionOf(process: Examined, site: ProcessSite, log: ActionLog): Fiber<Suspicion> {
  const ofResources = [...goroutineBirths(process, site, log), ...descriptorBirths(process, log)].flatMap((period) =>
    log.during(period),
  );
  const gauges = yield* gaugesOf(process, site);
  const isOfGauge = gauges.some(({amount}) => amount > 0);
  const whole = {fromUs: log.firstUsOf(process.inspection), untilUs: Number.POSITIVE_INFINITY};
  const ofGauges = isOfGauge ? log.during(whole).filter(usesStream).slice(-ACTIONS_FOR_GAUGE) : [];
  return {actions: [...ofResources, ...ofGauges], isOfGauge};
}
