// deployment/config/stray-secrets.ts: hides a value from a Secret that is invalid for its flag.
// It is probably a password under a wrong key, and etcd's message about it would quote it.
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {newestOf, PLAYABLE_MINORS} from '../../server-core/release/released.ts';
import type {ConfigSetting} from './member-config.ts';
import {readingOf} from './rules.ts';
import {HIDDEN} from './secrets.ts';

/** A release can reject these only for their size, or together with another setting. */
const WELL_FORMED = /^(?:\d+|true|false|)$/;

function isInvalid(setting: ConfigSetting, all: readonly ConfigSetting[]): boolean {
  const {name, value} = setting;
  if (WELL_FORMED.test(value)) return false;
  if (/-urls$|^initial-cluster$/.test(name)) return !value.includes('://');
  const isRejectedBy = (release: string): boolean =>
    readingOf(all, release).remarks.some((one) => one.setting === setting && one.effect === 'rejected');
  const releases = PLAYABLE_MINORS.map((minor) => newestOf(minor)).filter((release) => hasFlagNamed(release, name));
  // Old releases check fewer values.
  return releases.slice(-1).some(isRejectedBy);
}

/** A secret can be a part of a value, and a value can be a part of a secret file. */
export const withoutStraySecrets = (settings: readonly ConfigSetting[], secrets: readonly string[]): ConfigSetting[] =>
  settings.map((setting) => {
    const isSecret = secrets.some(
      (text) => text !== '' && (setting.value.includes(text) || text.includes(setting.value)),
    );
    return isSecret && isInvalid(setting, settings) ? {...setting, value: HIDDEN} : setting;
  });
