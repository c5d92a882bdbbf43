// tools/docs/commands.ts: the reference of commands, made from the same tree as `--help`.
import type {Command, Option} from 'commander';
import {makeProgram} from '../../cli/program.ts';
import {code, plain, type Sections} from './markdown.ts';

/** Options with a list of values, of which each command takes some. The page explains each value once. */
const WITH_VALUES = ['--fail-on', '--accept'];
/** Options that the head of the page explains for all commands. */
const IN_HEAD = ['--jobs', '--help-all'];
/** The head also says what `--binary` takes. */
const FORMS_OF_BINARY = /\. The value is a path, a saved image, .*$/;

/** The sections of docs/commands.md. */
export function commandSections(): Sections {
  const commands = commandsBelow(makeProgram());
  const index = commands.map((command) => {
    const name = nameOf(command);
    return item(`[${code(name)}](#${name.replaceAll(' ', '-')})`, command.description());
  });
  const shared = sharedOptions(commands);
  return {
    'command-index': index,
    'shared-options': [...shared].map(([flags, meaning]) => item(code(flags), meaning)),
    'fail-on-values': valueList(commands, '--fail-on'),
    'accept-values': valueList(commands, '--accept'),
    commands: commands.flatMap((command) => linesOf(command, shared)),
  };
}

const item = (term: string, meaning: string): string => `- ${term}: ${plain(meaning)}`;

const isOneOf = (longs: readonly string[], {long = ''}: Option): boolean => longs.includes(long);

const optionsOf = (command: Command): Option[] =>
  command
    .createHelp()
    .visibleOptions(command)
    .filter((option) => command.options.includes(option));

const meaningOf = (option: Option, command: Command): string =>
  command.createHelp().optionDescription(option).replace(FORMS_OF_BINARY, '');

/** Each value with its meaning, from a description of the form "purpose. value: meaning. value: meaning". */
function valuesOf({description}: Option): [string, string][] {
  const [, ...parts] = description.split(/\. (?=[\w=-]+: )/);
  return parts.map((part) => [part.slice(0, part.indexOf(': ')), part.slice(part.indexOf(': ') + 2)]);
}

function valueList(commands: readonly Command[], long: string): string[] {
  const options = commands.flatMap(optionsOf).filter((option) => option.long === long);
  return [...new Map(options.flatMap(valuesOf))].map(([value, meaning]) => item(code(value), meaning));
}

/** By an option's flags: the meaning that it has most often, if several commands agree on it. */
function sharedOptions(commands: readonly Command[]): Map<string, string> {
  const all = commands.flatMap((command) =>
    optionsOf(command)
      .filter((option) => !isOneOf([...WITH_VALUES, ...IN_HEAD], option))
      .map((option) => ({flags: option.flags, meaning: meaningOf(option, command)})),
  );
  const counted = all
    .map((one) => ({
      ...one,
      count: all.filter(({flags, meaning}) => flags === one.flags && meaning === one.meaning).length,
    }))
    .filter(({count}) => count > 1);
  const isCommonest = (one: (typeof counted)[number]): boolean =>
    counted.every(({flags, count}) => flags !== one.flags || count <= one.count);
  // They keep the order of the help, because a description can refer to the one before it.
  return new Map(counted.filter(isCommonest).map(({flags, meaning}) => [flags, meaning]));
}

/** Commands that the help lists, each followed by its subcommands. */
const commandsBelow = (parent: Command): Command[] =>
  parent
    .createHelp()
    .visibleCommands(parent)
    .filter((command) => parent.commands.includes(command))
    .flatMap((command) => [command, ...commandsBelow(command)]);

const nameOf = (command: Command): string =>
  command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();

function linesOf(command: Command, shared: ReadonlyMap<string, string>): string[] {
  const help = command.createHelp();
  const isShared = (option: Option): boolean =>
    isOneOf(IN_HEAD, option) || shared.get(option.flags) === meaningOf(option, command);
  const options = optionsOf(command).filter(({long}) => long !== '--help-all');
  const sharedNames = options.filter(isShared).map((option) => code(option.long ?? option.flags));
  const items = [
    ...help
      .visibleArguments(command)
      .filter(({description}) => description !== '')
      .map((one) => item(code(one.name()), help.argumentDescription(one))),
    ...options.filter((option) => !isShared(option)).map((option) => optionItem(option, command)),
    ...(sharedNames.length === 0 ? [] : [item('[Shared](#shared-options)', sharedNames.join(', '))]),
  ];
  const after = textAfterHelp(command);
  return [
    '',
    `## ${nameOf(command)}`,
    '```',
    `etcdsim ${nameOf(command)} ${command.usage()}`,
    ...(after === '' ? [] : ['', after]),
    '```',
    ...items,
  ];
}

function optionItem(option: Option, command: Command): string {
  if (!isOneOf(WITH_VALUES, option)) return item(code(option.flags), meaningOf(option, command));
  const values = valuesOf(option).map(([value]) => code(value));
  return item(`[${code(`--${option.name()}`)}](#what-fails)`, values.join(', '));
}

/** Examples and lists of values. Commander gives them only as a part of the whole help. */
function textAfterHelp(command: Command): string {
  let text = '';
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
    getOutHelpWidth: () => 120,
    getOutHasColors: () => false,
  });
  command.outputHelp();
  return text.replace(command.helpInformation(), '').trim();
}
