// deployment/config/read-process.ts: follows a command to the etcd that it starts: through `sh -c`, scripts and
// containers. Whatever could give etcd a setting on that way, and is not understood, is reported.
import {posix} from 'node:path';
import {flagNamed} from '../../server-core/release/flags.ts';
import {argumentsAt, flagsIn, flagsInVariables, variablesIn} from './command.ts';
import {containerRunIn} from './container-run.ts';
import {expanded, expandedText} from './expand.ts';
import type {ConfigFile, Contents, SideCommand, Surroundings, Unread} from './member-config.ts';
import {isOwnSetting} from './rules.ts';
import {flagOfVariable} from './secrets.ts';
import type {Container, Scope, Side} from './starter.ts';
import type {Variable, Word} from './words.ts';
import {assigned, commandsIn, commandsOf, scriptIn, substitutionsIn} from './words.ts';

const DEPTH_MAX = 8;
const KEYWORD = /^(?:then|do|else|if|elif|while|!|\{|[\w*|]+\(?\))$/;
const DECLARATION = /^(?:export|declare|local|readonly|typeset)$/;
/** Programs that only start the next word. */
const PREFIX = /^[-@+!]*(?:\S*\/)?(?:exec|env|nohup|tini|dumb-init|(?:ba|da|a)?sh|-.*|\w+=.*)$/;
const ETCD_TOOL = /etcd(?:ctl|utl|keeper|adm|-(?:backup|defrag|operator|manager|browser|druid))/;
/** Flatcar's script passes its arguments and variables on, and takes the release from ETCD_IMAGE_TAG. */
const FLATCAR_WRAPPER = /^[-@+!]*\/usr\/lib(?:64)?\/(?:coreos|flatcar)\/etcd-wrapper$/;

export const isEtcdImage = (name: string): boolean => /etcd(?:-(?:amd64|arm64|arm))?(?::[^/]*|@.*)?$/.test(name);

/** Undefined: it does not start etcd. `mayBeWrapper`: it is the last thing that its starter does, so a script can be etcd's. */
export function readProcess(words: readonly Word[], scope: Scope, mayBeWrapper = true): Contents | undefined {
  const run = containerRunIn(words, scope);
  if (run !== undefined) {
    const contents = readContainer(run.container, {...scope, variables: run.variables, around: run.around});
    if (contents === undefined) noteCommand(words, scope);
    return contents && {...contents, ...run.contents};
  }
  const script = scriptIn(words);
  if (script !== undefined) {
    noteStarters(words.slice(0, words.indexOf(script)), scope);
    // The first word after the script is its name.
    const args = words.slice(words.indexOf(script) + 2);
    return merged(readScript(commandsIn(script, scope.file), scope, args));
  }
  const at = argumentsAt(words);
  if (at >= 0) {
    if (/^(?:grpc-proxy|gateway|--?version|--?help)$/.test(words[at]?.text ?? '') && scope.isOneOfMany === true)
      return undefined;
    noteStarters(words.slice(0, at), scope);
    return readStart(words.slice(0, at - 1), words.slice(at), scope);
  }
  return mayBeWrapper ? readWrapper(words, scope) : noteCommand(words, scope);
}

const START = {key: 'command', role: 'script'} as const;

function noteCommand(words: readonly Word[], {around, side = START}: Scope): undefined {
  around.runs({words, ...side});
}

/** The first program, and the shell or the etcd that it leads to. */
function noteStarters(words: readonly Word[], {around, side = START}: Scope): void {
  const programs = words.filter(({text}) => !/^(?:exec$|-|\w+=)/.test(text));
  const isNeeded = ({text}: Word, i: number): boolean => i === 0 || /(?:^|\/)(?:etcd|(?:ba|da|a)?sh)$/.test(text);
  for (const word of programs.filter(isNeeded)) around.runs({words: [word], ...side, isFollowed: true});
}

/** Reads a hook or a probe. No etcd that it starts is a member. */
export function readSide({words, ...side}: Side, scope: Scope): void {
  const [first] = words;
  if (first !== undefined && readProcess(words, {...scope, side}) !== undefined) scope.around.runs({words, ...side});
}

function readStart(before: readonly Word[], args: readonly Word[], {file, variables, around}: Scope): Contents {
  for (const word of before.filter(({text}) => !/^\w+=/.test(text) && /ETCD_\w+=|env-?file/.test(text)))
    around.unread({
      ...word,
      what: 'this option can set variables of etcd',
      solution: 'give them in an environment file',
    });
  const own = before.flatMap((word) => assigned(word, file));
  return {settings: [...variablesIn([...variables, ...own]), ...flagsIn(args, around)]};
}

function readWrapper(words: readonly Word[], scope: Scope): Contents | undefined {
  const {file, around, depth = 0} = scope;
  const at = words.findIndex(({text}) => !PREFIX.test(text));
  const program = words[at];
  if (program === undefined || ETCD_TOOL.test(program.text) || depth >= DEPTH_MAX) return noteCommand(words, scope);
  const [before, args] = [words.slice(0, at), words.slice(at + 1)];
  if (FLATCAR_WRAPPER.test(program.text)) {
    const release = scope.variables.findLast(({name}) => name === 'ETCD_IMAGE_TAG')?.text;
    return {...readStart(before, args, scope), release};
  }
  const path = program.text.replace(/^[-@+!]+/, '');
  const variables = [...scope.variables, ...before.flatMap((word) => assigned(word, file))];
  const isOfEtcd = /etcd/i.test(path);
  const script = isOfEtcd || path.endsWith('.sh') ? around.find('command-line', path, program) : undefined;
  if (script !== undefined) {
    const [, shell = '/bin/sh'] = /^#! *(?:\S*env +)?(\S+)/.exec(script.text) ?? [];
    const starters = before.filter(({text}) => !/^(?:exec$|-|\w+=)/.test(text));
    noteStarters(starters.length > 0 ? starters : [{...program, text: shell}], scope);
    const inner = {...scope, file: script, variables, depth: depth + 1};
    return merged(readScript(commandsOf(script.text, script), inner, args));
  }
  if (!isOfEtcd || scope.side !== undefined) return noteCommand(words, scope);
  return withUnreadProgram(program, args, {...scope, variables});
}

function withUnreadProgram(program: Word, args: readonly Word[], scope: Scope): Contents {
  const {variables, around} = scope;
  noteStarters([program], scope);
  around.unread({
    ...program,
    what: `${posix.basename(program.text)} can add settings, and is not here`,
    solution: 'add a copy with --config, or give the command line as `ps` prints it',
  });
  const flags = args[0]?.text.startsWith('-') === true ? flagsIn(args, around) : [];
  return {settings: [...variablesIn(variables), ...flagsInVariables(variables, around), ...flags]};
}

/** Undefined: it runs another program. */
export function readContainer(container: Container, outer: Scope): Contents | undefined {
  const {image, entrypoint, args, mountPaths, sides} = container;
  const {variables, around} = outer;
  // They count only if this is etcd's container.
  const commands: SideCommand[] = [];
  const scope = {...outer, around: {...around, runs: (command: SideCommand) => void commands.push(command)}};
  const isOfEtcd = isEtcdImage(image?.text ?? '');
  const words = [...entrypoint, ...args];
  const [first] = words;
  const hasProgram = entrypoint.length > 0 || !/^(?:$|[-$])/.test(first?.text ?? '');
  let contents: Contents | undefined;
  if (!hasProgram) {
    if (!isOfEtcd) return undefined;
    const flags = [...flagsInVariables(variables, around), ...flagsIn(args, around)];
    contents = {settings: [...variablesIn(variables), ...flags]};
  } else {
    contents = readProcess(words, scope);
    const isScript = contents === undefined && isOfEtcd && first?.text.endsWith('.sh') === true;
    const isHere = isScript && around.find('command-line', first.text, first) !== undefined;
    if (isScript && !isHere) {
      commands.length = 0;
      contents = withUnreadProgram(first, words.slice(1), scope);
    }
  }
  if (contents === undefined) return undefined;
  if (entrypoint.length === 0 && !contents.settings.some(({name}) => name === 'config-file'))
    noteEntrypointFiles(mountPaths, scope);
  for (const side of sides) readSide(side, scope);
  for (const command of commands) around.runs({...command, isInImage: true});
  const ofImage = hasProgram ? 'command' : first?.text.startsWith('-') === true ? 'flags' : 'nothing';
  return {
    ...contents,
    around,
    image: image && {name: image.text, path: image.path, line: image.line, span: image.span},
    start: entrypoint.length > 0 ? 'entry-point' : ofImage,
    selectsV2: variables.findLast(({name}) => name === 'ETCDCTL_API')?.text === '2',
  };
}

/** The script that starts etcd in images such as Bitnami's reads or writes a configuration file by itself. */
function noteEntrypointFiles(mountPaths: readonly Word[], {variables, around}: Scope): void {
  const solution = "give etcd's configuration file from a running container with --config, in place of this file";
  for (const mount of mountPaths.filter(({text}) => /etcd.*(?:\/conf\/?|\.conf|\.ya?ml)$/.test(text)))
    around.unread({...mount, what: `the image can read settings from ${mount.text}`, solution});
  for (const variable of variables.filter(({name}) => /^ETCD_(?:CFG_|CONF_FILE)/.test(name)))
    around.unread({...variable, what: `the image makes a configuration file from ${variable.name}`, solution});
}

/** Each start of etcd in a script. `args`: what `$@` holds; undefined: that is not known. */
export function readScript(commands: readonly (readonly Word[])[], scope: Scope, args?: readonly Word[]): Contents[] {
  const script = new Script(scope, args);
  for (const command of commands) script.read(command, scope.file, scope.depth ?? 0);
  return script.starts;
}

/** A script can start etcd in several branches. A setting of any of them counts. */
export function merged(starts: readonly Contents[]): Contents | undefined {
  const all = starts.flatMap(({settings}) => settings);
  const groups = Map.groupBy(all, ({path, line, written, span}) => `${path} ${line} ${written} ${span?.start}`);
  return starts[0] && {...starts[0], settings: [...groups.values()].flatMap((same) => same.slice(-1))};
}

class Script {
  readonly starts: Contents[] = [];
  private readonly scope: Scope;
  private readonly around: Surroundings;
  private readonly functions = new Set<string>();
  private readonly variables: Variable[];
  private args: readonly Word[] | undefined;
  /** Of functions and loops. */
  private nesting = 0;
  /** A start in a function or a loop can run after any later line. */
  private canStartLater = false;
  /** What was not read after the last start. It counts only if another one follows. */
  private readonly afterStart: Unread[] = [];

  constructor(scope: Scope, args: readonly Word[] | undefined) {
    this.scope = scope;
    this.around = scope.around;
    this.variables = [...scope.variables];
    this.args = args;
  }

  read(command: readonly Word[], file: ConfigFile, depth: number): void {
    const {variables} = this;
    const [, defined] =
      /^(?:function (\w+)|(\w+) ?\(\))/.exec(command.map(({text}) => text).join(' '))?.filter(Boolean) ?? [];
    if (defined !== undefined) this.functions.add(defined);
    this.noteSubstitutions(command);
    if (command[0]?.text === 'do' || command.some(({text}) => /^(?:\S*\))?\{$/.test(text))) this.nesting++;
    if (/^(?:\}|done)$/.test(command[0]?.text ?? '')) this.nesting--;
    const from = command.findIndex(({text}) => !KEYWORD.test(text));
    const given = from < 0 ? [] : command.slice(from);
    const [first, ...rest] = given;
    if (first === undefined) return;
    if (DECLARATION.test(first.text)) return this.assign(rest, file);
    if (given.every(({text}) => /^\w+\+?=/.test(text)) || /^\w+\+?=\(/.test(first.text))
      return this.assign(given, file);
    const withArgs = given.flatMap((word) => (/^\$\{?[@*]\}?$/.test(word.text) ? (this.args ?? word) : word));
    const words = expanded(withArgs, variables, 'shell');
    if (/^(?:source|\.)$/.test(first.text)) return this.source(words[1], depth);
    if (first.text === 'set' && words[1]?.text === '--') {
      this.args = words.slice(2);
      return;
    }
    if (this.functions.has(first.text) && argumentsAt(words) < 0) return;
    const start = readProcess(words, {...this.scope, file, variables: [...variables], depth}, first.text === 'exec');
    if (start !== undefined) this.add(start);
    else if (first.text === 'eval' || given.some(({text}) => setsSetting(text))) this.notUnderstood(first);
  }

  private noteSubstitutions(command: readonly Word[]): void {
    // Those in the script of `sh -c` are read with it.
    for (const inner of scriptIn(command) === undefined ? command.flatMap(substitutionsIn) : []) {
      const words = inner.filter(({text}) => !KEYWORD.test(text));
      if (!this.functions.has(words[0]?.text ?? '')) noteCommand(words, this.scope);
      this.noteSubstitutions(words);
    }
  }

  private add(start: Contents): void {
    this.starts.push(start);
    this.canStartLater ||= this.nesting !== 0;
    for (const one of this.afterStart.splice(0)) this.around.unread(one);
  }

  private unread(one: Unread): void {
    if (this.starts.length === 0 || this.canStartLater) this.around.unread(one);
    else this.afterStart.push(one);
  }

  private assign(words: readonly Word[], file: ConfigFile): void {
    const {variables} = this;
    const [, array] = /^(\w+)\+?=\(/.exec(words.find(({text}) => !text.startsWith('-'))?.text ?? '') ?? [];
    // `${name[@]}` is never replaced, so the flags in an array are reported where they are used.
    if (array !== undefined) return;
    for (const word of words) {
      const text = expandedText(
        word.text.replace(/^(\w+)\+=/, (_, name) => `${name}=\${${name}:-}`),
        variables,
        'shell',
      );
      const [variable] = assigned({...word, text}, file);
      if (variable === undefined) {
        if (/^[$`]/.test(word.text)) this.notUnderstood(word);
        continue;
      }
      // The script may take either branch, so a value that it replaces is as possible as the new one.
      const old = variables.findLast(({name}) => name === variable.name)?.text ?? '';
      variables.push(variable.text.includes(old) ? variable : {...variable, text: `$${variable.name}`});
    }
  }

  private source(named: Word | undefined, depth: number): void {
    if (named === undefined) return;
    const file = depth < DEPTH_MAX ? this.around.find('environment', named.text, named) : undefined;
    if (file === undefined) {
      const what = `${named.text} can set variables of etcd, and is not here`;
      this.unread({...named, what, solution: 'add a copy with --config'});
    } else for (const command of commandsOf(file.text, file)) this.read(command, file, depth + 1);
  }

  private notUnderstood(word: Word): void {
    const solution = 'give the command line as `ps` prints it, and a file with the ETCD_ variables of the process';
    this.unread({...word, what: 'this command can set variables of etcd', solution});
  }
}

/** As in `: ${ETCD_ENABLE_V2:=true}` or `echo ETCD_ENABLE_V2=true >> FILE`. */
function setsSetting(text: string): boolean {
  const name = flagOfVariable(/\b(ETCD_\w+):?=/.exec(text)?.[1] ?? '') ?? '';
  return flagNamed(name) !== undefined && !isOwnSetting(name);
}
