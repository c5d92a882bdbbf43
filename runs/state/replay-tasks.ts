// runs/state/replay-tasks.ts: which earlier failures a campaign replays, and in which order.

import {join} from 'node:path';
import type {Rate} from '../../explain/fix/rate.ts';
import {rankOfSeverity} from '../../history/findings/severities.ts';
import {REPLAYS_FOLDER} from '../causes/found.ts';
import {printedNameOf} from '../causes/names.ts';
import type {LocalFiles} from '../local-files.ts';
import type {CampaignSpec} from '../spec.ts';
import type {ReplayTask} from './replay.ts';
import {nightsBefore, pastOf, type State, type StoredNight, storedSeverityOf} from './state.ts';

interface Campaign {
  readonly out: string;
  readonly state: State;
  readonly spec: CampaignSpec;
  readonly local?: LocalFiles | undefined;
}

const rankOfReplay = ({severity}: ReplayTask): number => rankOfSeverity(severity);

/** Shards divide them. The worst come first, then open causes, and of those, the ones for which the last nights had no time. */
export function replayTasks({out, state, spec, local}: Campaign): ReplayTask[] {
  if (local === undefined) return [];
  const nights = nightsBefore(state, spec.id);
  const tasks = state.causes.flatMap((cause): ReplayTask[] => {
    const {name, formerNames, check, small, cure} = cause;
    if (small === undefined) return [];
    const isResolved = pastOf([name, ...formerNames], nights)?.resolvedOn !== undefined;
    const folder = join(out, REPLAYS_FOLDER, printedNameOf(name));
    const bugs = cure?.kind === 'fixes' ? cure.ids : [];
    const lacksDefect = cure?.kind === 'no-defect' && spec.plant !== name;
    const inNights = rateIn(nights, name);
    const quietNightCount = nights.length - nights.findLastIndex(({causes}) => Object.hasOwn(causes, name));
    const past = {bugs, lacksDefect, inNights, quietNightCount, isResolved};
    return [{kind: 'replay', name, check, severity: storedSeverityOf(cause), small, spec, local, folder, ...past}];
  });
  const lastOf = ({name}: ReplayTask): number => nights.findLastIndex(({replayed}) => replayed?.includes(name));
  return tasks
    .sort((a, b) => Number(a.isResolved) - Number(b.isResolved))
    .filter((_, at) => at % spec.shard.count === spec.shard.index - 1)
    .sort(
      (a, b) =>
        rankOfReplay(a) - rankOfReplay(b) || Number(a.isResolved) - Number(b.isResolved) || lastOf(a) - lastOf(b),
    );
}

/** Among all runs of the nights that have had it. A plan that has failed once is at least as likely to fail as any plan. */
function rateIn(nights: readonly StoredNight[], name: string): Rate {
  const own = nights.filter(({causes}) => Object.hasOwn(causes, name));
  const runCount = own.reduce((sum, night) => sum + night.runCount, 0);
  const failedCount = own.reduce((sum, {causes}) => sum + (causes[name] ?? 0), 0);
  return {runCount: Math.max(0, runCount - 1), failedCount: Math.max(0, Math.min(runCount, failedCount) - 1)};
}
