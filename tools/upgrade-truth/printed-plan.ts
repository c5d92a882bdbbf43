// tools/upgrade-truth/printed-plan.ts: reads the text of a plan as an operator does: which lines belong together, and what a diff does to a file.
import {CannotGoOn} from './waiting.ts';

export type Action =
  | {readonly kind: 'step' | 'by-hand'; text: string}
  | {readonly kind: 'diff'; readonly paths: string[]; readonly lines: string[]};

/** A line of prose, and the indented lines below it. */
export interface Paragraph {
  readonly prose: string;
  readonly actions: Action[];
}

/** A numbered part of the plan. */
export interface Part {
  readonly title: string;
  readonly paragraphs: readonly Paragraph[];
}

export function partsOf(plan: readonly string[]): Part[] {
  const [, ...parts] = plan.join('\n').split(/^\d+\. /m);
  return parts
    .map((part) => part.split('\n'))
    .map(([title = '', ...lines]) => ({title, paragraphs: paragraphsOf(lines)}));
}

export function paragraphsOf(plan: readonly string[]): Paragraph[] {
  const paragraphs: Paragraph[] = [];
  for (const line of plan) {
    if (!line.startsWith('    ')) {
      paragraphs.push({prose: line.trim(), actions: []});
      continue;
    }
    const text = line.slice(4);
    const actions = paragraphs.at(-1)?.actions ?? [];
    const last = actions.at(-1);
    if (text.startsWith('#   @@ ')) {
      const paths = text.slice(7).replace(/,$/, '').split(', ');
      if (last?.kind === 'diff' && last.lines.length === 0) last.paths.push(...paths);
      else actions.push({kind: 'diff', paths, lines: []});
    } else if (text.startsWith('#   ') && last?.kind === 'diff') last.lines.push(text.slice(4));
    else if (text.startsWith('#  ') && last?.kind === 'by-hand') last.text += text.slice(2);
    else if (text.startsWith('# ')) actions.push({kind: 'by-hand', text: text.slice(2)});
    else if (text.startsWith('begin ')) actions.push({kind: 'step', text});
    else if (text.startsWith(' ') && last?.kind === 'step') last.text += text;
  }
  return paragraphs;
}

/** The diff has no context. A new line takes the place of the one removed before it, or goes to the other settings. */
export function patched(text: string, diff: readonly string[]): string {
  const lines = text.replace(/\n$/, '').split('\n');
  let place: number | undefined;
  let isAtImage = false;
  for (const line of diff) {
    const content = line.slice(1);
    if (line.startsWith('-')) {
      place = lines.indexOf(content);
      if (place < 0) throw new CannotGoOn(`the diff removes a line that the file does not have: ${content}`);
      lines.splice(place, 1);
      isAtImage = content.includes('/etcd:');
    } else if (line.startsWith('+')) {
      const lastFlag = lines.findLastIndex((one) => /^\s*(- )?--/.test(one));
      // A setting does not take the place of the image.
      if (isAtImage && !content.includes('/etcd:')) [place, isAtImage] = [undefined, false];
      place ??= lastFlag < 0 ? lines.length : lastFlag + (content.endsWith('\\') ? 0 : 1);
      lines.splice(place++, 0, content);
    } else throw new CannotGoOn(`not a line of a diff: ${line}`);
  }
  return `${lines.join('\n')}\n`;
}
