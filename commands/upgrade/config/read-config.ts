// commands/upgrade/config/read-config.ts: makes the configurations of members from the user's files: recognises their form, and follows the files that they name.
import {existsSync, readFileSync, statSync} from 'node:fs';
import {basename, dirname, isAbsolute, join} from 'node:path';
import {decodeText} from '../../../base/decode-text.ts';
import {InputError} from '../../../base/input-error.ts';
import {parseRelease} from '../../../server-core/release/release.ts';
import {normalizeRelease} from '../../../server-core/release/released.ts';
import {argumentsAt, commandsOf, flagsIn, startIn} from './command.ts';
import type {ConfigFile, ConfigForm, ConfigSetting, Contents, MemberConfig, TlsFiles} from './member-config.ts';
import {placeOf} from './member-config.ts';
import {readEnvironmentFile, readUnit} from './read-unit.ts';
import {isManifest, readConfigFile, readPod} from './read-yaml.ts';
import {configFileOf, countingSettings, isOn} from './rules.ts';

const BYTES_MAX = 256 * 1024;
const FORMS = "a static pod, etcd's configuration file, an environment file, a systemd unit or a command line";

/** One for each member. Files that name each other are one member's. `more`: texts that are not in a file. Throws InputError. */
export const readConfigs = (paths: readonly string[], more: readonly ConfigFile[] = []): MemberConfig[] =>
  configsOf([...[...new Set(paths)].map(readFile), ...more], true);

function readFile(path: string): ConfigFile {
  let bytes: Buffer;
  try {
    const stats = statSync(path);
    if (stats.isDirectory())
      throw new InputError(`--config ${path}: is a folder; give ${FORMS}. For data, use --data-dir`);
    if (stats.size > BYTES_MAX)
      throw new InputError(`--config ${path}: is too large for a configuration; give ${FORMS}`);
    bytes = readFileSync(path);
  } catch (error) {
    if (error instanceof InputError) throw error;
    const {code} = error as NodeJS.ErrnoException;
    throw new InputError(
      `--config ${path}: ${code === 'ENOENT' ? 'no such file; check the path' : `cannot be read (${code}); give a copy that you can read`}`,
    );
  }
  return {...fileOf(path, [...decodeText([bytes], path)].join('')), hasReturns: bytes.includes('\r\n')};
}

