// deployment/config/own-release.ts: whether the settings of a member fit the release that its file names.
// A change of only the tag leaves settings that the new release rejects or ignores. No route is left to show them then.
import {nearestNames} from '../../base/nearest.ts';
import {formsIn} from '../../server-core/release/flag-forms.ts';
import {flagNamed, flagsOf, hasFlagNamed} from '../../server-core/release/flags.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {releaseOfMinorBefore} from '../../server-core/release/released.ts';
import type {UserFlags} from '../steps/flags.ts';
import {protectionOf} from './changed-config.ts';
import {type ConfigSetting, type MemberConfig, placeOf} from './member-config.ts';
import {isReferred} from './references.ts';
import {problemsOfKubeadm, problemsOfUrls, type RestartProblem} from './restart-problems.ts';
import {countingSettings, isOn, readingOf} from './rules.ts';

function remedyOf({name, value, written}: ConfigSetting, release: string): string {
  if (flagNamed(name) === undefined)
    return `Correct ${written} (the nearest flag is --${nearestNames(name, flagsOf(release)).join()})`;
  if (hasFlagNamed(release, name)) return `Correct ${written}`;
  const forms = formsIn(release, {name, text: value}).map((form) => `--${form.name}=${form.text}`);
  return forms.length === 0 ? `Remove ${written}` : `Use ${forms.join(' ')} instead of ${written}`;
}

/** What the setting gave on the minor release before, and no other setting gives now. */
function lossOf(setting: ConfigSetting, release: string, flags: UserFlags): string | undefined {
  const {name, value} = setting;
  const before = releaseOfMinorBefore(release);
  if (before === undefined || !hasFlagNamed(before, name) || hasFlagNamed(release, name)) return undefined;
  if (formsIn(release, {name, text: value}).some((form) => flags[form.name]?.includes(form.text))) return undefined;
  return name.includes('enable-v2') && isOn(value) ? 'the v2 API' : protectionOf(setting);
}

function problemsOfMember(config: MemberConfig, release: string): RestartProblem[] {
  const {flags, remarks} = readingOf(config.settings, release);
  return remarks.flatMap(({setting, effect, message}): RestartProblem[] => {
    const remedy = `${remedyOf(setting, release)} (${placeOf(setting)})`;
    if (effect === 'rejected') {
      const what = `etcd ${release} does not start with ${setting.written}: ${message}`;
      return [{condition: undefined, what, advice: `${remedy}, because ${what}`, needsOtherFile: true}];
    }
    const isMeant = countingSettings(config.settings).includes(setting) && !isReferred(setting, config);
    const loss = isMeant ? lossOf(setting, release, flags) : undefined;
    if (loss === undefined) return [];
    const name = `${setting.name}-${effect}-in-${minorOf(release)}`;
    const what = `etcd ${release} ignores ${setting.written}`;
    return [{name, condition: `you rely on ${loss}`, what, advice: `${remedy}, because ${what}`}];
  });
}

/** `releaseOf`: the release that a member runs. Members with the same setting are one problem. */
export function problemsOnOwnRelease(
  configs: readonly MemberConfig[],
  releaseOf: (config: MemberConfig) => string,
): RestartProblem[] {
  const all = configs.flatMap((config) => [
    ...problemsOfMember(config, releaseOf(config)),
    ...problemsOfUrls([config], [releaseOf(config)]),
    ...problemsOfKubeadm(config, releaseOf(config)),
  ]);
  return [...Map.groupBy(all, ({what}) => what).values()].flatMap((same) => same.slice(0, 1));
}

/** No member starts or the cluster cannot go this way, so a simulation would say nothing. */
export const preventsRuns = ({name}: RestartProblem): boolean => name === undefined;
