// deployment/config/command.ts: etcd's flags and variables among words whose variables have been replaced.
import {InputError} from '../../base/input-error.ts';
import {flagNamed} from '../../server-core/release/flags.ts';
import {isUnknown} from './expand.ts';
import type {ConfigSetting, Surroundings} from './member-config.ts';
import {placeOf} from './member-config.ts';
import {flagOfVariable, shownValue} from './secrets.ts';
import type {Variable, Word} from './words.ts';
import {wordsOf} from './words.ts';

/** Where etcd's arguments begin in a command; -1: it does not start etcd. `ps` also prints a user `etcd`. */
export function argumentsAt(words: readonly Word[]): number {
  const isProgram = ({text}: Word, i: number): boolean =>
    /^(?:[^=]*\/|[-@+!]*)etcd(?:\.exe)?$/.test(text) &&
    /^(?:\s*-|[$`]|grpc-proxy$|gateway$)/.test(words[i + 1]?.text ?? '-') &&
    !/^(?:--(?:name|user|hostname)|-[uCvw]?|.*:)$/.test(words[i - 1]?.text ?? '') &&
    (i < words.length - 1 || !isOnlyPath(text, words.slice(0, i))) &&
    !words.slice(0, i).some((word) => NO_STARTERS.test(word.text));
  const at = words.findIndex(isProgram);
  return at < 0 ? -1 : at + 1;
}

/** A program that starts the rest of its command, or the time in a line of `ps`. */
const STARTER =
  /^[-@+!]*(?:\S*\/)?(?:exec|env|nohup|sudo|gosu|su-exec|runuser|chpst|setsid|(?:io)?nice|taskset|tini|dumb-init|[\d-]+:[\d:.]+)$/;

/** As in `du /var/lib/etcd`. No flag follows that would show it to be the program. */
const isOnlyPath = (path: string, before: readonly Word[]): boolean =>
  /(?<!bin)\/etcd$/.test(path) &&
  before.some(({text}) => !/^\w+=/.test(text)) &&
  !before.some(({text}) => STARTER.test(text));

/** Commands that only mention etcd. */
const NO_STARTERS =
  /^(?:\S*\/)?(?:p?grep|pidof|pkill|killall|mkdir|chown|chmod|cd|cp|mv|ln|rm|rmi|ls|echo|which|test|\[\[?|id|(?:user|group)add|systemctl|stop|pull)$/;

function valueFields(name: string, text: string, {isLiteral}: Word): Pick<ConfigSetting, 'value' | 'isUnknown'> {
  // A shell splits such a value into further flags.
  const hidesFlags = /\s--?[a-z][\w-]*(=|\s|$)/.test(text);
  return {
    value: shownValue(name, text),
    ...((isUnknown(text) && isLiteral !== true) || hidesFlags ? {isUnknown: true} : {}),
  };
}

/** As Go's flag package reads them. No message repeats a word, which can be a secret. */
export function flagsIn(words: readonly Word[], around: Surroundings): ConfigSetting[] {
  const settings: ConfigSetting[] = [];
  const rest = words.filter(({text}) => !/^\$\{?[@*]\}?$/.test(text));
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, given] = /^--?(\w[\w.-]*)(?:=(.*))?$/s.exec(word.text) ?? [];
    if (name === undefined) {
      noteOtherWord(word, settings.at(-1), around);
      continue;
    }
    const kind = flagNamed(name)?.kind;
    const needsValue = given === undefined && kind !== 'bool';
    const next = needsValue && rest[0]?.text.startsWith('--') === false ? rest.shift() : undefined;
    if (needsValue && next === undefined && kind !== undefined)
      throw new InputError(`${placeOf(word)}: --${name}: add its value, as in --${name}=VALUE`);
    const last = next ?? word;
    const end = last.path === word.path ? last.span?.end : undefined;
    const span = word.span === undefined || end === undefined ? undefined : {...word.span, end};
    const text = given ?? next?.text ?? 'true';
    if (/\s--[a-z]/.test(text)) around.unread({...placeIn(word), ...moreFlagsIn(`--${name}`)});
    settings.push({
      source: 'flag',
      written: `--${name}`,
      name,
      ...valueFields(name, text, last),
      ...placeIn(word),
      span,
    });
  }
  return settings;
}

const placeIn = ({path, line}: Word): Pick<Word, 'path' | 'line'> => ({path, line});

const moreFlagsIn = (holder: string) => ({
  what: `the value of ${holder} contains other flags`,
  solution: 'write each flag as a word of its own',
});

function noteOtherWord(word: Word, before: ConfigSetting | undefined, around: Surroundings): void {
  const {text} = word;
  if (text === 'grpc-proxy' || text === 'gateway')
    throw new InputError(`${placeOf(word)}: etcd ${text} is no member; give the configuration of a member`);
  if (/^\s+-/.test(text))
    throw new InputError(
      `${placeOf(word)}: a flag begins with a space, which etcd rejects; remove the backslashes, which continue no line in YAML`,
    );
  if (!isUnknown(text))
    throw new InputError(
      `${placeOf(word)}: the word after ${before?.written ?? 'etcd'} is no flag; write each flag as --name=value`,
    );
  const [, name] = /^\$[{(]?([A-Z_]\w*)/.exec(text) ?? /^\$\{?(\w+)/.exec(text) ?? [];
  around.unread({
    ...placeIn(word),
    what: `${name === undefined ? 'the output of a command' : `$${name}`} can add flags, and the files do not show its value`,
    solution: 'add the file that sets it, or give the command line as `ps` prints it',
  });
}

/** Does the value begin with a flag of etcd? Packages and images pass flags in such a variable: Debian's is DAEMON_ARGS. */
const holdsFlags = ({name, text}: Variable): boolean =>
  flagNamed(flagOfVariable(name) ?? '') === undefined &&
  (flagNamed(/^\s*--?([\w-]+)/.exec(text)?.[1] ?? '') !== undefined ||
    (/^(DAEMON|ETCD)_\w*(ARGS|OPTS|OPTIONS|FLAGS)$/.test(name) && /^\s*[-$]/.test(text)));

/** For a starter that the files do not show, which passes such variables on. */
export const flagsInVariables = (variables: readonly Variable[], around: Surroundings): ConfigSetting[] =>
  flagsIn(variables.filter(holdsFlags).flatMap(wordsOf), around);

/** Variables of other programs are dropped. */
export const variablesIn = (variables: readonly Variable[]): ConfigSetting[] =>
  variables.flatMap((variable) => {
    const {name: written, text, path, line, span} = variable;
    // With a small letter it stands for no flag, and etcd warns about it.
    const name = flagOfVariable(written) ?? (written.startsWith('ETCD_') ? written : undefined);
    // etcd unsets ETCD_VERSION.
    if (name === undefined || name === 'version' || holdsFlags(variable)) return [];
    return [{source: 'variable', written, name, ...valueFields(name, text, variable), path, line, span} as const];
  });
