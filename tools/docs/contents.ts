// tools/docs/contents.ts: the pages of the manual, by the reader's task. The site's sidebar shows them in this order.

export interface Chapter {
  readonly title: string;
  /** Each takes a reader through one task, so each of its commands is executed, or has a reason in examples/other-commands.ts. */
  readonly areGuides: boolean;
  /** Paths from the root. */
  readonly pages: readonly string[];
}

const chapter = (title: string, areGuides: boolean, names: string): Chapter => ({
  title,
  areGuides,
  pages: names.split(/\s+/).map((name) => (/^[A-Z]+$/.test(name) ? `${name}.md` : `docs/${name}.md`)),
});

export const CHAPTERS: readonly Chapter[] = [
  chapter('Start here', false, 'README how-it-works what-it-finds reports'),
  chapter('Find bugs in etcd', true, 'campaigns binaries pull-requests data-races stress first-case'),
  chapter('Understand and fix a failure', true, 'explanations clients debugging'),
  chapter('Operate a cluster', true, 'upgrades upgrade-gate outages diagnose'),
  chapter('Test your own client', true, 'serve programs'),
  chapter('Help', false, 'troubleshooting glossary accuracy platforms CHANGELOG'),
  chapter(
    'Reference for testing',
    false,
    `commands reference/campaigns reference/explanations reference/binaries reference/pull-requests reference/clients tls
    processes reference/serve reference/programs cases scenarios plans checks known-bugs disk-faults other-tools formats`,
  ),
  chapter(
    'Reference for operators',
    false,
    `reference/upgrades reference/upgrade-gate reference/script upgrade-table upgrade-pitfalls reference/recover
    reference/diagnose`,
  ),
];

export const isGuide = (path: string): boolean =>
  path === 'README.md' || CHAPTERS.some(({areGuides, pages}) => areGuides && pages.includes(path));
