// tools/site/pages.ts: the manual's Markdown as the sources of the site. The pages stay as GitHub shows them, except for two things:
// the README is the home page, and the headings in docs/reports.md get links to the reports, which exist only on the site.
import {cpSync, mkdirSync, statSync, writeFileSync} from 'node:fs';
import {dirname, join, posix} from 'node:path';
import {CHAPTERS} from '../docs/contents.ts';
import {manualPages, readFromRoot} from '../docs/generated.ts';
import {linksIn} from '../docs/links.ts';
import {ROOT, type SourceFile} from '../source-files.ts';

export const SITE = join(ROOT, 'out/site');

export const sitePathOf = (path: string): string => (path === 'README.md' ? 'index.md' : path);
const titleOf = (path: string): string =>
  path === 'README.md' ? 'What is etcdsim?' : (/^# (.*)/m.exec(readFromRoot(path))?.[1] ?? path).replaceAll('`', '');

export const sidebar = (): unknown =>
  CHAPTERS.map(({title, pages}) => ({
    text: title,
    collapsed: title.startsWith('Reference'),
    items: pages.map((path) => ({text: titleOf(path), link: `/${sitePathOf(path)}`})),
  }));

/** VitePress leaves a link with a target alone. Its router would look for a page of that name. */
const plainLink = (text: string, href: string): string => `[${text}](${href}){target="_self"}`;

/** A browser would download a file such as a template, so the site has it as text. */
function publish(path: string, folder: string): string {
  const name = /\.(?:json|png|svg)$/.test(path) ? path : `${path}.txt`;
  cpSync(join(ROOT, path), join(folder, 'public', name));
  return name;
}

function forSite({path, text}: SourceFile, folder: string): string {
  const here = posix.dirname(path);
  const reportLink = (_all: string, name: string): string =>
    plainLink('**Open this report**', posix.relative(here, `reports/${name}/index.html`));
  let result = text.replaceAll(/<!-- report: ([\w-]+) -->/g, reportLink);
  for (const {whole, label, file, isPicture} of linksIn(text)) {
    const target = posix.join(here, file);
    if (file === '' || /^https?:/.test(file)) continue;
    if (isPicture) cpSync(join(ROOT, target), join(folder, target));
    else if (target === 'README.md') result = result.replaceAll(whole, whole.replace('README.md', 'index.md'));
    else if (statSync(join(ROOT, target)).isDirectory()) result = result.replaceAll(whole, () => label);
    else if (!file.endsWith('.md')) {
      const link = plainLink(label, `./${posix.relative(here, publish(target, folder))}`);
      result = result.replaceAll(whole, () => link);
    }
  }
  return result;
}

export function writePages(folder: string): void {
  for (const page of manualPages()) {
    const path = join(folder, sitePathOf(page.path));
    const isListed = CHAPTERS.some(({pages}) => pages.includes(page.path));
    mkdirSync(dirname(path), {recursive: true});
    // Pages for contributors and about earlier releases would crowd the results of a user's search.
    writeFileSync(path, `${isListed ? '' : '---\nsearch: false\n---\n'}${forSite(page, folder)}`);
  }
}
