// cli/upgrade/unknown-flags.ts: the flags of a release that etcdsim does not know. Only its binary can judge them.
// Guarantee: the tables of another release reject no setting of a member that runs such a release.
import {spawnSync} from 'node:child_process';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {nameOfUnknown} from '../../commands/upgrade/unknown-releases.ts';
import {type MemberConfig, placeOf, type Unjudged} from '../../deployment/config/member-config.ts';
import type {RestartProblem} from '../../deployment/config/restart-problems.ts';
import {readingOf} from '../../deployment/config/rules.ts';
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

const flagsIn = ({settings}: MemberConfig): FlagForm[] =>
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

export interface OnUnknownRelease {
  /** Without the settings that the model would reject. */
  readonly configs: readonly MemberConfig[];
  readonly problems: readonly RestartProblem[];
  readonly unjudged: readonly Unjudged[];
}

/** `present`: the release of the members whose files name none. `isChanged`: these are the files after a change. */
export function onOwnRelease(
  given: readonly MemberConfig[],
  present: string | undefined,
  builds: Builds,
  isChanged: boolean,
): OnUnknownRelease {
  const all = given.map((config): OnUnknownRelease => {
    const {release = present} = config;
    if (release === undefined || !isNewerThanTables(release)) return {configs: [config], problems: [], unjudged: []};
    const rejected = readingOf(config.settings, release).remarks.filter(({effect}) => effect === 'rejected');
    const settings = config.settings.filter((one) => !rejected.some(({setting}) => setting === one));
    const file = fileOf(release, builds);
    const problems = file === undefined ? [] : problemsOn(release, file, flagsIn(config));
    // A binary has judged only the names of flags and gates, and not what a change of them does.
    const open = rejected.filter(
      ({setting, message = ''}) =>
        file === undefined || isChanged || setting.source !== 'flag' || !/not defined|unrecognized/.test(message),
    );
    const unjudged = open.map(({setting}) => ({
      name: nameOfUnknown(release),
      text: `${placeOf(setting)}: ${modelOf(release)} would not start with ${setting.written}, and this etcdsim does not know ${release}`,
    }));
    return {configs: [{...config, settings}], problems, unjudged};
  });
  return {
    configs: all.flatMap(({configs}) => configs),
    problems: all.flatMap(({problems}) => problems),
    unjudged: all.flatMap(({unjudged}) => unjudged),
  };
}

/** What the binaries of the releases that are still to come reject of these flags, after the changes that the steps make. */
export function problemsOfLaterReleases(
  releases: readonly string[],
  configs: readonly MemberConfig[],
  own: readonly FlagForm[],
  builds: Builds,
): RestartProblem[] {
  return releases.filter(isNewerThanTables).flatMap((release) => {
    const file = fileOf(release, builds);
    const forms = [...configs.flatMap(flagsIn), ...own].flatMap((form) => formsIn(release, form));
    return file === undefined ? [] : problemsOn(release, file, forms);
  });
}
