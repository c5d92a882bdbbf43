// tools/docs/commands.ts: the reference of commands, made from the same tree as `--help`.
import type {Command, Option} from 'commander';
import {makeProgram} from '../../cli/program.ts';
import {code, plain, type Sections, tableOf} from './markdown.ts';

/** The sections of docs/commands.md. */
export function commandSections(): Sections {
  const commands = commandsBelow(makeProgram());
  const index = commands.map((command) => {
    const name = nameOf(command);
    return [`[${code(name)}](#${name.replaceAll(' ', '-')})`, plain(command.description())];
  });
  const shared = sharedOptions(commands);
  const sharedRows = [...shared].map(([flags, meaning]) => [code(flags), plain(meaning)]);
  return {
    commands: [
      ...tableOf(['command', 'what it does'], index),
      '',
      '## Shared options',
      ...tableOf(['option', 'meaning'], sharedRows),
      ...commands.flatMap((command) => linesOf(command, shared)),
    ],
  };
}

const optionsOf = (command: Command): Option[] =>
  command
    .createHelp()
    .visibleOptions(command)
    .filter((option) => command.options.includes(option));

const meaningOf = (option: Option, command: Command): string => command.createHelp().optionDescription(option);

/** By an option's flags: the meaning that it has most often, if several commands agree on it. */
function sharedOptions(commands: readonly Command[]): Map<string, string> {
  const all = commands.flatMap((command) =>
    optionsOf(command).map((option) => ({flags: option.flags, meaning: meaningOf(option, command)})),
  );
  const counted = all
    .map((one) => ({
      ...one,
      count: all.filter(({flags, meaning}) => flags === one.flags && meaning === one.meaning).length,
    }))
    .filter(({count}) => count > 1)
    .sort((a, b) => a.flags.localeCompare(b.flags, 'en') || a.count - b.count);
  return new Map(counted.map(({flags, meaning}) => [flags, meaning]));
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
  const rows = help.visibleArguments(command).map((one) => [code(one.name()), plain(help.argumentDescription(one))]);
  const isShared = (option: Option): boolean => shared.get(option.flags) === meaningOf(option, command);
  const options = optionsOf(command).filter((option) => !isShared(option));
  const sharedNames = optionsOf(command).flatMap((option) =>
    isShared(option) ? [code(option.long ?? option.flags)] : [],
  );
  for (const heading of new Set(options.map((option) => option.helpGroupHeading))) {
    const group = options.filter((option) => option.helpGroupHeading === heading);
    if (heading !== undefined) rows.push([`**${heading.replace(/:$/, '')}**`, '']);
    rows.push(...group.map((option) => [code(option.flags), plain(help.optionDescription(option))]));
  }
  const after = textAfterHelp(command);
  return [
    '',
    `## ${nameOf(command)}`,
    '```',
    `etcdsim ${nameOf(command)} ${command.usage()}`,
    ...(after === '' ? [] : ['', after]),
    '```',
    ...(rows.length === 0 ? [] : tableOf(['argument or option', 'meaning'], rows)),
    ...(sharedNames.length === 0 ? [] : ['', `[Shared](#shared-options): ${sharedNames.join(', ')}.`]),
  ];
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
