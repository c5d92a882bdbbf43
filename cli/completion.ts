// cli/completion.ts: `etcdsim completion bash|zsh|fish`: a script for the shell, made from the tree of commands.
import type {Command, Option} from 'commander';
import {ALL_SCENARIOS} from '../scenarios/catalog.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {SIMULATED} from '../server-core/release/released.ts';
import {EXIT_OK} from './exit-code.ts';
import {valuesOf} from './options/options.ts';

/** What can stand at one place of a command line. */
interface Words {
  readonly words: readonly string[];
  readonly takesFiles: boolean;
}

/** A command, with its arguments as words. */
interface Place extends Words {
  /** As in `known-bugs find`; empty for the program itself. */
  readonly path: string;
  /** By every name under which they can be typed. */
  readonly commands: readonly {readonly name: string; readonly path: string; readonly description: string}[];
  /** `value`: undefined if the option takes none. */
  readonly options: readonly {readonly name: string; readonly description: string; readonly value: Words | undefined}[];
}

const SCRIPTS = {bash: bashScript, zsh: zshScript, fish: fishScript};

/** Prints the script. */
export function completionCommand(program: Command, shell: keyof typeof SCRIPTS): number {
  console.log(SCRIPTS[shell](placesOf(program, '')));
  return EXIT_OK;
}

function placesOf(command: Command, path: string): Place[] {
  const help = command.createHelp();
  const children = help.visibleCommands(command).filter((child) => child.name() !== 'help');
  const pathOf = (child: Command): string => `${path} ${child.name()}`.trim();
  const names = command.registeredArguments.map((argument) => argument.name());
  const place: Place = {
    path,
    words: command.registeredArguments.flatMap(
      (argument) => argument.argChoices ?? argumentWords(path, argument.name()),
    ),
    takesFiles: names.some((name) => !['id', 'name', 'shell', 'title'].includes(name)),
    commands: children.map((child) => ({name: child.name(), path: pathOf(child), description: child.description()})),
    options: help.visibleOptions(command).map((option) => ({
      name: option.long ?? option.flags,
      description: option.description,
      value: option.required ? optionWords(option) : undefined,
    })),
  };
  return [place, ...children.flatMap((child) => placesOf(child, pathOf(child)))];
}

function argumentWords(path: string, name: string): string[] {
  const scenarios = ALL_SCENARIOS.map((scenario) => scenario.name);
  if (name === 'scenario') return ['all', ...scenarios];
  if (path === 'scenarios show') return scenarios;
  return name === 'id' ? [...KNOWN_BUGS.keys()] : [];
}

function optionWords(option: Option): Words {
  const [, value = ''] = /<(.*)>/.exec(option.flags) ?? [];
  const isRelease = value === 'x.y.z' || value === 'release';
  const releases = isRelease ? [...SIMULATED].flatMap(([minor, patches]) => [minor, ...patches]) : [];
  // `came-from:<release>` is a form, and the user writes the rest.
  const words = (valuesOf(option) ?? releases).map((word) => word.replace(/<.*>$/, ''));
  return {words, takesFiles: /^(file|folder|dir|path$|release=path)/.test(value)};
}

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** The part of the script that bash and zsh share. */
function wordsFunction(places: readonly Place[]): string {
  const set = ({words, takesFiles}: Words): string =>
    `found=(${words.map(quoted).join(' ')}); files=${takesFiles ? 1 : 0}`;
  const steps = places.flatMap(({path, commands}) =>
    commands.map((child) => `      ${quoted(`${path}/${child.name}`)}) place=${quoted(child.path)} ;;`),
  );
  const values = places.flatMap(({path, options}) =>
    options.flatMap(({name, value}) => (value ? [`    ${quoted(`${path}/${name}`)}) ${set(value)}; return ;;`] : [])),
  );
  const rest = places.flatMap(({path, commands, options, words, takesFiles}) => [
    `    ${quoted(`${path}/-`)}*) ${set({words: options.map(({name}) => name), takesFiles: false})} ;;`,
    `    ${quoted(`${path}/`)}*) ${set({words: [...commands.map(({name}) => name), ...words], takesFiles})} ;;`,
  ]);
  return `# Arguments: the word at the cursor, and the words before it. Sets found and files.
_etcdsim_words() {
  local current="$1" place='' last='' word
  shift
  for word in "$@"; do
    case "$place/$word" in
${steps.join('\n')}
    esac
    [ "$word" = = ] || last="$word"
  done
  case "$place/$last" in
${values.join('\n')}
  esac
  case "$place/$current" in
${rest.join('\n')}
  esac
}`;
}

function bashScript(places: readonly Place[]): string {
  return `# Completion of etcdsim for bash: source <(etcdsim completion bash)
${wordsFunction(places)}
_etcdsim() {
  local found=() files=0 word current="\${COMP_WORDS[COMP_CWORD]}"
  # bash makes a word of the = in --plant=NAME.
  if [ "$current" = = ]; then current=''; fi
  _etcdsim_words "$current" "\${COMP_WORDS[@]:1:COMP_CWORD-1}"
  COMPREPLY=()
  for word in "\${found[@]}"; do
    word="\${word// /\\\\ }"
    if [[ "$word" == "$current"* ]]; then COMPREPLY+=("$word"); fi
  done
  if [ "$files" = 1 ]; then
    compopt -o filenames 2>/dev/null
    while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -f -- "$current")
  fi
}
complete -F _etcdsim etcdsim`;
}

function zshScript(places: readonly Place[]): string {
  return `#compdef etcdsim
# Completion of etcdsim for zsh, after compinit: source <(etcdsim completion zsh)
${wordsFunction(places)}
_etcdsim() {
  local -a found
  local files=0
  _etcdsim_words "\${words[CURRENT]}" "\${(@)words[2,CURRENT-1]}"
  compadd -a found
  if [ "$files" = 1 ]; then _files; fi
}
if [ "\${funcstack[1]}" = _etcdsim ]; then _etcdsim; else compdef _etcdsim etcdsim; fi`;
}

const fishQuoted = (text: string): string => `'${text.replaceAll(/[\\']/g, '\\$&')}'`;

function fishScript(places: readonly Place[]): string {
  const steps = places.flatMap(({path, commands}) =>
    commands.map((child) => `      case ${fishQuoted(`${path}/${child.name}`)}; set place ${fishQuoted(child.path)}`),
  );
  const list = (words: readonly string[]): string => `-a ${fishQuoted(words.map(fishQuoted).join(' '))}`;
  const lines = places.flatMap(({path, commands, options, words, takesFiles}) => {
    const at = `complete -c etcdsim -n ${fishQuoted(`__etcdsim_at ${fishQuoted(path)}`)}`;
    return [
      `${at} ${takesFiles ? '' : '-f '}${list(words)}`,
      ...commands.map(({name, description}) => `${at} ${list([name])} -d ${fishQuoted(description)}`),
      ...options.map(({name, description, value}) => {
        const values = value === undefined ? '' : ` ${value.takesFiles ? '-r -F' : '-x'} ${list(value.words)}`;
        return `${at} -l ${name.slice(2)}${values} -d ${fishQuoted(description)}`;
      }),
    ];
  });
  return `# Completion of etcdsim for fish: etcdsim completion fish | source
function __etcdsim_at
  set -l place ''
  for word in (commandline -opc)[2..-1]
    switch "$place/$word"
${steps.join('\n')}
    end
  end
  test "$place" = "$argv[1]"
end
${lines.join('\n')}`;
}
