// deployment/config/named-files.ts: finds the files that a member's file names, among the given ones and on the
// disk, and collects what its readers could not read.
import {existsSync, readdirSync, statSync} from 'node:fs';
import {basename, dirname, isAbsolute, join, resolve} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {readConfigText} from './config-text.ts';
import type {ConfigFile, ConfigForm, Contents, Place, SideCommand, Surroundings, Unread} from './member-config.ts';
import {placeOf} from './member-config.ts';

/** Reads what may be one member of a file. Undefined: it runs another program. */
export type MemberReader = (files: NamedFiles) => Contents | undefined;

export interface GivenFiles {
  /** Those that no member has used yet. */
  readonly free: readonly ConfigFile[];
  /** Files that are named, and not given, are read from the disk. */
  readonly mayRead: boolean;
}

const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

export class NamedFiles implements Surroundings {
  /** The member's own file comes first. */
  readonly files: ConfigFile[];
  readonly missingFiles: string[] = [];
  readonly notRead: Unread[] = [];
  readonly commands: SideCommand[] = [];
  /** The values of the Secrets that the member reads. Never print them. */
  readonly secrets: string[] = [];
  private readonly main: ConfigFile;
  private readonly free: readonly ConfigFile[];
  private readonly mayRead: boolean;

  constructor(main: ConfigFile, {free, mayRead}: GivenFiles) {
    this.main = main;
    this.files = [main];
    this.free = free;
    this.mayRead = mayRead;
  }

  unread({path, line, what, solution, flag, key}: Unread): void {
    if (this.notRead.some((one) => one.what === what)) return;
    this.notRead.push({
      path,
      line,
      what,
      solution,
      ...(flag === undefined ? {} : {flag}),
      ...(key === undefined ? {} : {key}),
    });
  }

  runs(command: SideCommand): void {
    this.commands.push(command);
  }

  /** Makes it a file of this member. */
  use(file: ConfigFile): ConfigFile {
    const used = this.files.find(({path}) => path === file.path);
    if (used === undefined) this.files.push(file);
    return used ?? file;
  }

  /** A file whose text is a value in another one. After a change, the changed text is among the given ones. */
  embed(path: string, text: string): ConfigFile {
    return this.use(this.free.find((one) => one.path === path) ?? {path, form: 'config-file', text, isNamed: true});
  }

  given(form: ConfigForm): ConfigFile[] {
    return this.free.filter((one) => one.form === form);
  }

  find(form: ConfigForm, path: string, namedAt: Place): ConfigFile | undefined {
    const {main, free} = this;
    const sameName = free.filter((one) => basename(one.path) === basename(path));
    // A copy next to the file that names it comes first: this machine can have another etcd.
    const places = [join(dirname(namedAt.path), isAbsolute(path) ? basename(path) : path), path];
    // A copy can have another name, but not that of another file which is named.
    const isCopy = (one: ConfigFile): boolean =>
      one.form === form && !this.files.includes(one) && !main.text.includes(`/${basename(one.path)}`);
    const found =
      this.files.slice(1).find((one) => one.path === path) ??
      sameName.find((one) => resolve(one.path) === resolve(places[0] ?? '')) ??
      sameName.find((one) => dirname(one.path) === dirname(main.path)) ??
      sameName[0] ??
      free.find(isCopy) ??
      this.fromDisk(places, form);
    if (found === undefined && !this.missingFiles.includes(path)) this.missingFiles.push(path);
    return found && this.use(found);
  }

  require(form: ConfigForm, path: string, namedAt: Place): ConfigFile {
    const found = this.find(form, path, namedAt);
    if (found !== undefined) return found;
    throw new InputError(
      `${placeOf(namedAt)}: etcd's settings are in ${path}, which is not here; add a copy with --config FILE`,
    );
  }

  /** The file of this name next to the member's own, if there is one. */
  beside(name: string, form: ConfigForm): ConfigFile | undefined {
    const given = this.free.find((one) => basename(one.path) === name);
    const found = given ?? this.fromDisk([join(dirname(this.main.path), name)], form);
    return found && this.use(found);
  }

  /** The files of the folder PATH.d and of `more` folders, and given ones that `isOwn`, by name. Of two with one name, the later one counts. */
  dropIns(extension: RegExp, isOwn: (file: ConfigFile) => boolean, more: readonly string[] = []): ConfigFile[] {
    const onDisk = [`${this.main.path}.d`, ...more]
      .filter((folder) => this.mayRead && existsSync(folder) && statSync(folder).isDirectory())
      .flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)))
      .flatMap((path) => (extension.test(path) ? (this.fromDisk([path], this.main.form) ?? []) : []));
    const byName = new Map([...onDisk, ...this.free.filter(isOwn)].map((file) => [basename(file.path), file]));
    return [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, file]) => this.use(file));
  }

  /** The path of the file that Compose merges into this one, if there is one. */
  override({path}: ConfigFile): string | undefined {
    const given = this.free.find((one) => one.form === 'compose' && one.path.includes('.override.'));
    if (given !== undefined) return this.use(given).path;
    // Any of these goes with any of the default names.
    const stems = /^(?:docker-)?compose\.ya?ml$/.test(basename(path))
      ? ['compose', 'docker-compose']
      : [basename(path).replace(/\.ya?ml$/, '')];
    const others = stems.flatMap((stem) =>
      ['yml', 'yaml'].map((end) => join(dirname(path), `${stem}.override.${end}`)),
    );
    return this.mayRead ? others.find(isFile) : undefined;
  }

  private fromDisk(paths: readonly string[], form: ConfigForm): ConfigFile | undefined {
    const path = this.mayRead
      ? paths.find((one) => isFile(one) && resolve(one) !== resolve(this.main.path))
      : undefined;
    return path === undefined ? undefined : {...readConfigText(path), form, isNamed: true};
  }
}