/** The form is recognised from the text alone. */
export function fileOf(path: string, text: string): ConfigFile {
  const as = (form: ConfigForm): ConfigFile => ({path, form, text});
  const first = /^[ \t]*([^\s#;].*)/m.exec(text)?.[1] ?? '';
  if (first.startsWith('```')) throw new InputError(`${path}: begins with \`\`\`; remove these marks of Markdown`);
  if (/^[ \t]*\[(Unit|Service)\]/m.test(text)) return as('systemd-unit');
  if (/^(---|%YAML|\{|["']?[\w.-]+["']?\s*:(\s|$))/.test(first))
    return as(isManifest(as('static-pod')) ? 'static-pod' : 'config-file');
  const isEnvironment = /^[ \t#]*(export[ \t]+)?(ETCD_\w+|DAEMON_ARGS)[ \t]*=|^#.*\bETCD_\w+=/m.test(text);
  if (isEnvironment && !/(^|[\s/])etcd(\s|$)/.test(text.replace(/^[ \t]*[#;].*|=("[^"]*"|'[^']*'|\S*)/gm, '')))
    return as('environment');
  if (
    /^--?\w/.test(first) ||
    (/\betcd\b/.test(text) && commandsOf(text, as('command-line')).some((words) => argumentsAt(words) >= 0))
  )
    return as('command-line');
  if (isEnvironment) return as('environment');
  throw new InputError(`${path}: ${first === '' ? 'is empty' : 'is no configuration of etcd'}; give ${FORMS}`);
}

/** A file can name only those of a later form. */
const ORDER: readonly ConfigForm[] = ['static-pod', 'systemd-unit', 'command-line', 'environment', 'config-file'];

/** `mayRead`: files that are named, and not among `files`, are read from the disk. */
export function configsOf(files: readonly ConfigFile[], mayRead = false): MemberConfig[] {
  const free = [...files].sort((a, b) => ORDER.indexOf(a.form) - ORDER.indexOf(b.form));
  const configs: MemberConfig[] = [];
  for (let file = free.shift(); file !== undefined; file = free.shift()) configs.push(memberOf(file, free, mayRead));
  return configs;
}

/** Takes the files that it names out of `free`. */
function memberOf(main: ConfigFile, free: ConfigFile[], mayRead: boolean): MemberConfig {
  const files = [main];
  const missingFiles: string[] = [];
  const take = (fits: (file: ConfigFile) => boolean): ConfigFile | undefined => {
    const at = free.findIndex(fits);
    return at < 0 ? undefined : free.splice(at, 1)[0];
  };
  const follow = (
    form: ConfigForm,
    path: string,
    namedAt: Pick<ConfigSetting, 'path' | 'line'>,
    isOptional: boolean,
  ): ConfigFile | undefined => {
    // A copy next to the file that names it comes first: this machine can have another etcd.
    const folder = dirname(namedAt.path);
    const places = [join(folder, isAbsolute(path) ? basename(path) : path), path];
    const onDisk = mayRead
      ? places.find((one) => existsSync(one) && statSync(one).isFile() && one !== join(namedAt.path))
      : undefined;
    const found =
      take((one) => one.form === form && basename(one.path) === basename(path)) ??
      take((one) => one.form === form) ??
      (onDisk === undefined ? undefined : {...readFile(onDisk), form});
    if (found !== undefined) files.push(found);
    else if (isOptional) missingFiles.push(path);
    else
      throw new InputError(
        `${placeOf(namedAt)}: etcd's settings are in ${path}, which is not here; add a copy with --config FILE`,
      );
    return found;
  };
  const contents = contentsOf(main, (path, namedAt, isOptional) => follow('environment', path, namedAt, isOptional));
  const {image, onHost = (path: string) => path} = contents;
  const settings = [...contents.settings];
  // `ps` shows no variables. Those of another member would repeat a setting.
  const completes = (one: ConfigFile): boolean =>
    one.form === 'environment' &&
    readEnvironmentFile(one).settings.every(({name}) => settings.every((own) => own.name !== name));
  const environment = main.form === 'command-line' ? take(completes) : undefined;
  if (environment !== undefined) {
    files.push(environment);
    settings.unshift(...readEnvironmentFile(environment).settings);
  }
  const named = configFileOf(settings);
  const keys = named === undefined ? undefined : follow('config-file', onHost(named.value), named, false);
  if (keys !== undefined) settings.push(...readConfigFile(keys).settings);
  const release = normalizeRelease(image?.name.replace(/:latest\b/, '') ?? '');
  const known = {
    path: main.path,
    form: main.form,
    missingFiles,
    release: parseRelease(release) === undefined ? undefined : release,
    ...placesOf(countingSettings(settings), onHost),
  };
  const toJSON = (): object => ({
    ...known,
    image: image?.name,
    files: files.map(({path, form}) => ({path, form})),
    settings: settings.map(({span: _span, ...setting}) => setting),
  });
  return {...main, ...known, files, settings, image, toJSON};
}

function contentsOf(file: ConfigFile, find: Parameters<typeof readUnit>[1]): Contents {
  switch (file.form) {
    case 'static-pod':
      return readPod(file);
    case 'config-file':
      return readConfigFile(file);
    case 'systemd-unit':
      return readUnit(file, find);
    case 'environment':
      return readEnvironmentFile(file);
    case 'command-line': {
      // People paste one flag on each line, without a backslash.
      const commands = commandsOf(
        file.text
          .replace(/\n(?=[ \t]*--\w)/g, ' \\\n')
          .replace(/\\[ \t]* \\\n/g, '\\\n')
          .replace(/(#.*) \\\n/g, '$1\n'),
        file,
      );
      const onlyFlags = commands[0]?.[0]?.text.startsWith('-') === true;
      return (onlyFlags ? undefined : startIn(commands, file)) ?? {settings: flagsIn(commands.flat())};
    }
  }
}

type Places = Pick<MemberConfig, 'name' | 'dataDir' | 'walDir' | 'tls' | 'peerTls' | 'clientUrls'>;

function placesOf(settings: readonly ConfigSetting[], onHost: (path: string) => string): Places {
  const textOf = (name: string): string | undefined =>
    settings.findLast((one) => one.name === name)?.value || undefined;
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
