// deployment/config/changed-config.ts: the configuration that a member needs for another release, and what that release does with the unchanged one.
import {must} from '../../base/assert.ts';
import {tlsRefusal} from '../../cluster/clients/tls/flag-conflicts.ts';
import {flagsWith} from '../../server-core/release/flag-forms.ts';
import type {UserFlags} from '../steps/flags.ts';
import {formsByFlag, refusalOf} from '../steps/flags.ts';
import type {FileDiff} from './diff.ts';
import {diffOf} from './diff.ts';
import type {Edit, NewSetting} from './edit.ts';
import {addition, edited, newSetting, removal, replacement, sectionOf, settingText} from './edit.ts';
import {typeOfKey} from './file-keys.ts';
import type {ImageChange} from './image-change.ts';
import {imageChangeOf} from './image-change.ts';
import type {ConfigSetting, MemberConfig, Source} from './member-config.ts';
import {readAgain} from './read-config.ts';
import {freeName, harmedIn, isReferred, renaming, withNewReferences} from './references.ts';
import type {Remark} from './rules.ts';
import {countingSettings, isOn, readingOf, usesFile} from './rules.ts';
import {HIDDEN} from './secrets.ts';

export interface WantedChange {
  readonly from: string;
  readonly to: string;
  /** Flags by name, without dashes. They replace settings of the same name. */
  readonly added?: UserFlags;
  readonly removed?: readonly string[];
}

/** What the new release does with a setting of the unchanged configuration. */
export interface SettingChange extends Remark {
  /** What takes its place, as it is written in this form: `ETCD_FEATURE_GATES=InitialCorruptCheck=true`. Empty: it is removed. */
  readonly by: readonly string[];
  /** The protection that a member loses without the change, although it starts. */
  readonly loses?: string;
  /** The variable stays under this name, because other settings take their values from it. */
  readonly renamedTo?: string;
}

/** A setting with which a member exits or loses a protection. Flags of a command line are not here: the simulation shows what they do. */
export interface ConfigProblem extends SettingChange {
  readonly release: string;
}

export interface ChangedConfig {
  readonly from: string;
  readonly to: string;
  /** For the next change. */
  readonly config: MemberConfig;
  /** Of `config.path`, with secrets: never print it. */
  readonly text: string;
  /** Of all files; empty if nothing changes. */
  readonly diff: string;
  readonly diffs: readonly FileDiff[];
  readonly rejected: readonly SettingChange[];
  readonly warned: readonly SettingChange[];
  readonly ignored: readonly SettingChange[];
  /** Settings that the old release ignores, and that have an effect in the new one. */
  readonly awakened: readonly ConfigSetting[];
  /** Changes that the diff lacks, because their place in the text is not known: `add --max-learners=2`. */
  readonly byHand: readonly string[];
  /** Settings that should stay as they are, and that the diff would change. */
  readonly harmed: readonly ConfigSetting[];
  readonly image: ImageChange;
  /** JSON has no text of a file. */
  readonly toJSON: () => object;
}

const PROTECTIONS: readonly (readonly [RegExp, string])[] = [
  [/initial-corrupt-check|InitialCorruptCheck=[t1]/i, 'the check for corruption at each start'],
  [/corrupt-check-time/, 'the periodic check for corruption'],
  [/compact-hash-check-enabled|CompactHashCheck=[t1]/i, 'the comparison of hashes after compactions'],
  [/lease-checkpoint|LeaseCheckpoint\w*=[t1]/i, 'the checkpoints of leases'],
  [/^auto-compaction-retention/, 'automatic compaction'],
  [/skip-client-san/, 'the connections of peers whose certificate has another address'],
  [/ca-file|cert-auth|crl-file|cert-allowed/, 'a check of certificates'],
  [/^(cipher-suites|tls-m..-version|host-whitelist)/, 'a limit on connections'],
];

/** The protection that a setting gives. Undefined: it gives none. */
export const protectionOf = ({name, value}: ConfigSetting): string | undefined =>
  isOn(value) ? PROTECTIONS.find(([pattern]) => pattern.test(`${name}=${value}`))?.[1] : undefined;

const MODE = 'auto-compaction-mode';

