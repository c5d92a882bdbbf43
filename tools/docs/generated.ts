// tools/docs/generated.ts: the pages of the manual, and the text that each must have for this code.
import {existsSync, readFileSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {markdownFiles, ROOT, type SourceFile} from '../source-files.ts';
import {catalogueSections} from './catalogues.ts';
import {commandSections} from './commands.ts';
import {formatSections} from './formats.ts';
import {gateSections} from './gate.ts';
import {jsonFieldsFile} from './json-fields.ts';
import {withSections} from './markdown.ts';
import {planSections} from './plan-tables.ts';
import {releaseSections, releasesFile} from './releases.ts';
import {schemaFiles} from './schemas.ts';
import {withSources} from './sources.ts';

/** Reads a file by its path from the root. */
export const readFromRoot = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** A folder has no text. */
export function readIfThere(path: string): string | undefined {
  if (!existsSync(join(ROOT, path))) return undefined;
  return statSync(join(ROOT, path)).isDirectory() ? '' : readFromRoot(path);
}

/** The pages as they are. `known-bugs verify --write` leaves a report in docs/, which git ignores. */
export const manualPages = (): SourceFile[] =>
  markdownFiles().filter(({path}) => /^(docs\/.*|[A-Z]+)\.md$/.test(path) && path !== 'docs/track-record.md');

/** Pages, schemas and data as they must be. */
export async function generatedFiles(): Promise<SourceFile[]> {
  const sections = {
    ...planSections(),
    ...commandSections(),
    ...formatSections(),
    ...releaseSections(),
    ...gateSections(),
    ...(await catalogueSections()),
  };
  const textOf = (page: SourceFile): string => withSources(withSections(page, sections), readFromRoot);
  return [
    ...schemaFiles(readFromRoot),
    releasesFile(),
    jsonFieldsFile(),
    ...manualPages().map((page) => ({path: page.path, text: textOf(page)})),
  ];
}
