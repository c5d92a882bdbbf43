// runs/baseline/experiments/settings-search.ts: chooses settings as actions are chosen: by the changed lines that they reach. A start
// for each of a hundred options would take too long, so they are tried in groups, which are halved until only the right ones are left.
import {partsByHalves, withoutPart} from '../../../base/halves.ts';
import type {Change} from '../change/change.ts';
import {SETTLE} from './actions/action.ts';
import type {Lab} from './lab.ts';
import {packagesOf} from './places.ts';
import {type Option, optionsOf, type Setting, SPECIFIC_OPTIONS_MAX, takes} from './settings.ts';
import {SURVEY_SEED} from './survey.ts';

export interface Settings {
  /** The options that the change adds, mentions or is near to. */
  readonly mentioned: readonly Setting[];
  /** Nearly all options at once: without timers, and with them. */
  readonly groups: readonly Setting[];
  /** Each limit alone. */
  readonly limits: readonly Setting[];
}

/** They say what kind of option it is, and not what it is about. */
const GENERAL_WORD =
  /^(?:experi|defaul|enable|max|min|time|timeou|interv|durati|limit|size|count|bytes|len|mode|server|etcd|etcdse)$/;
/** `compact` and `compaction` are one word. */
const STEM_LENGTH = 6;
const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/[^a-z]/g, '');

/** `--max-learners` is MaxLearners in the code, and `mvcc.chanBufLen` is chanBufLen. */
function isMentioned({name}: Option, {changed = [], diff}: Partial<Change>): boolean {
  const word = lettersOf(name.replace(/^experimental-|^\w+\.(?:default)?/, ''));
  return [...changed, ...(diff?.lines ?? []).map(({text = ''}) => text)].some((text) => lettersOf(text).includes(word));
}

const wordsOf = (text: string): string[] =>
  (text.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+/g) ?? [])
    .map((word) => word.toLowerCase().slice(0, STEM_LENGTH))
    .filter((word) => !GENERAL_WORD.test(word));

/**
 * The options that the change mentions, and then those with half of their words in it. Such an option often decides
 * whether a mistake does harm, although the changed lines run without it too.
 */
export function optionsNear(options: readonly Option[], change: Partial<Change>): Option[] {
  const lines = change.diff?.lines ?? [];
  const words = new Set(
    [...(change.changed ?? []), ...lines.flatMap(({file, text = ''}) => [file, text])].flatMap(wordsOf),
  );
  const nearnessOf = (option: Option): number => {
    if (isMentioned(option, change)) return 2;
    const own = wordsOf(option.name.replace(/^\w+\./, ''));
    return option.isLimit === true ? 0 : own.filter((word) => words.has(word)).length / own.length;
  };
  return options.filter((option) => nearnessOf(option) >= 1 / 2).sort((a, b) => nearnessOf(b) - nearnessOf(a));
}

/** The options with which a member starts and serves. If only the baseline does, that is for an experiment to show. */
function usable(setting: Setting, build: Lab, baseline: Lab | undefined): Setting {
  if (setting.length === 0) return setting;
  const lab = baseline !== undefined && setting.every((option) => takes(option, baseline.side)) ? baseline : build;
  const site = {memberCount: 1, member: 'm1', setting} as const;
  const {outcome, obstacle} = lab.alone({site, actions: [], moves: [SETTLE]}, {seed: SURVEY_SEED});
  const results = Object.values(outcome);
  if (obstacle === undefined && results.length > 0 && !results.some((text) => text.includes('"error"'))) return setting;
  if (setting.length === 1) return [];
  const middle = setting.length >> 1;
  return [setting.slice(0, middle), setting.slice(middle)].flatMap((half) => usable(half, build, baseline));
}

export function settingsOf(build: Lab, baseline: Lab | undefined, change: Change | undefined): Settings {
  const all = optionsOf(build.side.build, packagesOf(build.side.build));
  // A flag can have several other values.
  const options = all.filter((option) => all.find(({name}) => name === option.name) === option);
  const isNew = (option: Option): boolean => baseline !== undefined && !takes(option, baseline.side);
  const named = [...new Set([...all.filter(isNew), ...optionsNear(all, change ?? {})])].slice(0, SPECIFIC_OPTIONS_MAX);
  const isAlone = (option: Option): boolean => option.isLimit === true || !options.includes(option);
  const plain = options.filter(({timerUs, isLimit}) => timerUs === undefined && isLimit !== true);
  const timed = options.filter(({of, timerUs, value}) => timerUs !== undefined || (of === 'gate' && value === 'true'));
  const checked = (settings: readonly Setting[]): Setting[] =>
    settings.map((setting) => usable(setting, build, baseline)).filter(({length}) => length > 0);
  return {
    mentioned: checked([
      named.filter((option) => !isAlone(option)),
      ...named.filter(isAlone).map((option) => [option]),
    ]),
    groups: checked([plain, timed]),
    limits: all.filter((option) => option.isLimit === true && !named.includes(option)).map((option) => [option]),
  };
}

/** A part of the setting with which `holds` is still true. `trialsMax` limits the starts. */
export function narrowed(setting: Setting, holds: (smaller: Setting) => boolean, trialsMax: number): Setting {
  let best = setting;
  let count = 0;
  for (const part of partsByHalves(() => best.length, {isOnePass: true, isOver: () => count >= trialsMax})) {
    const smaller = withoutPart(best, part);
    count++;
    if (holds(smaller)) best = smaller;
  }
  return best;
}
