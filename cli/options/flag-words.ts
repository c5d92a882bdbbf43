// cli/options/flag-words.ts: reads flags as on etcd's command line.
import {InputError} from '../../base/input-error.ts';
import {flagNamed} from '../../server-core/release/flags.ts';

export const wordsOfFlags = (text: string): string[] =>
  text.split(/\s+/).filter((word) => word !== '' && word !== '\\');

/** `keep`: what is kept of a value. Throws InputError. */
export function flagsInWords(
  given: readonly string[],
  keep = (_name: string, value: string): string => value,
): Record<string, string> {
  const flags: Record<string, string> = {};
  const words = [...given];
  if (/^([^-]\S*\/|\/)?etcd$/.test(words[0] ?? '')) words.shift();
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, name, value] = /^--?(\w[\w-]*)(?:=(.*))?$/.exec(word) ?? [];
    if (name === undefined)
      throw new InputError(
        `--flags ${word.replace(/=.*/, '=…')}: write each flag as --name=value; for a file, use --config`,
      );
    // Only flags that are true or false can be without a value.
    const isBool = flagNamed(name)?.kind === 'bool';
    const next = isBool || value !== undefined || words[0]?.startsWith('-') !== false ? undefined : words.shift();
    if (!isBool && (value ?? next) === undefined && flagNamed(name) !== undefined)
      throw new InputError(`--flags --${name}: add its value, as in --${name}=VALUE`);
    flags[name] = keep(name, value ?? next ?? 'true');
  }
  return flags;
}