export function changedConfig(config: MemberConfig, change: WantedChange): ChangedConfig {
  const {from, to, removed = []} = change;
  const {settings} = config;
  const image = imageChangeOf(config, change, (name, value) => textIn(config, to, name, value));
  const added = {...image.added, ...change.added};
  const [old, next] = [readingOf(settings, from), readingOf(settings, to)];
  const counting = countingSettings(settings);
  const isNew = ({setting, effect}: Remark): boolean =>
    !old.remarks.some((one) => one.setting === setting && one.effect === effect);
  const remarks = next.remarks.filter(isNew);
  const forms = formsByFlag(to, {...next.flags, ...old.flags});
  for (const {setting} of remarks.filter((remark) => needsOtherType(remark, to)))
    forms.set(setting.name, [{name: setting.name, text: setting.value}]);
  // Such a setting is well written, but does not go together with another one.
  const conflict = tlsRefusal({...next.flags, ...old.flags});
  if (remarks.some(({message}) => message !== undefined && message === conflict?.message))
    forms.delete(`${conflict?.name}`);
  // Releases disagree about an empty mode.
  const concernsMode = ({setting}: Remark): boolean =>
    counting.includes(setting) &&
    (setting.name === MODE
      ? setting.value === ''
      : setting.name === 'auto-compaction-retention' && setting.name in old.flags);
  if (remarks.some(concernsMode) && !(MODE in next.flags)) forms.set(MODE, [{name: MODE, text: 'periodic'}]);
  const kept = [...forms].filter(([name]) => !removed.includes(name));
  const wanted = {...flagsWith(kept.flatMap(([, all]) => all)), ...added};
  const formsFor = (setting: ConfigSetting) => {
    if (!counting.includes(setting) || isShadowed(setting, settings)) return [];
    return setting.name === 'auto-compaction-retention' && !(MODE in old.flags)
      ? [...(forms.get(setting.name) ?? []), ...(forms.get(MODE) ?? [])]
      : (forms.get(setting.name) ?? []);
  };
  const outdated = settings.filter(
    (setting) =>
      remarks.some((one) => one.setting === setting) ||
      (counting.includes(setting) &&
        (removed.includes(setting.name) ||
          (setting.name in next.flags && wanted[setting.name] !== next.flags[setting.name]) ||
          (setting.name in added && added[setting.name] !== setting.value))),
  );
  const writer = new Writer(config, to, outdated);
  for (const [name, value] of Object.entries(wanted)) {
    const isThere =
      counting.some((one) => one.name === name && !outdated.includes(one)) &&
      (next.flags[name] === value || added[name] === value);
    const origin = outdated.findLast(
      (one) => one.name === name && counting.includes(one) && !isShadowed(one, settings),
    );
    if (!isThere)
      writer.write(name, value, origin ?? outdated.find((one) => formsFor(one).some((form) => form.name === name)));
  }
  const name = from === to ? config.image?.name : (image.name ?? config.choices.targetImage);
  const used = outdated.filter((one) => isReferred(one, config) && formsFor(one).length === 0);
  const {changed, diffs, byHand, renamed, harmed} = rewritten(writer, image.name, name, used);
  const changes = remarks.map((remark): SettingChange => {
    const {source, name} = remark.setting;
    const by = formsFor(remark.setting)
      .flatMap((form) => newSetting(source, to, form.name, form.text) ?? [])
      .map(settingText);
    const isLost =
      remark.effect !== 'rejected' &&
      name in old.flags &&
      !formsFor(remark.setting).some((form) => next.flags[form.name]?.includes(form.text));
    const loses = isLost ? protectionOf(remark.setting) : undefined;
    const newName = renamed.includes(remark.setting) ? {renamedTo: freeName(remark.setting)} : {};
    return {...remark, by, ...(loses === undefined ? {} : {loses}), ...newName};
  });
  const shown = {
    from,
    to,
    diff: diffs.map(({diff}) => diff).join(''),
    diffs,
    rejected: changes.filter(({effect}) => effect === 'rejected'),
    warned: changes.filter(({effect}) => effect === 'warned'),
    ignored: changes.filter(({effect}) => effect === 'ignored'),
    awakened: old.remarks
      .map(({setting}) => setting)
      .filter((one) => one.name in next.flags && next.remarks.every(({setting}) => setting !== one)),
    byHand,
    harmed,
    image,
  };
  return {...shown, config: changed, text: changed.text, toJSON: () => ({path: config.path, ...shown})};
}

/** The changed files. The variables of `used` are renamed if their removal would change another setting. */
function rewritten(
  writer: Writer,
  newImage: string | undefined,
  image: string | undefined,
  used: readonly ConfigSetting[],
) {
  const {config, outdated} = writer;
  const attempt = (renamed: readonly ConfigSetting[]) => {
    const {texts, byHand} = writer.finish(imageEdit(config, newImage), renamed);
    const result = withTexts(config, texts, image);
    return {...result, byHand, renamed, harmed: harmedIn(result.changed, config.settings, outdated)};
  };
  const plain = attempt([]);
  const needsNames = used.length > 0 && (plain.harmed.length > 0 || used.some(({span}) => span === undefined));
  return needsNames ? attempt(used) : plain;
}

/** `image`: the name that it has afterwards, because the operator changes by hand what no edit has reached. */
function withTexts(
  config: MemberConfig,
  texts: readonly string[],
  image: string | undefined,
): {changed: MemberConfig; diffs: FileDiff[]} {
  const files = config.files.map((file, i) => (texts[i] === file.text ? file : {...file, text: texts[i] ?? ''}));
  const read = readAgain(config, files);
  const changed =
    read.image === undefined || image === undefined ? read : {...read, image: {...read.image, name: image}};
  const diffs = config.files.filter((file, i) => files[i] !== file).map((file) => diffOf(config, changed, file));
  return {changed, diffs};
}

