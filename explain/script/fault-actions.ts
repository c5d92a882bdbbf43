// explain/script/fault-actions.ts: the faults of a run that a shell can cause too: pauses of processes, and partitions.

import {directionsOf} from '../../cluster/control/faults/partitions.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isIntermediary} from '../../history/through.ts';
import type {FaultEvent} from '../../history/timeline.ts';
import type {Action, Link} from './script.ts';

type Shape = Parameters<typeof directionsOf>[0]['shape'];

/** To a member, each of them looks like a partition. */
const CUTTING: readonly string[] = ['partition', 'clog'];

/** After each of them, a client or proxy has to connect again, and to resume its watches. */
const ISOLATING: readonly string[] = ['compact', 'cut-connections', 'refuse-streams', 'silence-member'];

export const isScriptable = (fault: string): boolean => ['pause', ...CUTTING, ...ISOLATING].includes(fault);

/** A relay of connections cannot cut only one direction, so it cuts both. */
function linksOf({partition, members: targets}: FaultEvent, members: readonly string[]): Link[] {
  const shape = (partition?.shape ?? 'isolate') as Shape;
  return directionsOf({shape, clientsToo: false}, targets, members, []).map(([a, b]) => (a < b ? [a, b] : [b, a]));
}

interface TimedAction {
  readonly atUs: number;
  readonly action: Action;
}

const isOfIntermediary = ({members}: FaultEvent): boolean => members.some(isIntermediary);

/** For a script that has the client or proxy of the run. */
export function isolations({timeline}: RunRecord): TimedAction[] {
  const faults = timeline
    .filter((event) => event.kind === 'fault')
    .filter((one) => ISOLATING.includes(one.fault) || (CUTTING.includes(one.fault) && isOfIntermediary(one)));
  const lasts = (us: number): boolean => faults.some(({atUs, untilUs = atUs}) => atUs <= us && us < untilUs);
  return faults.flatMap(({atUs, untilUs = atUs}): TimedAction[] => [
    {atUs, action: {do: 'isolate', isOn: true}},
    ...(lasts(untilUs) ? [] : [{atUs: untilUs, action: {do: 'isolate', isOn: false} as const}]),
  ]);
}

export function faultActions({timeline, members}: RunRecord): TimedAction[] {
  const faults = timeline.filter((event) => event.kind === 'fault').filter((one) => !isOfIntermediary(one));
  const signals = faults
    .filter(({fault}) => fault === 'pause')
    .flatMap(({atUs, untilUs, members: paused}) =>
      paused.flatMap((member) => [
        {atUs, action: {do: 'signal', member, signal: 'SIGSTOP'} as const},
        ...(untilUs === undefined ? [] : [{atUs: untilUs, action: {do: 'signal', member, signal: 'SIGCONT'} as const}]),
      ]),
    );
  const partitions = faults.filter(({fault}) => CUTTING.includes(fault));
  const changes = new Set(partitions.flatMap(({atUs, untilUs}) => (untilUs === undefined ? [atUs] : [atUs, untilUs])));
  const cuts = [...changes].map((atUs) => {
    const active = partitions.filter((one) => one.atUs <= atUs && atUs < (one.untilUs ?? Number.POSITIVE_INFINITY));
    const links = new Map(active.flatMap((one) => linksOf(one, members)).map((link) => [link.join(), link]));
    return {atUs, action: {do: 'cut', links: [...links.values()]} as const};
  });
  return [...signals, ...cuts];
}
