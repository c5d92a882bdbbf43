// deployment/plan/setting-words.ts: a flag as the user's files write it. A configuration file turns flags off,
// and a flag next to its variable ends the member, so a plan must not name the flag for those.
import {usualSource} from '../config/changed-config.ts';
import {newSetting, settingText} from '../config/edit.ts';
import type {ConfigSetting, MemberConfig} from '../config/member-config.ts';
import {countingSettings} from '../config/rules.ts';
import type {FlagStep} from '../steps/flags.ts';

/** Of `--name` or `--name=value`. */
function partsOf(flag: string): {name: string; value: string} {
  const [, name = '', value = 'true'] = /^--([^=]*)(?:=(.*))?$/s.exec(flag) ?? [];
  return {name, value};
}

const settingOf = (flag: string, {settings}: MemberConfig): ConfigSetting | undefined =>
  countingSettings(settings).findLast(({name}) => name === partsOf(flag).name);

/** `replaced`: the flag whose place it takes. */
export function writtenIn(config: MemberConfig | undefined, release: string, flag: string, replaced = flag): string {
  if (config === undefined) return flag;
  const source = settingOf(replaced, config)?.source ?? usualSource(config);
  const {name, value} = partsOf(flag);
  const setting = source === 'flag' ? undefined : newSetting(source, release, name, value);
  return setting === undefined ? flag : settingText(setting);
}

export function changeIn(config: MemberConfig | undefined, change: FlagStep): FlagStep {
  const {release, removed, replaced, by} = change;
  const present = (flag: string): string => {
    const setting = config && settingOf(flag, config);
    return setting === undefined || setting.source === 'flag' ? flag : setting.written;
  };
  return {
    ...change,
    removed: removed.map(present),
    replaced: replaced.map(present),
    by: by.map((flag) => writtenIn(config, release, flag, replaced[0])),
  };
}
