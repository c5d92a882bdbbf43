// deployment/config/rules.ts: what a release does with each setting of a configuration. etcd: etcdmain's config.parse, flags.SetFlagsFromEnv,
// embed.ConfigFromFile. rules.long.test.ts compares it with real binaries.

import {flagNamed, hasFlagNamed} from '../../server-core/release/flags.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {FLAG_CHANGES} from '../../server-core/release/ledger/flags.ts';
import {START_CHANGES} from '../../server-core/release/ledger/start.ts';
import type {UserFlags} from '../steps/flags.ts';
import {refusalOf} from '../steps/flags.ts';
import {TIMING_FLAGS} from '../steps/refused-values.ts';
import {keyOfFlag, typeOfKey} from './file-keys.ts';
import type {ConfigSetting} from './member-config.ts';

/** `rejected`: the member exits. `warned`: it logs a warning, and starts without the setting. `ignored`: the same without a word. */
export type Effect = 'rejected' | 'warned' | 'ignored';

export interface Remark {
  readonly setting: ConfigSetting;
  readonly effect: Effect;
  /** What etcd logs, or the part of it that all releases share. */
  readonly message?: string;
}

export interface Reading {
  /** The settings that have an effect, as flags. */
  readonly flags: UserFlags;
  /** One for each setting that has none. */
  readonly remarks: readonly Remark[];
}

/** Is it neither empty, false nor zero? */
export const isOn = (value: string): boolean => !/^(|f|false|0+[a-z]*)$/i.test(value);

/** Each member has its own name, addresses and files, and the simulation has others anyway. */
export const isOwnSetting = (name: string): boolean =>
  /^name$|-urls$|-file$|-dir$|^(peer-)?(bind-)?addr$|^initial-cluster|^discovery|^log-(level|outputs?)$/.test(name);

/** The setting that names a configuration file; the flag wins. */
export function configFileOf(settings: readonly ConfigSetting[]): ConfigSetting | undefined {
  const named = settings.filter(({name, value, source}) => name === 'config-file' && value !== '' && source !== 'key');
  return named.findLast(({source}) => source === 'flag') ?? named.at(-1);
}

export const usesFile = (settings: readonly ConfigSetting[]): boolean => settings.some(({source}) => source === 'key');

/** A configuration file turns off all flags and variables. */
export const countingSettings = (settings: readonly ConfigSetting[]): readonly ConfigSetting[] =>
  usesFile(settings) ? settings.filter(({source}) => source === 'key') : settings;

/** Numbers for which etcd takes its default in place of 0. */
const ZERO_IS_DEFAULT = /^(snapshot-count|backend-batch-limit|(experimental-)?snapshot-catchup-entries)$/;

export function readingOf(settings: readonly ConfigSetting[], release: string): Reading {
  const remarks: Remark[] = [];
  const taken = new Map<string, ConfigSetting>();
  for (const setting of settings) {
    const {source, written, name, value} = setting;
    const isReplaced = settings.findLast((one) => one.source === source && one.written === written) !== setting;
    if (name === 'config-file' || (isReplaced && source !== 'flag')) continue;
    const remark = remarkOn(setting, settings, release);
    if (remark !== undefined) remarks.push({setting, ...remark});
    else if (setting.isUnknown === true) taken.delete(name);
    else if (value !== '' || (name === 'auto-compaction-mode' && source !== 'variable')) taken.set(name, setting);
  }
  if (settings.some(({name, isUnknown}) => isUnknown === true && TIMING_FLAGS.includes(name) && !taken.has(name)))
    for (const name of TIMING_FLAGS) taken.delete(name);
  remarks.push(...withoutCompactionMode(taken, release));
  const flagsOf = (): UserFlags =>
    Object.fromEntries(
      [...taken].flatMap(([name, {value}]) => (value === '0' && ZERO_IS_DEFAULT.test(name) ? [] : [[name, value]])),
    );
  for (let refusal = refusalOf(release, flagsOf()); refusal !== undefined; refusal = refusalOf(release, flagsOf())) {
    const {name, message} = refusal;
    const setting = taken.get(name);
    taken.delete(name);
    // 3.6 checks this value on the command line only, and overwrites that of a file.
    if (setting?.source === 'key' && name === 'v2-deprecation') remarks.push({setting, effect: 'ignored'});
    else if (setting !== undefined) {
      const own = setting.source === 'variable' ? message.replace(`flag -${name}`, setting.written) : message;
      remarks.push({setting, effect: 'rejected', message: own});
    }
  }
  return {flags: flagsOf(), remarks};
}

function remarkOn(
  setting: ConfigSetting,
  all: readonly ConfigSetting[],
  release: string,
): Omit<Remark, 'setting'> | undefined {
  const {source, written, name, type} = setting;
  if (source === 'key') {
    if (keyOfFlag(release, name) !== written) return {effect: 'ignored'};
    // Another decoder reads this key, and makes `false` of an `off` without quotes.
    if (name === 'proxy' && type !== 'string')
      return {effect: 'rejected', message: 'unexpected error setting up proxyFlag'};
    return type === typeOfKey(release, name) || setting.isUnknown === true
      ? undefined
      : {effect: 'rejected', message: `cannot unmarshal ${type} into Go struct field`};
  }
  // The command line is parsed before the file is read.
  if (source === 'flag' && !hasFlagNamed(release, name))
    return {effect: 'rejected', message: `flag provided but not defined: -${name}`};
  if (usesFile(all)) {
    const isParsed = source === 'flag' && setting.isUnknown !== true && flagNamed(name)?.kind !== 'string';
    const message = isParsed ? refusalOf(release, {[name]: setting.value})?.message : undefined;
    return message?.startsWith('invalid ') ? {effect: 'rejected', message} : {effect: 'ignored'};
  }
  if (source === 'flag') return undefined;
  if (!hasFlagNamed(release, name)) return {effect: 'warned', message: 'unrecognized environment variable'};
  if (!all.some((one) => one.source === 'flag' && one.name === name)) return undefined;
  const {rejectsDoubleSetting} = switchesOf(START_CHANGES, release);
  return {
    effect: rejectsDoubleSetting ? 'rejected' : 'warned',
    message: `shadowed by corresponding ${rejectsDoubleSetting ? 'command-line ' : ''}flag`,
  };
}

/**
 * From 3.3 to 3.5, `periodic` is the default of the flag only. Without a mode, a number as retention means no compaction, and a duration ends the
 * start. Takes what has no effect out of `taken`. etcd: parseCompactionRetention, v3compactor.New.
 */
function withoutCompactionMode(taken: Map<string, ConfigSetting>, release: string): Remark[] {
  const {retentionIsDuration, requiresCompactionMode} = switchesOf(FLAG_CHANGES, release);
  const [mode, retention] = [taken.get('auto-compaction-mode'), taken.get('auto-compaction-retention')];
  const isEmpty = mode === undefined ? retention?.source === 'key' : mode.value === '';
  if (!isEmpty || !retentionIsDuration || requiresCompactionMode) return [];
  taken.delete('auto-compaction-mode');
  taken.delete('auto-compaction-retention');
  if (retention === undefined || !isOn(retention.value)) return [];
  if (/^\d+$/.test(retention.value)) return [{setting: retention, effect: 'ignored'}];
  return [{setting: retention, effect: 'rejected', message: 'unsupported compaction mode'}];
}
