// deployment/config/read-config.ts: makes the configurations of members from the user's files.
// Guarantee: whatever could give etcd a setting is in `settings` or in `unread`, or the file is rejected.
import {basename, dirname, resolve} from 'node:path';
import {assert, must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {flagNamed} from '../../server-core/release/flags.ts';
import {parseRelease} from '../../server-core/release/release.ts';
import {normalizeRelease} from '../../server-core/release/released.ts';
import {flagsIn} from './command.ts';
import {readConfigText} from './config-text.ts';
import {dataDirOf, losesData} from './data-place.ts';
import {documentsOf, type SurveyedDocument} from './documents.ts';
import {fileOf} from './form-of.ts';
import {imageOf} from './images.ts';
import {kustomizationsOver, kustomizedImages} from './kustomize.ts';
import {labelOf, lookAlikesIn} from './look-alikes.ts';
import type {
  ConfigChoices,
  ConfigFile,
  ConfigForm,
  ConfigImage,
  ConfigSetting,
  Contents,
  MemberConfig,
  TlsFiles,
  Unexamined,
} from './member-config.ts';
import {placeOf} from './member-config.ts';
import type {GivenFiles, MemberReader} from './named-files.ts';
import {NamedFiles} from './named-files.ts';
import {composeReaders} from './read-compose.ts';
import {readEnvironmentFile} from './read-environment.ts';
import {installerReader, isOfInstaller, readTalos} from './read-installers.ts';
import {readConfigFile, readK3s} from './read-keys.ts';
import {objectsIn, podReaders} from './read-kubernetes.ts';
import {merged, readScript} from './read-process.ts';
import {readUnit} from './read-unit.ts';
import {configFileOf, countingSettings, isOn, isOwnSetting} from './rules.ts';
import {probedPaths, unreadCommands} from './side-commands.ts';
import {withoutStraySecrets} from './stray-secrets.ts';
import {commandsOf} from './words.ts';

/** `more`: texts that are not in a file. Throws InputError. */
export const filesAt = (paths: readonly string[], more: readonly ConfigFile[] = []): ConfigFile[] => [
  ...[...new Set(paths)].map(readConfigText).map((read) => ({...read, ...fileOf(read.path, read.text)})),
  ...more,
];

/** One for each member. Files that name each other are one member's. Throws InputError. */
export const readConfigs = (
  paths: readonly string[],
  more: readonly ConfigFile[] = [],
  choices: ConfigChoices = {},
): MemberConfig[] => configsOf(filesAt(paths, more), true, choices);

export interface Survey {
  readonly documents: SurveyedDocument[];
  readonly configs: MemberConfig[];
  readonly unexamined: Unexamined[];
  /** For each file that gives no member, and that no member names, the message that says what to give instead. */
  readonly refusals: Refusal[];
}

interface Refusal {
  readonly path: string;
  readonly message: string;
  readonly hasUnexamined: boolean;
  /** The file is not empty, and no reader takes it. So it may have a cluster. */
  readonly isUnknownForm: boolean;
}

/** A file can name only those of a later form. */
// biome-ignore format: a list
const ORDER: readonly ConfigForm[] = ['static-pod', 'kubernetes', 'compose', 'k3s', 'talos', 'kubeadm', 'operator', 'systemd-unit', 'command-line', 'environment', 'config-file'];

/** The later ones win. systemd.unit(5). */
const SYSTEMD_FOLDERS = ['/lib', '/usr/lib', '/run', '/etc'].map((root) => `${root}/systemd/system`);

/** It adds to another file of its form. */
const isAddition = ({path, form, text}: ConfigFile): boolean =>
  /\.(?:service|yaml)\.d[/\\]|\.override\./.test(path) ||
  (form === 'systemd-unit' && (path.endsWith('.conf') || !/^\s*(?:ExecStart|Image)\s*=\s*\S/m.test(text)));

const rankOf = (file: ConfigFile): number =>
  file.refusal === undefined && file.isNamed !== true
    ? 2 * ORDER.indexOf(file.form) + Number(isAddition(file))
    : 2 * ORDER.length;

/** For a command about one cluster. `mayRead`: files that are named, and not among `files`, are read from the disk. Throws InputError. */
export function configsOf(files: readonly ConfigFile[], mayRead = false, choices: ConfigChoices = {}): MemberConfig[] {
  const {configs, unexamined, refusals} = surveyOf(files, mayRead, choices);
  const message = unexamined.find(({isRejected}) => isRejected)?.reason ?? refusals[0]?.message;
  if (message !== undefined) throw new InputError(message);
  return configs;
}

const isEmpty = ({text}: ConfigFile): boolean => text.split('\n').every((line) => /^(?:---)?\s*(?:#|$)/.test(line));

/** The members in the files, and all else that looks like etcd. Throws InputError. */
export function surveyOf(files: readonly ConfigFile[], mayRead: boolean, choices: ConfigChoices): Survey {
  let free = files.toSorted((a, b) => rankOf(a) - rankOf(b));
  const survey: Survey = {documents: [], configs: [], unexamined: [], refusals: []};
  const used = new Set<string>();
  for (let file = free.shift(); file !== undefined; file = free.shift()) {
    if (file.isNamed === true) continue;
    const {documents, configs, unexamined} = surveyOfFile(file, {free, mayRead}, choices);
    survey.documents.push(...documents);
    survey.configs.push(...configs);
    survey.unexamined.push(...unexamined);
    if (configs.length === 0 && !used.has(file.path))
      survey.refusals.push({
        path: file.path,
        message: file.refusal ?? whyNoMember(file),
        hasUnexamined: unexamined.length > 0,
        isUnknownForm: file.refusal !== undefined && file.form !== 'kubernetes' && !isEmpty(file),
      });
    for (const {path} of configs.flatMap(({files}) => files)) used.add(path);
    // A file from which a member takes a ConfigMap can have other clusters too.
    free = free.filter(({path, form}) => form === 'kubernetes' || !used.has(path));
  }
  return kustomized(survey);
}

function kustomized({documents, configs: read, unexamined, refusals}: Survey): Survey {
  const configs = read.flatMap((config): MemberConfig[] => {
    const [image, other] = kustomizedImages(config, documents);
    if (image === undefined || (image === config.image && other === undefined)) return [config];
    if (other === undefined) return [withImage(config, image)];
    const {path, line} = config.image ?? image;
    const name = labelOf(config.environment.namespace, config.environment.template?.name);
    const reason = `${placeOf({path, line})}: several Kustomizations give it different images; give the output of \`kustomize build\` for each`;
    unexamined.push({path, line, origin: config.origin, name, reason});
    return [];
  });
  const used = read
    .flatMap((config) => kustomizationsOver(config, documents).flat())
    .map(({object}) => object.tree.file.path);
  return {documents, configs, unexamined, refusals: refusals.filter(({path}) => !used.includes(path))};
}

/** Undefined: the tag names none. */
function releaseIn(imageOrTag: string): string | undefined {
  const tag = normalizeRelease(imageOrTag.replace(/:latest\b/, ''));
  return parseRelease(tag) === undefined ? undefined : tag;
}

function withImage(config: MemberConfig, image: ConfigImage): MemberConfig {
  const release = releaseIn(image.name);
  return {
    ...config,
    image,
    replacedImage: config.image,
    release,
    toJSON: () => ({...config.toJSON(), release, image: image.name}),
  };
}

function surveyOfFile(file: ConfigFile, given: GivenFiles, choices: ConfigChoices): Omit<Survey, 'refusals'> {
  const [documents, configs, unexamined]: [SurveyedDocument[], MemberConfig[], Unexamined[]] = [[], [], []];
  for (const document of documentsOf(file)) {
    const {object, origin, file: own} = document;
    const foundCount = configs.length + unexamined.length;
    try {
      const members = own === undefined ? [] : membersIn(own, given, choices);
      configs.push(...members);
      unexamined.push(...lookAlikesIn(document, members));
    } catch (error) {
      // One cluster that cannot be read must not hide the results of the others.
      const isCluster = object !== undefined && (object.kind === 'StatefulSet' || isOfInstaller(object));
      if (!(error instanceof InputError) || !isCluster || object.node === undefined) throw error;
      const {path, line} = object.tree.word(object.node);
      const name = labelOf(object.namespace, object.name);
      unexamined.push({path, line, origin, name, reason: error.message, isRejected: true});
    }
    const isCluster = configs.length + unexamined.length > foundCount;
    if (object !== undefined) documents.push({object, origin: origin ?? file.path, isCluster});
  }
  return {documents, configs, unexamined};
}

/** The same member in changed copies of its files. */
export function readAgain({entry, choices}: MemberConfig, [main, ...others]: readonly ConfigFile[]): MemberConfig {
  assert(main !== undefined, 'a member has a file');
  const given = {free: others.toSorted((a, b) => rankOf(a) - rankOf(b)), mayRead: false};
  const files = new NamedFiles(main, given);
  const contents = must(readersOf(main, given)[entry]?.(files), 'a changed configuration is one');
  return memberOf(contents, files, {entry}, choices);
}

function membersIn(main: ConfigFile, given: GivenFiles, choices: ConfigChoices): MemberConfig[] {
  const members: MemberConfig[] = [];
  for (const [entry, read] of readersOf(main, given).entries()) {
    const files = new NamedFiles(main, given);
    const contents = read(files);
    if (contents !== undefined) members.push(memberOf(contents, files, {entry}, choices));
  }
  return members;
}

function whyNoMember({path, form}: ConfigFile): string {
  const part =
    form === 'compose'
      ? 'service in this file'
      : form === 'command-line'
        ? 'command in this file'
        : 'container of this pod';
  return `${path}: no ${part} starts etcd; give the file that does, or etcd's command line as \`ps\` prints it`;
}

function readersOf(file: ConfigFile, given: GivenFiles): MemberReader[] {
  const isOwn = (other: ConfigFile): boolean =>
    other.form === file.form &&
    isAddition(other) &&
    (other.path.startsWith(`${file.path}.d`) || !/\.d[/\\]/.test(other.path));
  switch (file.form) {
    case 'static-pod':
    case 'kubernetes':
    case 'kubeadm':
    case 'operator':
      return objectsIn(file)
        .filter((_, at) => (file.objectIndex ?? at) === at)
        .flatMap((object) => installerReader(object) ?? podReaders(object));
    case 'compose':
      return composeReaders(file);
    case 'k3s':
      return [(files) => readK3s(file, files.dropIns(/\.ya?ml$/, isOwn), files)];
    case 'talos':
      return [(files) => readTalos(file, files)];
    case 'config-file':
      return [() => readConfigFile(file)];
    case 'systemd-unit': {
      const isInPlace = SYSTEMD_FOLDERS.includes(dirname(resolve(file.path)));
      const folders = isInPlace ? SYSTEMD_FOLDERS.map((folder) => `${folder}/${basename(file.path)}.d`) : [];
      return [(files) => readUnit({file, dropIns: files.dropIns(/\.conf$/, isOwn, folders), isInPlace}, files)];
    }
    case 'environment':
      return [(files) => readEnvironmentFile(file, files)];
    case 'command-line':
      return commandLineReaders(file, given);
  }
}

/** The members of one script have different names. */
function commandLineReaders(file: ConfigFile, given: GivenFiles): MemberReader[] {
  // People paste one flag on each line, without a backslash.
  const commands = commandsOf(
    file.text
      .replace(/\n(?=[ \t]*--\w)/g, ' \\\n')
      .replace(/\\[ \t]* \\\n/g, '\\\n')
      .replace(/(#.*) \\\n/g, '$1\n'),
    file,
  );
  if (commands[0]?.[0]?.text.startsWith('-') === true)
    return [(files) => withEnvironment({settings: flagsIn(commands.flat(), files)}, files)];
  const nameIn = ({settings}: Contents): string => settings.findLast(({name}) => name === 'name')?.value ?? '';
  const startsByName = (around: NamedFiles): Contents[][] => [
    ...Map.groupBy(
      readScript(commands, {file, variables: [], around, isOneOfMany: commands.length > 1}),
      nameIn,
    ).values(),
  ];
  // Reading collects the files that are named, so each member reads the script for itself.
  return startsByName(new NamedFiles(file, given)).map((_, part) => (files) => {
    const contents = merged(startsByName(files)[part] ?? []);
    return contents && withEnvironment(contents, files);
  });
}

/** `ps` shows no variables. Those of another member would repeat a setting. */
function withEnvironment(contents: Contents, files: NamedFiles): Contents {
  const unheard = new NamedFiles(files.files[0] as ConfigFile, {free: [], mayRead: false});
  const completes = (one: ConfigFile): boolean =>
    one.refusal === undefined &&
    !files.files.includes(one) &&
    readEnvironmentFile(one, unheard).settings.every(({name}) => contents.settings.every((own) => own.name !== name));
  const found = files.given('environment').find(completes);
  if (found === undefined) return contents;
  return {...contents, settings: [...readEnvironmentFile(files.use(found), files).settings, ...contents.settings]};
}

/** For an image whose tag names no release. */
const BEFORE_AND_AFTER_DISTROLESS = ['3.5.6', '3.5.7'];

function memberOf(
  contents: Contents,
  named: NamedFiles,
  place: Pick<MemberConfig, 'entry'>,
  choices: ConfigChoices,
): MemberConfig {
  const {image, runner, around = named, onHost = (path: string) => path} = contents;
  const {files, missingFiles, commands} = named;
  const main = files[0] as ConfigFile;
  const keysAt = configFileOf(contents.settings);
  const keys = keysAt === undefined ? [] : readConfigFile(around.require('config-file', keysAt.value, keysAt)).settings;
  const settings = withoutStraySecrets([...contents.settings, ...keys], named.secrets);
  const counting = countingSettings(settings);
  for (const setting of counting.filter(
    ({name, isUnknown}) => isUnknown && flagNamed(name) !== undefined && !isOwnSetting(name),
  ))
    named.unread({
      ...setting,
      what: `the files do not show the value of ${setting.written}`,
      solution: `give it as in --flags=--${setting.name}=VALUE`,
      flag: setting.name,
    });
  const release = releaseIn(contents.release ?? image?.name ?? '');
  // What was not read can name the data directory.
  const isPlaceKnown = named.notRead.length === 0 || counting.some(({name}) => name === 'data-dir');
  const images = (release === undefined ? BEFORE_AND_AFTER_DISTROLESS : [release]).map((one) =>
    imageOf(image?.name ?? '', one, choices.images),
  );
  const places = placesOf(counting, onHost);
  const dataDirs = images.flatMap((one) => dataDirOf(contents, counting, one) ?? []);
  const ownPaths = [...dataDirs, ...dataDirs.map(onHost), places.dataDir, places.walDir].flatMap((path) => path ?? []);
  const withKeys = ownPaths.length === 0 || keysAt === undefined ? ownPaths : [...ownPaths, keysAt.value];
  for (const one of unreadCommands(commands, withKeys)) named.unread(one);
  const unread = named.notRead.filter(({key = ''}) => choices.harmless?.includes(key) !== true);
  const known = {
    path: main.path,
    form: main.form,
    missingFiles,
    unread,
    runner,
    // A workload that is scaled to 0 does not show the size of its cluster.
    replicas: /^[1-9]\d*$/.test(contents.replicas ?? '') ? Number(contents.replicas) : undefined,
    losesData: isPlaceKnown && losesData(contents, counting, images),
    release,
    probes: [...new Set(probedPaths(commands))],
    ...places,
  };
  const toJSON = (): object => ({
    ...known,
    image: image?.name,
    files: files.map(({path, form}) => ({path, form})),
    settings: settings.map(({span: _span, ...setting}) => setting),
  });
  return {...main, ...known, ...place, files, settings, image, environment: contents, commands, choices, toJSON};
}

type Places = Pick<MemberConfig, 'name' | 'dataDir' | 'walDir' | 'tls' | 'peerTls' | 'clientUrls'>;

function placesOf(settings: readonly ConfigSetting[], onHost: (path: string) => string | undefined): Places {
  const textOf = (name: string): string | undefined => {
    const setting = settings.findLast((one) => one.name === name);
    return setting?.isUnknown === true ? undefined : setting?.value || undefined;
  };
  const pathOf = (name: string): string | undefined => {
    const path = textOf(name);
    return path === undefined ? undefined : onHost(path);
  };
  const tlsOf = (prefix: string): TlsFiles => {
    const caFile = pathOf(`${prefix}trusted-ca-file`) ?? pathOf(`${prefix}ca-file`);
    // A trusted CA alone makes certificates mandatory. etcd: transport.TLSInfo.ServerConfig.
    const needsCertificate = caFile !== undefined || isOn(textOf(`${prefix}client-cert-auth`) ?? '');
    return {caFile, certFile: pathOf(`${prefix}cert-file`), keyFile: pathOf(`${prefix}key-file`), needsCertificate};
  };
  return {
    name: textOf('name'),
    dataDir: pathOf('data-dir'),
    walDir: pathOf('wal-dir'),
    tls: tlsOf(''),
    peerTls: tlsOf('peer-'),
    clientUrls: (textOf('advertise-client-urls') ?? textOf('listen-client-urls'))?.split(',') ?? [],
  };
}
