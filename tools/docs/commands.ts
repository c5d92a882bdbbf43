// tools/docs/commands.ts: the reference of commands, made from the same tree as `--help`.
import type {Command} from 'commander';
import {makeProgram} from '../../cli/program.ts';
import {code, plain, type Sections, tableOf} from './markdown.ts';

/** The sections of docs/commands.md. */
export function commandSections(): Sections {
  const commands = commandsBelow(makeProgram());
  const index = commands.map((command) => {
    const name = nameOf(command);
    return [`[${code(name)}](#${name.replaceAll(' ', '-')})`, plain(command.description())];
  });
  return {commands: [...tableOf(['command', 'what it does'], index), ...commands.flatMap(linesOf)]};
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

function linesOf(command: Command): string[] {
  const help = command.createHelp();
  const rows = help.visibleArguments(command).map((one) => [code(one.name()), plain(help.argumentDescription(one))]);
  const options = help.visibleOptions(command).filter((option) => command.options.includes(option));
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
