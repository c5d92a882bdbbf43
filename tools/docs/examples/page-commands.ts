// tools/docs/examples/page-commands.ts: the commands that a page of the manual tells its reader to run.
import type {SourceFile} from '../../source-files.ts';
import {isGuide} from '../contents.ts';

export interface PageCommand {
  readonly path: string;
  /** On one line, without a comment. */
  readonly command: string;
  /** The lines below a command that begins with `$ `. Absent: the page shows no output. */
  readonly shown?: readonly string[];
  /** Of the first line after the command. */
  readonly outputIndex: number;
  /** Then it is executed, or has a reason in other-commands.ts. */
  readonly isOfGuide: boolean;
}

const FENCE = /^\s*```(\w*)/;

/** In the order of the page: lines that begin with `$ `, and the lines of `sh` blocks and of indented blocks. */
export function commandsIn({path, text}: SourceFile): PageCommand[] {
  const lines = text.split('\n');
  const commands: PageCommand[] = [];
  let language: string | undefined;
  const isOfGuide = isGuide(path);
  for (let index = 0; index < lines.length; index++) {
    let line = lines[index] ?? '';
    const fence = FENCE.exec(line);
    if (fence !== null) {
      language = language === undefined ? fence[1] : undefined;
      continue;
    }
    const hasOutput = language !== undefined && line.startsWith('$ ');
    if (!hasOutput && !(language === undefined ? /^ {4}\S/.test(line) : language === 'sh')) continue;
    while (line.endsWith('\\')) line = `${line.slice(0, -1)}${lines[++index]?.trim() ?? ''}`;
    const command = line.replace(/^\$ |(?:^|\s)#(?: .*)?$/g, '').trim();
    if (command === '') continue;
    const outputIndex = index + 1;
    while (hasOutput && !/^(?:\$ |```)/.test(lines[index + 1] ?? '```')) index++;
    commands.push({
      path,
      command,
      outputIndex,
      isOfGuide,
      ...(hasOutput ? {shown: lines.slice(outputIndex, index + 1)} : {}),
    });
  }
  return commands;
}

/** The text of the page with another output below this command. */
export const withOutput = (text: string, {outputIndex, shown = []}: PageCommand, output: readonly string[]): string =>
  text
    .split('\n')
    .toSpliced(outputIndex, shown.length, ...output)
    .join('\n');
