// checkers/porcupine/check.ts: checks a whole history partition by partition, and returns findings. The budget is one
// number of steps for the whole history. A partition that uses it up is a finding of kind unknown: it is not a pass.
// Once a violation is found, partitions that were too hard so far stay unknown.
import {assert} from '../../base/assert.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type VerdictKind, verdictOf} from '../../history/verdict.ts';
import type {Call, Model, Partition} from './model.ts';
import {Search, type SearchResult} from './search.ts';

/** Default limit for steps (tries of one call in one state) spent on one history. */
export const STEPS_MAX_DEFAULT = 50_000_000;

/** Steps for each partition in the first round, and how much more it gets in each later one. */
const FIRST_SHARE = 16_384;
const SHARE_GROWTH = 8;
/** A halted search that uses more memory than this (16 MiB) starts again in the next round. */
const HALTED_WORD_COUNT_MAX = 1 << 22;

/** Findings of one history at most, violations first. */
const FINDINGS_MAX = 100;
/** Ids of one partial linearization that a finding keeps: the last ones, where it fails. */
const LINEARIZATION_SIZE_MAX = 2_000;

export interface CheckOptions {
  /** Steps for the whole history. */
  readonly stepsMax: number;
}

export interface CheckResult {
  readonly verdict: VerdictKind;
  readonly findings: readonly Finding[];
  readonly steps: number;
  readonly partitionCount: number;
}

/** Judges a history by a model. Ids in findings are those of the calls. */
export function checkCalls<State, Input, Output>(
  model: Model<State, Input, Output>,
  calls: readonly Call<Input, Output>[],
  options: CheckOptions = {stepsMax: STEPS_MAX_DEFAULT},
): CheckResult {
  const partitions = model.partition?.(calls) ?? [{key: '', calls}];
  const partitionedCount = partitions.reduce((sum, partition) => sum + partition.calls.length, 0);
  assert(partitionedCount === calls.length, 'the partitions do not have each call once');
  const results: SearchResult<State>[] = [];
  const halted: (Search<State, Input, Output> | undefined)[] = [];
  let steps = 0;
  // Every partition gets a small budget before any gets a large one, so that a hard partition does not delay an easy
  // violation.
  for (let share = FIRST_SHARE; ; share *= SHARE_GROWTH) {
    let openCount = 0;
    for (const [place, partition] of partitions.entries()) {
      if (results[place] !== undefined && results[place].kind !== 'unknown') continue;
      const search = halted[place] ?? new Search(model, partition.calls, model.init());
      const before = halted[place] === undefined ? 0 : (results[place]?.steps ?? 0);
      search.advance(Math.min(share, before + Math.max(0, options.stepsMax - steps)));
      const result = search.result();
      steps += result.steps - before;
      results[place] = result;
      if (result.kind === 'unknown') openCount++;
      halted[place] = result.kind === 'unknown' && search.wordCount() <= HALTED_WORD_COUNT_MAX ? search : undefined;
    }
    if (openCount === 0 || steps >= options.stepsMax || share >= options.stepsMax) break;
    if (results.some((result) => result.kind === 'violation')) break;
  }
  const findings: Finding[] = [];
  const byWeight = partitions.map((partition, place) => ({partition, result: results[place] as SearchResult<State>}));
  byWeight.sort((a, b) => weightOf(b.result) - weightOf(a.result)); // stable: partitions stay in order within a kind
  for (const {partition, result} of byWeight) {
    if (result.kind !== 'ok' && findings.length < FINDINGS_MAX) findings.push(describeResult(model, partition, result));
  }
  return {verdict: verdictOf(findings), findings, steps, partitionCount: partitions.length};
}

/** Violations before unknowns. */
function weightOf<State>(result: SearchResult<State>): number {
  return result.kind === 'violation' ? 2 : result.kind === 'unknown' ? 1 : 0;
}

/** A search that did not end well, as a finding with the ids of the calls. */
function describeResult<State, Input, Output>(
  model: Model<State, Input, Output>,
  {key, calls}: Partition<Input, Output>,
  result: SearchResult<State>,
): Finding {
  const idOf = (place: number) => (calls[place] as Call<Input, Output>).id;
  const shared = {
    linearizations: result.partials.map((partial) => partial.slice(-LINEARIZATION_SIZE_MAX).map(idOf)),
    ...(key === '' ? {} : {key}),
  };
  if (result.kind === 'unknown') return finding('history-not-decided', {...shared, steps: result.steps});
  const call = result.stuckAt === undefined ? undefined : calls[result.stuckAt];
  const stuck = call && {id: call.id, client: call.client, text: model.describe(call.input, call.output)};
  const counts = {placedCount: result.linearization.length, count: calls.length};
  return finding('not-linearizable', {...shared, ...counts, stuck, operations: call && [call.id]});
}
