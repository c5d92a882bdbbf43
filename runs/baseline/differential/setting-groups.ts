// runs/baseline/differential/setting-groups.ts: the settings with which members get the usual requests. A cluster for each of a hundred
// options would take too long, so most are tried together.
import {InputError} from '../../../base/input-error.ts';
import {SETTLE} from '../../../scenarios/search/space/moves.ts';
import {type Option, optionsOf, type Setting} from '../../../scenarios/search/space/settings.ts';
import {type Draft, ONE} from '../experiments/draft.ts';
import type {Lab} from '../experiments/lab.ts';
import {packagesOf} from '../experiments/places.ts';

export interface Groups {
  /** Nearly all options at once: without timers, and with them. */
  readonly together: readonly Setting[];
  /** Each limit, and each further value of a flag. */
  readonly alone: readonly Setting[];
}

/** A plan cannot have flags that the model of its release rejects. */
function fitsPlan(draft: Draft, lab: Lab): boolean {
  try {
    lab.planOf([draft]);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

function serves(draft: Draft, lab: Lab): boolean {
  const {outcome, obstacle} = lab.alone(draft, {seed: 1});
  const results = Object.values(outcome);
  return obstacle === undefined && results.length > 0 && !results.some((text) => text.includes('"error"'));
}

/** The options for which `works` holds, found by halves. */
function usable(setting: Setting, works: (draft: Draft) => boolean): Setting {
  if (works({site: {...ONE, setting}, actions: [], moves: [SETTLE]})) return setting;
  if (setting.length <= 1) return [];
  const middle = setting.length >> 1;
  const halves = [setting.slice(0, middle), setting.slice(middle)].flatMap((half) => usable(half, works));
  // Two options can also exclude each other.
  return usable(halves.length < setting.length ? halves : halves.slice(1), works);
}

/** The baseline decides what is usable, so that a setting with which only the build fails stays. */
export function groupsOf(build: Lab, baseline: Lab): Groups {
  const all = optionsOf(build.side.build, packagesOf(build.side.build));
  const isAlone = (option: Option): boolean =>
    option.isLimit === true || all.find(({name}) => name === option.name) !== option;
  const fits = (draft: Draft): boolean => fitsPlan(draft, build);
  const options = all.filter((option) => !isAlone(option));
  const plain = options.filter(({timerUs}) => timerUs === undefined);
  const timed = options.filter(({of, timerUs, value}) => timerUs !== undefined || (of === 'gate' && value === 'true'));
  return {
    together: [plain, timed]
      .map((setting) => usable(usable(setting, fits), (draft) => serves(draft, baseline)))
      .filter(({length}) => length > 0),
    alone: all
      .filter(isAlone)
      .map((option) => usable([option], fits))
      .filter(({length}) => length > 0),
  };
}
