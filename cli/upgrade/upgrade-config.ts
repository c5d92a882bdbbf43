// cli/upgrade/upgrade-config.ts: the options --config, --before and --flags of `upgrade`.

import {InputError} from '../../base/input-error.ts';
import {withOwnKeys} from '../../cluster/setup/token-key.ts';
import {readImageFacts} from '../../deployment/binaries/image-facts.ts';
import {type ConfiguredCluster, clustersOf} from '../../deployment/config/clusters.ts';
import type {SurveyedDocument} from '../../deployment/config/documents.ts';
import type {ConfigChoices, ConfigFile, MemberConfig} from '../../deployment/config/member-config.ts';
import type {ConfigFlags} from '../../deployment/config/on-route.ts';
import {flagsOfConfigs} from '../../deployment/config/on-route.ts';
import {filesAt, readConfigs, surveyOf} from '../../deployment/config/read-config.ts';
import {shownValue} from '../../deployment/config/secrets.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import {requireFlags} from '../../deployment/steps/flags.ts';
import {flagsInWords, wordsOfFlags} from '../options/flag-words.ts';
import type {Builds} from './upgrade-binaries.ts';

export interface ConfigGiven {
  readonly config?: readonly string[];
  readonly before?: readonly string[];
  readonly flags?: string;
  readonly rehearse?: boolean;
  readonly to?: string;
  readonly acceptedConfig?: readonly string[];
}

/** With --config-file, the other flags have no effect, and --flags is a configuration like the others. */
export const namesFile = (flags: string): boolean => /(^|\s)--?config-file[=\s]/.test(flags);

/** `builds`: those of --binary, which can come from images. */
function choicesOf({to, acceptedConfig = []}: ConfigGiven, builds: Builds): ConfigChoices {
  const images = builds.flatMap(([release, {file}]) => {
    const facts = readImageFacts(file);
    return facts === undefined ? [] : [[release, facts] as const];
  });
  return {
    targetImage: to?.includes(':') === true ? to.trim() : undefined,
    images: Object.fromEntries(images),
    harmless: acceptedConfig,
  };
}

const filesInFlags = ({flags = ''}: ConfigGiven): ConfigFile[] =>
  namesFile(flags) ? [{path: '--flags', form: 'command-line', text: `${flags}\n`}] : [];

/** For a command about one cluster. Throws InputError. */
export const configsGiven = (given: ConfigGiven): MemberConfig[] =>
  readConfigs(given.config ?? [], filesInFlags(given), choicesOf(given, []));

export interface Deployed {
  /** Also those that cannot be examined. */
  readonly clusters: readonly ConfiguredCluster[];
  readonly documents: readonly SurveyedDocument[];
}

/** That of --config. Throws InputError. */
export function deployedAfter(given: ConfigGiven, builds: Builds = []): Deployed {
  const files = filesAt(given.config ?? [], filesInFlags(given));
  const {documents, configs, unexamined, refusals} = surveyOf(files, true, choicesOf(given, builds));
  const [first, second] = unexamined;
  // A mistake in the only cluster hides no other result.
  if (configs.length === 0 && second === undefined && first?.isRejected === true) throw new InputError(first.reason);
  const refusal = refusals.find(({hasUnexamined}) => !hasUnexamined);
  if (refusal !== undefined) throw new InputError(refusal.message);
  return {clusters: clustersOf(configs, unexamined), documents};
}

/** That of --before. A change can add the first cluster, so these files need not have one. Throws InputError. */
export function deployedBefore(given: ConfigGiven, builds: Builds): Deployed {
  try {
    const files = filesAt(given.before ?? []);
    // A command that has failed leaves such a file, and every cluster would then count as new.
    const blank = files.find(({text}) => text.trim() === '');
    if (blank !== undefined)
      throw new InputError(`${blank.path}: is empty; if there was no cluster before, give a file with the line ---`);
    const {documents, configs, unexamined, refusals} = surveyOf(files, true, choicesOf(given, builds));
    const refusal = refusals.find(({isUnknownForm}) => isUnknownForm);
    if (refusal !== undefined) throw new InputError(refusal.message);
    return {clusters: clustersOf(configs, unexamined), documents};
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`--before ${error.message.replace(/^--config /, '')}`);
  }
}

/** The flags of a file with those of --flags. */
export function completeFlags(flags: UserFlags, given: ConfigGiven): UserFlags {
  const token = flags['auth-token'];
  // No user should have to copy a private key for a simulation. Real servers need the files.
  const withKeys = token === undefined || given.rehearse === true ? {} : {'auth-token': withOwnKeys(token)};
  return {...flags, ...withKeys, ...ownFlags(given)};
}

/** The flags of the simulation; those of --flags replace those of --config. `releases` begins with the present one. Throws InputError. */
export function flagsGiven(
  {flags: text = '', rehearse = false}: ConfigGiven,
  configs: readonly MemberConfig[],
  releases: readonly string[],
): Pick<ConfigFlags, 'flags'> &
  Partial<ConfigFlags> & {readonly probes?: readonly string[]; readonly ofMembers?: readonly UserFlags[]} {
  const own = ownFlags({flags: text});
  requireFlags(releases[0] ?? '', own);
  if (configs.length === 0) return {flags: own};
  const {flags, commandLine, ofMembers} = flagsOfConfigs(configs, releases);
  const complete = (some: UserFlags): UserFlags => completeFlags(some, {flags: text, rehearse});
  const probes = [...new Set(configs.flatMap((config) => config.probes))];
  return {
    flags: complete(flags),
    commandLine: complete(commandLine),
    ...(configs.length > 1 && {ofMembers: ofMembers.map(complete)}),
    ...(probes.length > 0 && {probes}),
  };
}

/** Where the members' logs are, on their own machines. */
export const walDirsGiven = ({flags = ''}: ConfigGiven, configs: readonly MemberConfig[]): string[] =>
  [ownFlags({flags})['wal-dir'], ...configs.map(({walDir}) => walDir)].flatMap((dir) => dir ?? []);

/** Flags as on etcd's command line: `etcd --quota-backend-bytes=100000000 --name m1 --pre-vote`. */
export const ownFlags = ({flags = ''}: ConfigGiven): UserFlags =>
  namesFile(flags) ? {} : flagsInWords(wordsOfFlags(flags), shownValue);
