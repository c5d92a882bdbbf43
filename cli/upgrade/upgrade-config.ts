// cli/upgrade/upgrade-config.ts: the options --config and --flags of `upgrade`.
import {withOwnKeys} from '../../cluster/setup/token-key.ts';
import {readImageFacts} from '../../deployment/binaries/image-facts.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import type {ConfigFlags} from '../../deployment/config/on-route.ts';
import {flagsOfConfigs} from '../../deployment/config/on-route.ts';
import {readConfigs} from '../../deployment/config/read-config.ts';
import {shownValue} from '../../deployment/config/secrets.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import {requireFlags} from '../../deployment/steps/flags.ts';
import {flagsInWords, wordsOfFlags} from '../options/flag-words.ts';
import type {Builds} from './upgrade-binaries.ts';

export interface ConfigGiven {
  readonly config?: readonly string[];
  readonly flags?: string;
  readonly check?: boolean;
  readonly to?: string;
  readonly harmless?: readonly string[];
}

/** With --config-file, the other flags have no effect, and --flags is a configuration like the others. */
const namesFile = (flags: string): boolean => /(^|\s)--?config-file[=\s]/.test(flags);

/** `builds`: those of --binary, which can come from images. */
export function configsGiven(
  {config = [], flags = '', to, harmless = []}: ConfigGiven,
  builds: Builds = [],
): MemberConfig[] {
  const images = builds.flatMap(([release, {file}]) => {
    const facts = readImageFacts(file);
    return facts === undefined ? [] : [[release, facts] as const];
  });
  const choices = {
    targetImage: to?.includes(':') === true ? to.trim() : undefined,
    images: Object.fromEntries(images),
    harmless,
  };
  return readConfigs(
    config,
    namesFile(flags) ? [{path: '--flags', form: 'command-line', text: `${flags}\n`}] : [],
    choices,
  );
}

/** The flags of the simulation; those of --flags replace those of --config. `releases` begins with the present one. Throws InputError. */
export function flagsGiven(
  {flags: text = '', check = false}: ConfigGiven,
  configs: readonly MemberConfig[],
  releases: readonly string[],
): Pick<ConfigFlags, 'flags'> & Partial<ConfigFlags> & {readonly probes?: readonly string[]} {
  const own = ownFlags({flags: text});
  requireFlags(releases[0] ?? '', own);
  if (configs.length === 0) return {flags: own};
  const {flags, commandLine} = flagsOfConfigs(configs, releases);
  // No user should have to copy a private key for a simulation. Real servers need the files.
  const complete = (some: UserFlags): UserFlags => {
    const token = some['auth-token'];
    return {...some, ...(token === undefined || check ? {} : {'auth-token': withOwnKeys(token)}), ...own};
  };
  const probes = [...new Set(configs.flatMap((config) => config.probes))];
  return {flags: complete(flags), commandLine: complete(commandLine), ...(probes.length > 0 && {probes})};
}

/** Where the members' logs are, on their own machines. */
export const walDirsGiven = ({flags = ''}: ConfigGiven, configs: readonly MemberConfig[]): string[] =>
  [ownFlags({flags})['wal-dir'], ...configs.map(({walDir}) => walDir)].flatMap((dir) => dir ?? []);

/** Flags as on etcd's command line: `etcd --quota-backend-bytes=100000000 --name m1 --pre-vote`. */
export const ownFlags = ({flags = ''}: ConfigGiven): UserFlags =>
  namesFile(flags) ? {} : flagsInWords(wordsOfFlags(flags), shownValue);
