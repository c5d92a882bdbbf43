// commands/fidelity/compare-seeds.ts: compares the sequences of many seeds, each in a process of its own.

import {Pool, workerNamed} from '../../base/host/pool.ts';
import type {JobCounter} from '../../base/host/user-output.ts';
import type {CompareOptions, Comparison} from './compare/compare.ts';

/** What a process needs for one sequence. */
export type CompareJob = Omit<CompareOptions, 'progress'>;

/**
 * Compares several sequences at once, and returns those without a difference, by seed. Real members under load can miss a timeout, so all others must be
 * compared again, alone.
 */
export async function equalAmong(
  jobs: readonly CompareJob[],
  threadCount: number,
  progress: JobCounter,
): Promise<Map<number, Comparison>> {
  const program = workerNamed('compare-worker', import.meta.url);
  const pool = new Pool<CompareJob, Comparison>({program, threadCount, needsProcess: () => true});
  const equal = new Map<number, Comparison>();
  try {
    const quick = jobs.map((job) => ({...job, shrink: false}));
    for await (const {input, output} of pool.inOrder(quick, undefined, () => undefined)) {
      if (output?.differences.length === 0) equal.set(input.seed, output);
      progress.add(!equal.has(input.seed));
    }
  } finally {
    await pool.close();
  }
  return equal;
}
