// deployment/config/references.ts: variables from which other settings take their values, as in `--name=${ETCD_NAME}`.
// Removing one would empty the flag, so it gets a name that etcd ignores.
import type {Edit} from './edit.ts';
import type {ConfigFile, ConfigSetting, MemberConfig, Span} from './member-config.ts';

const PREFIX = 'ARG_';

export const freeName = ({written}: ConfigSetting): string => `${PREFIX}${written}`;

/** In a Compose file, a single `$` means a variable of the host. */
const referenceTo = ({written}: ConfigSetting, {form}: ConfigFile): RegExp =>
  new RegExp(`(?<=\\$${form === 'compose' ? '\\$' : ''}[{(]?)${RegExp.escape(written)}\\b`, 'g');

export const isReferred = (setting: ConfigSetting, {files}: Pick<MemberConfig, 'files'>): boolean =>
  setting.source === 'variable' && files.some((file) => referenceTo(setting, file).test(file.text));

/** Of the place that sets it. */
export const renaming = (text: string, setting: ConfigSetting, {start, end}: Span): Edit => ({
  start,
  end,
  text: text.slice(start, end).replace(setting.written, freeName(setting)),
});

export const withNewReferences = (file: ConfigFile, renamed: readonly ConfigSetting[]): string =>
  renamed.reduce((text, setting) => text.replace(referenceTo(setting, file), freeName(setting)), file.text);

/** The settings that were not outdated, and that have another value in the changed files. */
export function harmedIn(
  changed: MemberConfig,
  before: readonly ConfigSetting[],
  outdated: readonly ConfigSetting[],
): ConfigSetting[] {
  const isKept = ({source, written, value, isUnknown}: ConfigSetting): boolean =>
    changed.settings.some(
      (one) =>
        one.source === source &&
        one.written === written &&
        (one.value === value || (isUnknown === true && one.value.replaceAll(PREFIX, '') === value)),
    );
  return before.filter((one) => !outdated.includes(one) && !isKept(one));
}
