// runs/causes/from-shards.ts: what several shards, or an earlier attempt, have found out about one cause.
import {must} from '../../base/assert.ts';
import type {Group} from './found.ts';

/** `same`: the one with the most evidence first. It has no runs, because their lines are read again. */
export const fromShards = (same: readonly Group[]): Group => ({
  ...must(same[0], 'a shard has the cause'),
  counts: [],
  runs: [],
  ...(same.some(({trials}) => trials !== undefined) && {trials: same.flatMap(({trials = []}) => trials)}),
  publicBug: same.find(({publicBug}) => publicBug !== undefined)?.publicBug,
  trigger: same.find(({trigger}) => trigger !== undefined)?.trigger,
});
