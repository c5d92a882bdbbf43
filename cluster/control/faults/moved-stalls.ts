// cluster/control/faults/moved-stalls.ts: a fault of stalls for a build in which its places have other names.
import type {MovedPlaces} from '../../../history/case-changes.ts';
import {parseLine} from '../../../sim/linux/traps/stall-places.ts';
import {pickerOf, type StallsFault} from './stalls-fault.ts';

type Stalls = Partial<Pick<StallsFault, 'lines' | 'places' | 'oneIn' | 'pick'>>;

export function withMovedStalls<One extends Stalls>(fault: One, moved: MovedPlaces): One {
  const {lines, places, oneIn = 1, pick = 0} = fault;
  const namesNow = (name: string): readonly string[] => moved[name] ?? [name];
  if (places !== undefined)
    return {...fault, places: places.flatMap(namesNow), ...(lines && {lines: lines.flatMap(namesNow)})};
  if (lines === undefined || lines.every((name) => moved[name] === undefined)) return fault;
  // Lines are picked by their names, and the rests depend on their number. So a line that was not picked becomes the
  // first of its file, which has no code.
  const isPicked = pickerOf({oneIn, pick});
  return {
    ...fault,
    oneIn: 1,
    lines: lines.flatMap((name) => (isPicked(name) ? namesNow(name) : `${parseLine(name).path}:1`)),
  };
}