const isShadowed = ({source, name}: ConfigSetting, all: readonly ConfigSetting[]): boolean =>
  source === 'variable' && all.some((one) => one.source === 'flag' && one.name === name);

function imageEdit({image, files}: MemberConfig, name: string | undefined): Edit | undefined {
  if (image?.span === undefined || name === undefined) return undefined;
  const {start, end} = image.span;
  const text = files.find(({path}) => path === image.path)?.text ?? '';
  return {start, end, text: text.slice(start, end).replace(image.name, () => name)};
}

const textIn = (config: MemberConfig, release: string, name: string, value: string): string =>
  settingText(newSetting(usualSource(config), release, name, value) ?? {source: 'flag', written: `--${name}`, value});

/** How a new setting is written. */
export function usualSource({settings, form, environment}: MemberConfig): Source {
  if (usesFile(settings) || form === 'k3s') return 'key';
  const hasVariables =
    form === 'environment' || environment.start === 'nothing' || settings.some(({source}) => source === 'variable');
  return hasVariables && settings.every(({source}) => source !== 'flag') ? 'variable' : 'flag';
}

/** The key is right but for its type, such as one name where the release wants a list. Its author wants its effect. */
function needsOtherType({setting: {name, value, type}, effect}: Remark, release: string): boolean {
  if (effect !== 'rejected' || type === undefined || type === 'object' || value.includes(HIDDEN)) return false;
  return type !== typeOfKey(release, name) && refusalOf(release, {[name]: value}) === undefined;
}

/** Collects the edits of all files. Outdated settings that nothing replaces are removed at the end. */
class Writer {
  private readonly byHand: string[] = [];
  readonly config: MemberConfig;
  private readonly release: string;
  readonly outdated: readonly ConfigSetting[];
  private readonly replaced = new Set<ConfigSetting>();
  private readonly edits: (Edit & {readonly path: string})[] = [];

  constructor(config: MemberConfig, release: string, outdated: readonly ConfigSetting[]) {
    this.config = config;
    this.release = release;
    this.outdated = outdated;
  }

  /** In the place of `origin`, if that is free. */
  write(name: string, value: string, origin: ConfigSetting | undefined): void {
    const setting = newSetting(origin?.source ?? usualSource(this.config), this.release, name, value);
    if (setting === undefined) return;
    const isFree = origin !== undefined && !this.replaced.has(origin) && sectionOf(origin) === sectionOf(setting);
    if (!isFree || origin.span === undefined) return this.add(setting, origin);
    this.replaced.add(origin);
    this.edits.push({path: origin.path, ...replacement(this.textOf(origin), origin, origin.span, setting)});
  }

  /** The new text of each file. `renamed`: outdated variables that get another name instead. */
  finish(image: Edit | undefined, renamed: readonly ConfigSetting[]): {texts: string[]; byHand: string[]} {
    const [edits, byHand] = [[...this.edits], [...this.byHand]];
    for (const setting of this.outdated.filter((one) => !this.replaced.has(one))) {
      const {path, span, written} = setting;
      const stays = renamed.includes(setting);
      if (span === undefined) byHand.push(stays ? `rename ${written} to ${freeName(setting)}` : `remove ${written}`);
      else if (stays) edits.push({path, ...renaming(this.textOf(setting), setting, span)});
      else edits.push({path, ...removal(this.textOf(setting), span)});
    }
    if (image !== undefined) edits.push({path: this.config.image?.path ?? this.config.path, ...image});
    const texts = this.config.files.map((file) => {
      const own = edits.filter(({path}) => path === file.path);
      return withNewReferences({...file, text: edited(file.text, own)}, renamed);
    });
    return {texts, byHand};
  }

  private add(setting: NewSetting, origin: ConfigSetting | undefined): void {
    const staying = this.config.settings.filter(
      (one) =>
        one.source === setting.source &&
        one.span !== undefined &&
        (!this.outdated.includes(one) || this.replaced.has(one)),
    );
    const siblings = staying.filter((one) => sectionOf(one) === sectionOf(setting));
    const other =
      siblings.find((one) => one === origin) ?? siblings.at(-1) ?? staying.findLast((one) => sectionOf(one) === '');
    if (other?.span === undefined) this.byHand.push(`add ${settingText(setting)}`);
    else this.edits.push({path: other.path, ...addition(this.textOf(other), other, other.span, setting)});
  }

  private textOf({path}: ConfigSetting): string {
    return must(
      this.config.files.find((file) => file.path === path),
      'a setting is in a file',
    ).text;
  }
}
