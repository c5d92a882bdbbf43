// deployment/config/data-place.ts: where etcd keeps its data, also if no setting says so.
import {posix} from 'node:path';
import type {UserFlags} from '../steps/flags.ts';
import type {KnownImage} from './images.ts';
import {imageOf} from './images.ts';
import type {ConfigSetting, Environment, MemberConfig} from './member-config.ts';
import {countingSettings, usesFile} from './rules.ts';

/** What the image sets and the file does not. `settings`: those that count, here and below. */
export function defaultsOf({start}: Environment, settings: readonly ConfigSetting[], image: KnownImage): UserFlags {
  const all = {...(start === 'entry-point' ? {} : image.ofEntryPoint), ...image.variables};
  const isOpen = ([name]: readonly [string, string]): boolean => settings.every((one) => one.name !== name);
  return usesFile(settings) ? {} : Object.fromEntries(Object.entries(all).filter(isOpen));
}

/** Undefined: that is not known, and the image can have a volume of its own. An unknown name of the member keeps its `$`. */
export function dataDirOf(
  environment: Environment,
  settings: readonly ConfigSetting[],
  image: KnownImage,
): string | undefined {
  const [set, name] = ['data-dir', 'name'].map((wanted) => settings.findLast((one) => one.name === wanted));
  const dir = set?.value || defaultsOf(environment, settings, image)['data-dir'];
  if (dir?.startsWith('/') === true) return dir;
  // An entry point that is not known can set it.
  const isDirect = environment.start === 'entry-point' || image.takes !== undefined;
  const folder = environment.workingDir ?? image.workingDir;
  if (set?.isUnknown === true || folder === undefined || (dir === undefined && !isDirect)) return undefined;
  return posix.join(folder, dir ?? `${name?.value ?? 'default'}.etcd`);
}

/** As the member of that release sees it. Undefined: it runs in no container, or the path is not known. */
export const dataDirInside = (
  {environment, settings, image, choices}: MemberConfig,
  release: string,
): string | undefined =>
  image && dataDirOf(environment, countingSettings(settings), imageOf(image.name, release, choices.images));

/** Does a new container begin without the data? `images`: each that it can have. */
export const losesData = (
  environment: Environment,
  settings: readonly ConfigSetting[],
  images: readonly KnownImage[],
): boolean =>
  images
    .map((image) => dataDirOf(environment, settings, image))
    .every((dir) => dir !== undefined && environment.isKept?.(dir) === false);
