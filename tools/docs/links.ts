// tools/docs/links.ts: the links and anchors of a page, as GitHub reads them.
import {posix} from 'node:path';
import type {SourceFile} from '../source-files.ts';

export interface Link {
  /** As it is written, without the `!` of a picture. */
  readonly whole: string;
  readonly label: string;
  /** Empty within a page. */
  readonly file: string;
  readonly anchor: string | undefined;
  readonly isPicture: boolean;
}

const withoutBlocks = (text: string): string => text.replaceAll(/^```[\s\S]*?^```/gm, '');

export const slugOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\d _-]/gu, '')
    .replaceAll(' ', '-');

/** Those of the headings. GitHub numbers a repeated one. */
function anchorsOf(text: string): string[] {
  const slugs = [...withoutBlocks(text).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) => slugOf(heading));
  return slugs.map((slug, at) => {
    const count = slugs.slice(0, at).filter((one) => one === slug).length;
    return count === 0 ? slug : `${slug}-${count}`;
  });
}

export function linksIn(text: string): Link[] {
  const found = withoutBlocks(text).matchAll(/`[^`\n]*`|(!?)(\[((?:[^[\]`]|`[^`]*`)*)\]\(([^)\s]+)\))/g);
  return [...found].flatMap(([, mark, whole, label = '', target = '']) => {
    const [file = '', anchor] = target.split('#');
    return whole === undefined ? [] : [{whole, label, file, anchor, isPicture: mark === '!'}];
  });
}

/** Links to files or headings that do not exist. `read` gets a path from the root, and returns undefined if nothing is there. */
export function deadLinks({path, text}: SourceFile, read: (path: string) => string | undefined): string[] {
  return linksIn(text).flatMap(({file, anchor}) => {
    if (/^https?:/.test(file)) return [];
    const target = file === '' ? text : read(posix.join(posix.dirname(path), file));
    const isDead = target === undefined || (anchor !== undefined && !anchorsOf(target).includes(anchor));
    return isDead ? [anchor === undefined ? file : `${file}#${anchor}`] : [];
  });
}
