// tools/docs/figures.ts: totals of measured tables, so that a figure is written down once.
import type {Sections} from './markdown.ts';

/** The counts. `read` gets a path from the root. */
export function figureSections(read: (path: string) => string): Sections {
  const explained = read('tools/explained-results.md').match(/^\| `.*$/gm) ?? [];
  const accuracy = read('docs/accuracy.md');
  const [, table = ''] = /^\| real etcd \| calls compared.*\n((?:\|.*\n)+)/m.exec(accuracy) ?? [];
  const calls = (table.match(/\d+,\d{3}/g) ?? []).map((cell) => Number(cell.replace(',', '')));
  if (calls.length === 0) throw new Error('docs/accuracy.md has no table of compared calls');
  const figure = (pattern: RegExp): number => {
    const found = pattern.exec(accuracy)?.[1];
    if (found === undefined) throw new Error(`docs/accuracy.md has no figure that matches ${pattern}`);
    return Number(found.replaceAll(',', ''));
  };
  return {
    'blind-count': figure(/^\| blind \| (\d+) real fixes/m),
    'blind-found-count': figure(/\*\*(\d+) were shown/),
    'track-record-count': figure(/\*\*found \d+ of the (\d+)/),
    'track-record-found-count': figure(/\*\*found (\d+) of the/),
    'swarm-speed': figure(/\*\*(\d+) times real time/),
    'compared-call-count': calls.reduce((sum, count) => sum + count),
    'explained-count': explained.length,
    'rightly-explained-count': explained.filter((row) => row.endsWith('| right |')).length,
  };
}
