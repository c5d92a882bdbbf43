// cli/options/old-names.ts: options that have got a clearer name. The old name is hidden and keeps working.
import {type Command, Option} from 'commander';

const NEW_NAMES = new WeakMap<Option, string>();

/** `newName`: what replaces it, as in `--fail-on warning`. */
export function oldOption(flags: string, newName: string): Option {
  const option = new Option(flags, `the same as ${newName}`).hideHelp();
  NEW_NAMES.set(option, newName);
  return option;
}

/** The option, followed by its old name. Commands read the value of both under the old name. */
export function withOldName(option: Option, oldName: string): [Option, Option] {
  const old = oldOption(option.flags.replace(/^\S+/, oldName), option.long ?? option.flags);
  if (option.parseArg !== undefined) old.argParser(option.parseArg);
  option.attributeName = () => old.attributeName();
  return [option, old];
}

export function addWithOldName(command: Command, option: Option, oldName: string): Command {
  for (const one of withOldName(option, oldName)) command.addOption(one);
  return command;
}

/** The name that messages use. */
export const nameOfOption = (option: Option): string => NEW_NAMES.get(option) ?? option.long ?? option.flags;

/** A message knows only the new names. Returns it with those that the user has typed in `words`. */
export function asTyped(message: string, {options}: Command, words: readonly string[]): string {
  const isTyped = ({long}: Option): boolean => words.some((word) => word.split('=', 1)[0] === long);
  const hasEnds = options.some((one) => one.long === '--to' && isTyped(one));
  const hasPath = options.some((one) => one.long === '--path' && isTyped(one));
  return options
    .filter((option) => NEW_NAMES.has(option) && isTyped(option))
    .reduce(
      (text, option) =>
        text.replaceAll(new RegExp(`${nameOfOption(option)}(?![\\w-])(=?)`, 'g'), (_, sign) =>
          sign === '' ? `${option.long}` : `${option.long} `,
        ),
      // Commands turn one form of a path into the other (release-path.ts).
      hasEnds === hasPath
        ? message
        : message.replace(hasEnds ? /^--path\b/ : /^--(?:from|via|to)\b/, hasEnds ? '--from and --to' : '--path'),
    );
}
