// library/file/load-case.ts: cases from files: TypeScript and JavaScript by their default export, YAML and JSON as data.

import {statSync} from 'node:fs';
import {dirname, extname, resolve} from 'node:path';
import {readText} from '../../base/host/text-file.ts';
import {InputError} from '../../base/input-error.ts';
import {lineOfObject, parseYamlDocuments} from '../../base/parse-yaml.ts';
import type {Case, CaseOptions} from '../api/case.ts';
import type {ClientOptions} from '../api/cluster.ts';
import {defineCase, isCase} from '../run/define-case.ts';
import {setPlace} from '../run/source-place.ts';
import {checkCaseFile} from './case-file.ts';
import {importCase} from './import-case.ts';
import {rememberCase} from './named-case.ts';
import {play} from './play.ts';
import {unitWarnings} from './unit-warnings.ts';

type Warn = (line: string) => void;

const CODE = /^\.(ts|mts|js|mjs)$/;
const DATA = /^\.(yaml|yml|json)$/i;

/** The cases in a file; a YAML file may hold several, separated by `---`. Throws InputError. */
export async function loadCases(path: string, warn?: Warn): Promise<Case[]> {
  if (statSync(path, {throwIfNoEntry: false})?.isFile() !== true)
    throw new InputError(`${path}: there is no such file`);
  rememberCase(path);
  const cases = await loadFrom(path, warn);
  if (cases.length === 0) throw new InputError(`${path}: there is no case in this file`);
  return cases;
}

async function loadFrom(path: string, warn: Warn | undefined): Promise<Case[]> {
  const ending = extname(path);
  if (CODE.test(ending)) return loadCode(path);
  if (DATA.test(ending)) return loadData(path, readText(path), warn);
  // Node loads code only by its exact extension.
  if (CODE.test(ending.toLowerCase())) throw new InputError(`${path}: write the extension in lower case`);
  throw new InputError(`${path}: a case is a .ts, .js, .yaml or .json file`);
}

async function loadCode(path: string): Promise<Case[]> {
  const exported = await importCase(path);
  const found = Array.isArray(exported) ? exported : [exported];
  if (!found.every(isCase)) {
    throw new InputError(
      `${path}: export a case by default: export default defineCase('title', {members: 3}, async ({client}) => {…})`,
    );
  }
  const directory = dirname(resolve(path));
  return found.map((one) => ({...one, options: {directory, ...one.options}}));
}

/** Cases in YAML or JSON text. */
export function loadData(path: string, text: string, warn?: Warn): Case[] {
  const documents = parseYamlDocuments(text, path);
  return documents.map((document, index) => {
    const inFile = documents.length > 1 ? `: case ${index + 1}` : '';
    const placeOfStep = (step: unknown): string => {
      const line = lineOfObject(step);
      return `${path}${line === undefined ? '' : `:${line}`}${inFile}`;
    };
    const {
      title,
      cluster = {},
      clients = {},
      steps,
      brokenAs,
      ...rest
    } = checkCaseFile(document, path + inFile, placeOfStep);
    for (const step of steps) {
      const line = lineOfObject(step);
      if (line !== undefined) setPlace(step, {path: resolve(path), line});
      if (warn !== undefined) for (const text of unitWarnings(step)) warn(`warning: ${placeOfStep(step)}: ${text}`);
    }
    const options = {
      directory: dirname(resolve(path)),
      ...cluster,
      ...rest,
      ...(brokenAs === undefined ? {} : {brokenAs}),
    };
    return defineCase(title, options as CaseOptions, async (context) => {
      await play(context, steps, clients as Readonly<Record<string, ClientOptions>>);
    });
  });
}
