// deployment/config/change/settings.ts: accounts for each setting that a change gives another value.
// Guarantee: it is judged by a rule here, is tried in runs, is in the table of harmless ones, or is reported.
import {flagsWith, formsIn, formsOf} from '../../../server-core/release/flag-forms.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {type UserFlags, uncheckedFlags} from '../../steps/flags.ts';
import {dataDirInside} from '../data-place.ts';
import {type MemberConfig, placeOf, type Unjudged} from '../member-config.ts';
import type {RestartProblem} from '../restart-problems.ts';
import {countingSettings, isOn, isOwnSetting, readingOf} from '../rules.ts';
import {type Judgement, judgeAddresses} from './addresses.ts';
import {isHarmless} from './harmless.ts';
import {isCompared} from './members.ts';

/** The settings that have an effect, as the release `writtenFor` has them. An unknown value keeps its variables. */
function flagsOf({settings, release = ''}: MemberConfig, writtenFor: string): UserFlags {
  const unknown = countingSettings(settings).filter((one) => one.isUnknown === true && hasFlagNamed(release, one.name));
  const flags = {
    ...readingOf(settings, release).flags,
    ...Object.fromEntries(unknown.map(({name, value}) => [name, value])),
  };
  const forms = formsOf(flags).flatMap((form) => formsIn(writtenFor, form));
  return flagsWith(forms.toSorted((a, b) => a.text.localeCompare(b.text)));
}

function judgeStorage(before: MemberConfig, after: MemberConfig): Judgement {
  const placeOfFolder = (member: MemberConfig, flag: string): string | undefined => {
    const set = countingSettings(member.settings).findLast(({name}) => name === flag)?.value || undefined;
    const inside = flag === 'data-dir' ? (dataDirInside(member, member.release ?? '') ?? set) : set;
    const plain = inside?.replace(/(?<=.)\/+$/, '');
    return plain && (member.environment.storageOf?.(plain) ?? plain);
  };
  const folders = [
    ['data-dir', 'the data directory', 'its default'],
    ['wal-dir', 'the folder of the WAL', 'the data directory'],
  ] as const;
  const problems = folders.flatMap(([flag, folder, usual]): RestartProblem[] => {
    const [old = usual, next = usual] = [before, after].map((member) => placeOfFolder(member, flag));
    const isOnNoVolume = flag === 'data-dir' && after.losesData;
    if (old === next || isOnNoVolume) return [];
    const what = `${folder} changes from ${old} to ${next}`;
    const advice = `For one member at a time, stop it, copy its files to the new place, and start it with the change. Or it starts without its data: ${what}`;
    return [{name: `${flag}-changes`, condition: 'the data does not move with the path', what, advice}];
  });
  return {problems, judged: folders.map(([flag]) => flag)};
}

/** Runs have little data and small requests, so they pass with almost any value. etcd: embed/config.go has the defaults. */
const LIMITS = [
  {
    flag: 'quota-backend-bytes',
    usual: 2 * 1024 ** 3,
    condition: 'the database has more bytes than',
    effect: 'the cluster raises NOSPACE and takes no writes',
  },
  {
    flag: 'max-request-bytes',
    usual: 1.5 * 1024 ** 2,
    condition: 'a request has more bytes than',
    effect: 'such requests fail',
  },
  {
    flag: 'max-txn-ops',
    usual: 128,
    condition: 'a transaction has more operations than',
    effect: 'such transactions fail',
  },
] as const;

function problemsOfLimits(olds: UserFlags, news: UserFlags): RestartProblem[] {
  return LIMITS.flatMap(({flag, usual, condition, effect}): RestartProblem[] => {
    const [old = usual, next = usual] = [olds, news].map((flags) => {
      const value = Number(flags[flag] ?? usual);
      // Only the quota has meanings for 0 and below: the default, and no limit.
      return flag !== 'quota-backend-bytes' || value > 0 ? value : value === 0 ? usual : value * -Infinity;
    });
    if (!(next < old)) return [];
    const what = `--${flag} falls from ${old} to ${next}`;
    return [{name: `lower-${flag}`, condition: `${condition} ${next}`, what, advice: `${what}, and then ${effect}`}];
  });
}

function judgeForcedStart(olds: UserFlags, news: UserFlags): Judgement {
  const flag = 'force-new-cluster';
  const what = `with ${flag}, each member that starts becomes a cluster of its own`;
  const problem = {
    name: 'forces-new-cluster',
    condition: 'this is no recovery of one member',
    what,
    advice: `Remove ${flag}: ${what}`,
  };
  return {problems: isOn(news[flag] ?? '') && !isOn(olds[flag] ?? '') ? [problem] : [], judged: [flag]};
}

/** The model takes these, but what they do depends on files or programs that no run has. */
const BEYOND_RUNS = /^(?:auth-token|enable-grpc-gateway|enable-v2|unsafe-no-fsync|log.*|proxy.*)$/;

export interface SettingDifferences {
  readonly problems: readonly RestartProblem[];
  readonly unjudged: readonly Unjudged[];
  /** The names of all that differ, and of those among them that runs can try. */
  readonly changed: readonly string[];
  readonly tried: readonly string[];
}

/** Of one member, with its release on each side. */
export function settingDifferences(before: MemberConfig, after: MemberConfig): SettingDifferences {
  const {release = ''} = after;
  const [olds, news] = [flagsOf(before, release), flagsOf(after, release)];
  const changed = Object.keys({...olds, ...news}).filter((name) => olds[name] !== news[name]);
  const rules = [judgeStorage(before, after), judgeAddresses(olds, news), judgeForcedStart(olds, news)];
  const settingsNamed = (wanted: string) => [...after.settings, ...before.settings].filter(({name}) => name === wanted);
  const isRejected = (name: string): boolean =>
    readingOf(after.settings, release).remarks.some(
      ({setting, effect}) => effect === 'rejected' && setting.name === name,
    );
  const rest = changed.filter((name) => {
    const context = {
      before: olds[name],
      after: news[name],
      key: name,
      isNewObject: false,
      usesHostPath: false,
      isSelectedBy: () => false,
    };
    const isElsewhere = isRejected(name) || !settingsNamed(name).every(isCompared);
    return !isElsewhere && !rules.some(({judged}) => judged.includes(name)) && !isHarmless(`flag ${name}`, context);
  });
  const isSimulated = (name: string): boolean =>
    !isOwnSetting(name) &&
    settingsNamed(name).every(({isUnknown}) => isUnknown !== true) &&
    [olds[name], news[name]].every(
      (value) => value === undefined || uncheckedFlags(release, {[name]: value}).length === 0,
    );
  const unjudged = rest
    .filter((name) => !isSimulated(name) || BEYOND_RUNS.test(name))
    .map((name): Unjudged => {
      const [setting = {path: after.path, line: 1, written: `--${name}`}] = settingsNamed(name);
      const verb = olds[name] === undefined ? 'adds' : news[name] === undefined ? 'removes' : 'alters';
      return {
        name: `flag-${name}`,
        text: `${placeOf(setting)}: the change ${verb} ${setting.written}, whose effect no run shows`,
      };
    });
  const problems = [...rules.flatMap((rule) => rule.problems), ...problemsOfLimits(olds, news)];
  return {problems, unjudged, changed, tried: rest.filter(isSimulated)};
}
