// commands/upgrade/document/configuration.ts: what an answer says about the user's configuration: settings that a release rejects, ignores, or begins to read.
import {printable} from '../../../base/printable.ts';
import type {ChangedConfig, SettingChange} from '../../../deployment/config/changed-config.ts';
import type {ConfigSetting, MemberConfig} from '../../../deployment/config/member-config.ts';
import {placeOf} from '../../../deployment/config/member-config.ts';
import {isReferred} from '../../../deployment/config/references.ts';
import {isOn, isOwnSetting, readingOf, usesFile} from '../../../deployment/config/rules.ts';
import {listed} from '../../../reports/format.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import {flagNamed} from '../../../server-core/release/flags.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {UpgradeAnswer} from '../answer.ts';
import type {Problem} from '../solve.ts';
import type {AnswerSection} from './document.ts';
import {bullets} from './document.ts';
import {otherRouteText} from './problems.ts';

const FORMS: Readonly<Record<MemberConfig['form'], string>> = {
  'static-pod': 'a static pod',
  kubernetes: 'a manifest of Kubernetes',
  compose: 'a Compose file',
  k3s: 'the configuration of k3s or RKE2, of which only etcd-arg reaches etcd',
  talos: 'the configuration of Talos, which adds flags and certificates of its own',
  kubeadm: "kubeadm's ClusterConfiguration; the static pod also shows the flags and certificates that kubeadm adds",
  operator: 'a resource of an operator, which adds flags and certificates of its own',
  'config-file': "etcd's configuration file",
  environment: 'an environment file',
  'systemd-unit': 'a systemd unit',
  'command-line': 'a command line',
};

function fixOf({by, renamedTo, setting: {written}}: SettingChange): string {
  if (renamedTo !== undefined) return `rename ${written} to ${renamedTo}`;
  if (by.length === 0) return `remove ${written}`;
  const settings = listed(by.map((one) => `\`${one}\``));
  return by.some((one) => one.split(/[=:]/)[0] === written)
    ? `set ${settings}`
    : `use ${settings} instead of ${written}`;
}

/** For the verdict. Members with the same setting are one problem. */
export function configProblemsOf({
  configProblems = [],
}: UpgradeAnswer): (Pick<Problem, 'condition' | 'what' | 'workaround'> & {readonly name: string})[] {
  const groups = Map.groupBy(configProblems, ({release, setting}) => `${release} ${setting.written}`);
  return [...groups.values()].flatMap(([first]) => {
    if (first === undefined) return [];
    const fix = printable(fixOf(first));
    const advice = `${fix.charAt(0).toUpperCase()}${fix.slice(1)} before a member starts with ${first.release}`;
    const condition =
      first.loses === undefined
        ? undefined
        : printable(`you keep ${first.setting.written}: ${first.release} ignores it, which ends ${first.loses}`);
    const name = printable(`${first.setting.name}-${first.effect}-in-${minorOf(first.release)}`);
    return [{name, condition, what: effectOf(first, first.release), workaround: {advice}}];
  });
}

/** For the verdict. Members that share a file have the same ones. */
export const unreadItems = ({unreadSettings = []}: UpgradeAnswer): string[] =>
  [...Map.groupBy(unreadSettings, ({what}) => what).values()].flatMap(([first]) => {
    if (first === undefined) return [];
    const {key, what, solution} = first;
    const text =
      key === undefined
        ? `Not read (${placeOf(first)}): ${what}. To decide, ${solution}.`
        : `Not understood (${placeOf(first)}): ${what}. To decide, ${solution}, and then add --accept config=${shellWord(key, false)}.`;
    return printable(text);
  });

/** For the verdict, because they say what to do with the images. */
export const imageItems = ({configChanges = [], configs = [], upgrade}: UpgradeAnswer): string[] => {
  const unpublished = [...new Set(configChanges.flatMap(({image}) => image.unpublished ?? []))];
  const harmless = configs[0]?.choices.harmless ?? [];
  return [
    ...(unpublished.length === 0
      ? []
      : [
          `Docker Hub has no new tags of Bitnami's image, so do not count on ${listed(unpublished, 'or')}. ` +
            `etcd's own image needs other settings; to change to it, ask again with --to quay.io/coreos/etcd:v${upgrade.route.at(-1)?.release}. ` +
            'If you have the image, give it with --binary, or add --accept config=image.',
        ]),
    ...configChanges.flatMap(({image}) => image.notes),
    ...(harmless.length === 0 ? [] : [`Harmless, as you say: ${listed(harmless)}.`]),
  ].map(printable);
};

function effectOf({effect, message, loses, setting, by}: SettingChange, release: string): string {
  if (effect === 'rejected') return `${release} exits with "${message}"`;
  const ignores = `${release} ignores it ${effect === 'warned' ? 'with a warning' : 'silently'}`;
  if (loses !== undefined) return `${ignores}, and the member loses ${loses}`;
  const endsV2 = setting.name === 'enable-v2' && isOn(setting.value) && by.length === 0;
  return endsV2 ? `${ignores}, and clients of the v2 API stop working` : ignores;
}

