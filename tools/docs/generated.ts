// tools/docs/generated.ts: the pages of the manual, and the text that each must have for this code.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {ledgerPage} from '../ledger-docs.ts';
import {limitsPage} from '../limits-docs.ts';
import {markdownFiles, ROOT, type SourceFile} from '../source-files.ts';
import {catalogueSections} from './catalogues.ts';
import {commandSections} from './commands.ts';
import {figureSections} from './figures.ts';
import {formatSections} from './formats.ts';
import {jsonSections} from './json-fields.ts';
import {withSections} from './markdown.ts';
import {planSections} from './plan-tables.ts';
import {schemaFiles} from './schemas.ts';
import {withSources} from './sources.ts';

const WHOLE_PAGES: Readonly<Record<string, () => string>> = {
  'docs/releases.md': ledgerPage,
  'docs/limits.md': limitsPage,
};

/** Reads a file by its path from the root. */
export const readFromRoot = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** The pages as they are. `known-bugs verify --write` leaves a report in docs/, which git ignores. */
export const manualPages = (): SourceFile[] =>
  markdownFiles().filter(({path}) => /^(docs\/.*|[A-Z]+)\.md$/.test(path) && path !== 'docs/track-record.md');

/** Pages and schemas as they must be. */
export async function generatedFiles(): Promise<SourceFile[]> {
  const sections = {
    ...planSections(),
    ...commandSections(),
    ...formatSections(readFromRoot),
    ...jsonSections(),
    ...figureSections(readFromRoot),
    ...(await catalogueSections()),
  };
  const textOf = (page: SourceFile): string =>
    WHOLE_PAGES[page.path]?.() ?? withSources(withSections(page, sections), readFromRoot);
  return [...schemaFiles(), ...manualPages().map((page) => ({path: page.path, text: textOf(page)}))];
}
