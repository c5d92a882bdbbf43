// runs/state/forget.ts: keeps the state from growing with the number of nights.
// Guarantee: an open cause is never forgotten, and a cause that stays keeps its status and its first date.
import {isOpen, namesOf} from '../causes/entries.ts';
import {type EarlierCause, pastOf, type State, type StoredNight} from './state.ts';

/** Twice what a report shows. */
const NIGHTS_KEPT = 60;

const mentions = ({causes, resolved}: StoredNight, cause: EarlierCause): boolean =>
  namesOf(cause).some((name) => Object.hasOwn(causes, name) || resolved.includes(name));

/** Of the older nights, only the first and the last of each remaining cause stay. */
export function withoutOldNights(state: State): State {
  const {causes, nights} = state;
  if (nights.length <= NIGHTS_KEPT) return state;
  const recent = nights.slice(-NIGHTS_KEPT);
  const remaining = causes.filter(
    (cause) => isOpen(pastOf(namesOf(cause), nights)) || recent.some((night) => mentions(night, cause)),
  );
  const needed = remaining.flatMap((cause) => {
    const own = nights.filter((night) => mentions(night, cause));
    return [own[0], own.at(-1)];
  });
  // Without the night in which it was resolved, a forgotten cause would look open if it came back.
  const names = new Set(remaining.flatMap(namesOf));
  const older = nights
    .slice(0, -NIGHTS_KEPT)
    .filter((night) => needed.includes(night))
    .map((night) => ({
      ...night,
      causes: Object.fromEntries(Object.entries(night.causes).filter(([name]) => names.has(name))),
    }));
  return {...state, causes: remaining, nights: [...older, ...recent]};
}
