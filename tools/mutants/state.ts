// tools/mutants/state.ts: results of long measurements, kept in etcdsim-out/mutants/ for each version of the code, so that the same command continues
// after an interruption.
import {createHash} from 'node:crypto';
import {existsSync, mkdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {DEFAULT_OUT} from '../../cli/output/default-out.ts';
import {isProductCode, ROOT, sourceFiles} from '../source-files.ts';
import type {Defect} from './mutant.ts';

/** One kind of results, by key. */
export class StateFile<T> {
  private readonly path: string;
  private readonly results: Record<string, T>;

  /** `kind` is part of the name of the file; `checkout` has the code that the results are about. */
  constructor(kind: string, checkout = ROOT) {
    const folder = join(ROOT, DEFAULT_OUT, 'mutants');
    mkdirSync(folder, {recursive: true});
    this.path = join(folder, `${codeHash(checkout)}-${kind}.json`);
    this.results = existsSync(this.path) ? JSON.parse(readFileSync(this.path, 'utf8')) : {};
  }

  get(key: string): T | undefined {
    return this.results[key];
  }

  set(key: string, result: T): void {
    this.results[key] = result;
    writeFileSync(`${this.path}.part`, JSON.stringify(this.results, undefined, 1));
    renameSync(`${this.path}.part`, this.path);
  }
}

function codeHash(checkout: string): string {
  const hash = createHash('sha256');
  for (const {path, text} of sourceFiles(checkout)) {
    if (isProductCode(path) && !path.startsWith('tools/')) hash.update(`${path}\n${text}`);
  }
  return hash.digest('hex').slice(0, 12);
}

/** A search starts again if the defect or its scenarios have changed. */
export function keyOf(defect: Defect): string {
  return keyWith(defect.name, [defect.file, defect.before, defect.after, defect.scenarios]);
}

/** The key of a result that depends on these inputs. */
export function keyWith(name: string, inputs: unknown): string {
  return `${name} ${createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 8)}`;
}
