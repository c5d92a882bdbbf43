// cluster/engines/binary/tool-help.ts: the subcommands of a tool, from its help. That has cobra's usual form, or up to 3.5 etcd's own.

export interface Subcommand {
  readonly words: readonly string[];
  /** Of its required arguments, without their brackets. */
  readonly placeholders: readonly string[];
  readonly flags: readonly {readonly name: string; readonly takesValue: boolean}[];
}

/** Returns what the tool prints for these words and `--help`. */
type Help = (words: readonly string[]) => string;

/** The lines below each heading that fits. */
const sectionsOf = (help: string, heading: RegExp): string[] =>
  help.split(/\n(?=\S)/).flatMap((section) => {
    const [first = '', ...lines] = section.split('\n');
    return heading.test(first) ? lines : [];
  });

/** The subcommands that this help lists. */
export function namesIn(help: string): string[][] {
  const names = sectionsOf(help, /^(?!Use ).*commands:?$/i).map((line) =>
    /^(?:(?:\t| {2})([a-z][a-z -]*)\t| {2}([a-z][a-z-]*) )/.exec(line),
  );
  return names.flatMap((found) => (found === null ? [] : [(found[1] ?? found[2] ?? '').split(' ')]));
}

export function subcommandIn(help: string, words: readonly string[]): Subcommand {
  const [usage = ''] = sectionsOf(help, /^usage:$/i);
  const required = usage.replaceAll(/\[[^\]]*\]|\([^)]*\)/g, '');
  const flags = sectionsOf(help, /^(?:Flags|OPTIONS):$/).flatMap((line) => {
    const [, name, value] = /--([a-z][\w-]*)(=| [a-z]\w*(?= {2}))?/.exec(line) ?? [];
    return name === undefined || name === 'help' ? [] : [{name, takesValue: value !== undefined}];
  });
  const placeholders = [...required.matchAll(/<([^>]+)>/g)].map(([, name = '']) => name);
  // `watch [options] [key or prefix]` needs its first one too.
  const [, optional] = /\[(?!options|flags)([a-z][\w ]*)\]/.exec(usage) ?? [];
  return {words, placeholders: placeholders.length === 0 && optional !== undefined ? [optional] : placeholders, flags};
}

/** Only those that have none of their own. */
export function subcommandsOf(help: Help, words: readonly string[] = []): Subcommand[] {
  const text = help(words);
  const names = namesIn(text);
  return names.length === 0 && words.length > 0
    ? [subcommandIn(text, words)]
    : names.flatMap((name) => (name[0] === 'help' ? [] : subcommandsOf(help, [...words, ...name])));
}
