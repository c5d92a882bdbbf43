// cli/upgrade/unknown-flags.ts: the flags of a release that etcdsim does not know. Only its binary can judge them.
// Guarantee: the tables of another release reject no setting of a member that runs such a release.
import {spawnSync} from 'node:child_process';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {nameOfUnknown} from '../../commands/upgrade/unknown-releases.ts';
import {type ConfigSetting, type MemberConfig, placeOf, type Unjudged} from '../../deployment/config/member-config.ts';
import type {RestartProblem} from '../../deployment/config/restart-problems.ts';
import {readingOf} from '../../deployment/config/rules.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import {type FlagForm, formsIn, formsOf} from '../../server-core/release/flag-forms.ts';
import {numbersOf} from '../../server-core/release/release.ts';
import {isNewerThanTables, modelOf} from '../../server-core/release/released.ts';
import type {Builds} from './upgrade-binaries.ts';

const ANSWER_MS = 60_000;

/** The tag of an image can have the numbers of a pre-release. */
const fileOf = (release: string, builds: Builds): string | undefined =>
  (builds.find(([name]) => name === release) ?? builds.find(([name]) => numbersOf(name) === release))?.[1].file;

/**
 * etcd parses its command line before it prints its version, and then exits. Undefined: it knows the flag or the gate.
 * Throws InputError if the binary gives no answer.
 */
function refusalBy(file: string, {name, text}: FlagForm): string | undefined {
  const {status, stderr} = spawnSync(file, [`--${name}=${text}`, '--version'], {
    env: {},
    encoding: 'utf8',
    timeout: ANSWER_MS,
  });
  const refusal = /flag provided but not defined: \S+|unrecognized feature gate: \w+/.exec(stderr ?? '')?.[0];
  // A value can have variables that only the member's start fills in.
  const rejectsOnlyValue = name !== 'feature-gates' && /^invalid (?:boolean )?value /.test(stderr ?? '');
  if (refusal !== undefined || status === 0 || rejectsOnlyValue) return refusal;
  throw new InputError(printable(`${file}: has not said whether it knows --${name}; try that flag with --version`));
}

const OPTION = '--flags';

const settingsOf = (flags: UserFlags): ConfigSetting[] =>
  Object.entries(flags).map(([name, value]) => ({
    source: 'flag',
    written: `--${name}`,
    name,
    value,
    path: OPTION,
    line: 1,
    span: undefined,
  }));

const whereIs = (setting: ConfigSetting): string => (setting.path === OPTION ? OPTION : placeOf(setting));

const flagsIn = (settings: readonly ConfigSetting[]): FlagForm[] =>
  settings.filter(({source}) => source === 'flag').flatMap(({name, value}) => formsOf({[name]: value}));

function problemsOn(release: string, file: string, forms: readonly FlagForm[]): RestartProblem[] {
  const distinct = new Map(forms.map((form) => [form.name === 'feature-gates' ? form.text : form.name, form]));
  return [...distinct.values()].flatMap((form): RestartProblem[] => {
    const message = refusalBy(file, form);
    const what = `your binary of ${release} does not start with --${form.name}: ${message}`;
    const advice = `Remove ${form.name === 'feature-gates' ? `the gate ${form.text}` : `--${form.name}`}, because ${what}`;
    return message === undefined ? [] : [{condition: undefined, what, advice, needsOtherFile: true}];
  });
}

interface Judged {
  /** The settings that the model would reject. No run has them. */
  readonly dropped: readonly ConfigSetting[];
  readonly problems: readonly RestartProblem[];
  readonly unjudged: readonly Unjudged[];
}

export interface OnUnknownRelease extends Judged {
  /** Without `dropped`. */
  readonly configs: readonly MemberConfig[];
  readonly flags: UserFlags;
}

function judged(
  settings: readonly ConfigSetting[],
  release: string | undefined,
  builds: Builds,
  isChanged: boolean,
): Judged {
  if (release === undefined || !isNewerThanTables(release)) return {dropped: [], problems: [], unjudged: []};
  const rejected = readingOf(settings, release).remarks.filter(({effect}) => effect === 'rejected');
  const file = fileOf(release, builds);
  // A binary has judged only the names of flags and gates, and not what a change of them does.
  const open = rejected.filter(
    ({setting, message = ''}) =>
      file === undefined || isChanged || setting.source !== 'flag' || !/not defined|unrecognized/.test(message),
  );
  return {
    dropped: rejected.map(({setting}) => setting),
    problems: file === undefined ? [] : problemsOn(release, file, flagsIn(settings)),
    unjudged: open.map(({setting}) => ({
      name: nameOfUnknown(release),
      text: `${whereIs(setting)}: ${modelOf(release)} would not start with ${setting.written}, and this etcdsim does not know ${release}`,
    })),
  };
}

/**
 * `own`: the flags of --flags. `present`: their release, and that of the members whose files name none. `isChanged`: these
 * are the files after a change.
 */
export function onOwnRelease(
  given: readonly MemberConfig[],
  own: UserFlags,
  present: string | undefined,
  builds: Builds,
  isChanged: boolean,
): OnUnknownRelease {
  const ofOwn = judged(settingsOf(own), present, builds, false);
  const all = [ofOwn, ...given.map(({settings, release = present}) => judged(settings, release, builds, isChanged))];
  const dropped = all.flatMap((one) => one.dropped);
  const isKept = (setting: ConfigSetting): boolean => !dropped.includes(setting);
  return {
    configs: given.map((one) => (one.settings.every(isKept) ? one : {...one, settings: one.settings.filter(isKept)})),
    flags: Object.fromEntries(Object.entries(own).filter(([name]) => ofOwn.dropped.every((one) => one.name !== name))),
    dropped,
    problems: all.flatMap(({problems}) => problems),
    unjudged: all.flatMap(({unjudged}) => unjudged),
  };
}

/** A known release needs no binary, and no run shows what it does with a setting that was dropped. */
const problemsOnKnown = (release: string, dropped: readonly ConfigSetting[]): RestartProblem[] =>
  dropped.flatMap((setting) =>
    readingOf([setting], release)
      .remarks.filter(({effect}) => effect === 'rejected')
      .map(({message}) => {
        const what = `etcd ${release} does not start with ${setting.written}: ${message}`;
        const advice = `Correct or remove ${setting.written} (${whereIs(setting)}), because ${what}`;
        return {condition: undefined, what, advice, needsOtherFile: true};
      }),
  );

/** What the releases that are still to come reject of these settings, after the changes that the steps make. */
export function problemsOfLaterReleases(
  releases: readonly string[],
  {configs, flags, dropped}: Pick<OnUnknownRelease, 'configs' | 'flags' | 'dropped'>,
  builds: Builds,
): RestartProblem[] {
  const forms = flagsIn([...configs.flatMap(({settings}) => settings), ...settingsOf(flags)]);
  return releases.flatMap((release) => {
    if (!isNewerThanTables(release)) return problemsOnKnown(release, dropped);
    const file = fileOf(release, builds);
    const kept = forms.flatMap((form) => formsIn(release, form));
    return file === undefined ? [] : problemsOn(release, file, [...kept, ...flagsIn(dropped)]);
  });
}
