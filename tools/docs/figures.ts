// tools/docs/figures.ts: totals of measured tables, so that a figure is written down once.
import type {Sections} from './markdown.ts';

/** The counts. `read` gets a path from the root. */
export function figureSections(read: (path: string) => string): Sections {
  const explained = read('tools/explained-results.md').match(/^\| `.*$/gm) ?? [];
  const accuracy = read('docs/accuracy.md');
  const figure = (pattern: RegExp): number => {
    const found = pattern.exec(accuracy)?.[1];
    if (found === undefined) throw new Error(`docs/accuracy.md has no figure that matches ${pattern}`);
    return Number(found.replaceAll(',', ''));
  };
  return {
    'track-record-count': figure(/\*\*found \d+ of the (\d+)/),
    'track-record-found-count': figure(/\*\*found (\d+) of the/),
    'explained-count': explained.length,
    'rightly-explained-count': explained.filter((row) => row.endsWith('| right |')).length,
  };
}
