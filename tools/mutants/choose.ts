// tools/mutants/choose.ts: which defects the options of `npm run tool -- mutants` name.
import {existsSync, readFileSync} from 'node:fs';
import {basename, join, resolve} from 'node:path';
import {pathToFileURL} from 'node:url';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {MUTANTS} from './all.ts';
import {MisfitError, type Mutant, mutated, type Patch} from './mutant.ts';
import {applyPatch} from './search.ts';

/** The options that choose written mutants. */
export interface Choice {
  readonly only?: string | undefined;
  readonly sample?: {readonly count: number; readonly seed: number} | undefined;
}

/** Those with these names, or all. */
export function named<M extends {readonly name: string}>(mutants: readonly M[], option: string, names?: string) {
  if (names === undefined) return mutants;
  return names.split(',').map((name) => {
    const mutant = mutants.find((known) => known.name === name);
    if (mutant === undefined) throw new InputError(`${option} ${name}: there is no such mutant; see --list`);
    return mutant;
  });
}

/** All that the options name together; undefined if there is no such option. */
export function chosenMutants({only, sample}: Choice): readonly Mutant[] | undefined {
  const parts = [
    ...(only === undefined ? [] : [named(MUTANTS, '--only', only)]),
    ...(sample === undefined ? [] : [Random.fromSeed(sample.seed).shuffle(MUTANTS).slice(0, sample.count)]),
  ];
  return parts.length === 0 ? undefined : [...new Set(parts.flat())];
}

/** The folder of `--checkout`. */
export function checkoutAt(text: string): string {
  const folder = resolve(text);
  if (!existsSync(join(folder, 'bin', 'etcdsim.js')))
    throw new InputError(`--checkout ${text}: is no checkout of etcdsim`);
  if (!existsSync(join(folder, 'node_modules'))) throw new InputError(`--checkout ${text}: run 'npm ci' there first`);
  return folder;
}

/** The mutants as they fit the code of a checkout: where that differs, the checkout's own mutant of that name. */
export async function fitted(mutants: readonly Mutant[], checkout: string): Promise<Mutant[]> {
  const fits = (mutant: Mutant): boolean => {
    try {
      mutated(mutant, readFileSync(join(checkout, 'server-core', mutant.file), 'utf8'));
      return true;
    } catch (error) {
      if (error instanceof MisfitError || (error as NodeJS.ErrnoException).code === 'ENOENT') return false;
      throw error;
    }
  };
  if (mutants.every(fits)) return [...mutants];
  const list = join(checkout, 'tools', 'mutants', 'all.ts');
  const own: readonly Mutant[] = existsSync(list) ? (await import(pathToFileURL(list).href)).MUTANTS : [];
  return mutants.map((mutant) => {
    const fitting = [mutant, ...own.filter(({name}) => name === mutant.name)].find(fits);
    if (fitting !== undefined) return fitting;
    throw new InputError(`mutant ${mutant.name} does not fit the code in ${checkout}; choose others with --only`);
  });
}

/** The patch in a file. Throws InputError if it does not fit the checkout. */
export function patchIn(file: string, checkout: string): Patch {
  const patch = {name: basename(file), patch: readText(file)};
  applyPatch(checkout, patch, '--check');
  return patch;
}
