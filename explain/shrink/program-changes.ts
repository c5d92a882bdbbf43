// explain/shrink/program-changes.ts: guesses at the one fault that the failure of the user's program needs. A run that
// passes lasts as long as the whole program, so a good guess saves most of the time of shrinking.
import {SECOND_US} from '../../base/time-units.ts';
import {type Fault, isClientFault} from '../../cluster/control/faults/fault-schema.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {type Change, REST_US} from './plan-changes.ts';
import {withMemberCount} from './plan-moves.ts';

const GUESSES_MAX = 4;
/** Most programs have connected and settled by then. */
const SETTLED_US = 3 * SECOND_US;

const waits = (fault: Fault): boolean => 'at' in fault && fault.at !== 'now';

/** The faults that can be the cause of a warning come first. */
const CAUSES: Readonly<Record<string, readonly Fault['kind'][]>> = {
  'watch-not-recovered': ['compact'],
  'gap-before-watch': ['delay-request', 'cut-connections'],
  'hopeless-retries': ['compact', 'expire-leases', 'expire-tokens'],
  'registration-lost': ['expire-leases'],
  'stays-on-dead-member': ['silence-member'],
  'write-without-lock': ['expire-leases', 'pause-client'],
};

/** One of each sort that has acted before the failure, the most likely one first. */
function suspects({faults}: Plan, {timeline, findings, warnings = []}: RunRecord, endUs: number): Fault[] {
  const acted = timeline.flatMap((event) => (event.kind === 'fault' && event.atUs <= endUs ? [event] : []));
  const latestFirst = acted
    .toSorted((a, b) => b.atUs - a.atUs)
    .flatMap((event) =>
      faults.filter(
        ({kind, atUs, durationUs}) => kind === event.fault && atUs <= event.atUs && event.atUs <= atUs + durationUs,
      ),
    );
  const causes = [...findings, ...warnings].flatMap(({rule}) => CAUSES[rule] ?? []);
  const rank = ({kind}: Fault): number => (causes.includes(kind) ? causes.indexOf(kind) : causes.length);
  const sorts = Map.groupBy(latestFirst, (fault) => `${fault.kind} ${'at' in fault ? fault.at : ''}`);
  return [...sorts.values()].flatMap((alike) => alike.slice(0, 1)).toSorted((a, b) => rank(a) - rank(b));
}

/** Each leaves a single fault, soon after the program's start. A fault of the program needs only one member, mostly. */
export function singleProgramFaults(plan: Plan, record: RunRecord, endUs: number): Change[] {
  const {programStartUs = 0} = plan;
  return suspects(plan, record, endUs)
    .slice(0, GUESSES_MAX)
    .map((fault) => () => {
      const atUs = Math.min(fault.atUs, programStartUs + (waits(fault) ? 0 : SETTLED_US));
      const early = {...fault, atUs, ...('afterHits' in fault && {afterHits: 1})};
      const single = {...plan, faults: [early], safetyUs: Math.min(plan.safetyUs, atUs + fault.durationUs + REST_US)};
      return isClientFault(fault) && fault.kind !== 'silence-member' ? (withMemberCount(single, 1) ?? single) : single;
    });
}