/** Later changes have the lines of a changed text. */
function placeIn({path, written}: ConfigSetting, configs: readonly MemberConfig[]): string {
  const original = configs
    .flatMap(({settings}) => settings)
    .find((one) => one.path === path && one.written === written);
  return `${path}${original === undefined ? '' : `:${original.line}`}`;
}

/** Members with the same setting share one item. */
function changeItems(changes: readonly ChangedConfig[], configs: readonly MemberConfig[]): string[] {
  const use = ({by, renamedTo}: SettingChange): string => {
    if (renamedTo !== undefined) return `Rename it to ${renamedTo}, also where it is used`;
    return by.length === 0 ? 'Remove it' : `Use ${listed(by.map((one) => `\`${one}\``))}`;
  };
  const all = changes.flatMap(({from, to, rejected, warned, ignored, awakened}) => [
    ...[...rejected, ...warned, ...ignored].map((one) => ({
      setting: one.setting,
      text: `${effectOf(one, to)}. ${use(one)}.`,
    })),
    ...awakened.map((setting) => ({setting, text: `${from} ignores it, and with ${to} it takes effect.`})),
  ]);
  return [
    ...[...Map.groupBy(all, ({setting, text}) => `${setting.written} ${text}`).values()].map((same) => {
      const places = new Set(same.map(({setting}) => placeIn(setting, configs)));
      return `${same[0]?.setting.written} (${[...places].join(', ')}): ${same[0]?.text}`;
    }),
    ...changes.flatMap(({to, byHand}) =>
      byHand.map((one) => `The diff for ${to} lacks one change; make it by hand: ${one}.`),
    ),
  ];
}

function readItems({path, form, files, settings}: MemberConfig, release: string): string[] {
  const others = files.slice(1).map((file) => file.path);
  const unused = readingOf(settings, release).remarks.map(({setting}) => setting);
  const turnedOff = unused.filter(({source}) => source !== 'key' && usesFile(settings));
  const foreign = unused.filter((one) => !turnedOff.includes(one) && flagNamed(one.name) === undefined);
  const unknown = unused.filter(
    (one) => !turnedOff.includes(one) && !foreign.includes(one) && !isReferred(one, {files}),
  );
  const own = settings.filter(({name, isUnknown}) => isUnknown === true && isOwnSetting(name));
  const names = (some: readonly ConfigSetting[]): string => [...new Set(some.map(({written}) => written))].join(' ');
  return [
    `${path} is ${FORMS[form]}${others.length === 0 ? '' : `, with ${listed(others)}`}.`,
    ...(form === 'command-line' && settings.every(({source}) => source === 'flag')
      ? ['A command line does not show ETCD_* variables. If the member has some, add their file with --config.']
      : []),
    ...(turnedOff.length === 0 ? [] : [`The configuration file turns off ${names(turnedOff)}.`]),
    ...(foreign.length === 0 ? [] : [`etcd itself does not read ${names(foreign)}.`]),
    ...(unknown.length === 0 ? [] : [`Without effect already on ${release}: ${names(unknown)}.`]),
    ...(own.length === 0 ? [] : [`The runs need no values for ${names(own)}, which the files do not show.`]),
  ];
}

function differences(configs: readonly MemberConfig[], release: string): string[] {
  const all = configs.map(({settings}) => readingOf(settings, release).flags);
  const names = [...new Set(all.flatMap(Object.keys))].filter(
    (name) => !isOwnSetting(name) && new Set(all.map((flags) => flags[name])).size > 1,
  );
  return names.length === 0
    ? []
    : [`The members differ in ${listed(names)}. The upgrade was judged with the values of each member.`];
}

export function configurationSection(answer: UpgradeAnswer): AnswerSection {
  const {configs = [], configChanges = [], upgrade, runCount} = answer;
  const route = otherRouteText(answer);
  const now = upgrade.now ?? upgrade.route[0]?.release ?? '';
  const changes = changeItems(configChanges, configs);
  const isChanged = configChanges.some(
    ({rejected, warned, ignored}) => rejected.length + warned.length + ignored.length > 0,
  );
  const items = [
    ...configs.flatMap((config) => readItems(config, now)),
    ...(runCount === 0 ? [] : differences(configs, now)),
    ...(changes.length === 0 || route === undefined ? [] : [`These changes are for the recommended route, ${route}:`]),
    ...changes,
    ...(isChanged && runCount > 0 ? ['The upgrade was simulated with these changes.'] : []),
  ];
  return {name: 'configuration', title: 'Your configuration', blocks: bullets([...new Set(items)].map(printable))};
}
