// cluster/case/load-case.ts: cases from files: TypeScript and JavaScript by their default export, YAML and JSON as data.
import {statSync} from 'node:fs';
import type {ResolveHook} from 'node:module';
import module from 'node:module';
import {dirname, extname, resolve} from 'node:path';
import {pathToFileURL} from 'node:url';
import {InputError} from '../../base/input-error.ts';
import {parseYamlDocuments} from '../../base/parse-yaml.ts';
import type {Case, CaseOptions} from '../api/case.ts';
import type {ClientOptions} from '../api/cluster.ts';
import {readText} from '../text-file.ts';
import {checkCaseFile} from './case-file.ts';
import {defineCase, isCase} from './define-case.ts';
import {play} from './play.ts';

const CODE = /^\.(ts|mts|js|mjs)$/;
const DATA = /^\.(yaml|yml|json)$/;

/** The cases in a file; a YAML file may hold several, separated by `---`. Throws InputError. */
export async function loadCases(path: string): Promise<Case[]> {
  if (statSync(path, {throwIfNoEntry: false})?.isFile() !== true)
    throw new InputError(`${path}: there is no such file`);
  const cases = await loadFrom(path);
  if (cases.length === 0) throw new InputError(`${path}: there is no case in this file`);
  return cases;
}

async function loadFrom(path: string): Promise<Case[]> {
  const ending = extname(path);
  if (CODE.test(ending)) return loadCode(path);
  if (DATA.test(ending)) return loadData(path, readText(path));
  throw new InputError(`${path}: a case is a .ts, .js, .yaml or .json file`);
}

async function loadCode(path: string): Promise<Case[]> {
  resolveOwnName();
  let exported: {default?: unknown};
  try {
    exported = (await import(pathToFileURL(resolve(path)).href)) as {default?: unknown};
  } catch (error) {
    if (error instanceof InputError) throw error;
    if ((error as NodeJS.ErrnoException).code === 'ERR_UNKNOWN_FILE_EXTENSION') {
      throw new InputError(
        `${path}: Node ${process.versions.node} does not load TypeScript; use Node >= 22.18 or a .js file`,
      );
    }
    const reason = error instanceof Error ? `${error.name}: ${error.message.split('\n', 1)[0]}` : String(error);
    throw new InputError(`${path}: cannot be loaded: ${reason}`);
  }
  const found = Array.isArray(exported.default) ? exported.default : [exported.default];
  if (!found.every(isCase)) {
    throw new InputError(
      `${path}: export a case by default: export default defineCase('title', {members: 3}, async ({client}) => {…})`,
    );
  }
  const directory = dirname(resolve(path));
  return found.map((one) => ({...one, options: {directory, ...one.options}}));
}

/** Cases in YAML or JSON text. */
export function loadData(path: string, text: string): Case[] {
  const documents = parseYamlDocuments(text, path);
  return documents.map((document, index) => {
    const place = documents.length > 1 ? `${path}: case ${index + 1}` : path;
    const {title, cluster = {}, clients = {}, steps, brokenAs, ...rest} = checkCaseFile(document, place);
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

let isResolving = false;

/** In a checkout, `import {defineCase} from 'etcdsim'` finds the source. An installed package resolves its own name. */
function resolveOwnName(): void {
  const {registerHooks} = module as {registerHooks?: (hooks: {resolve: ResolveHook}) => void};
  if (isResolving || !import.meta.url.endsWith('.ts') || registerHooks === undefined) return;
  isResolving = true;
  const own = new URL('../index.ts', import.meta.url).href;
  registerHooks({
    resolve: (name, context, next) => (name === 'etcdsim' ? {url: own, shortCircuit: true} : next(name, context)),
  });
}
