// runs/state/replay-tasks.ts: which earlier failures a campaign replays, and in which order.

import {join} from 'node:path';
import {hashText} from '../../base/digest.ts';
import type {Rate} from '../../explain/fix/presence.ts';
import {rankOfSeverity} from '../../history/findings/severities.ts';
import type {FailRules} from '../../reports/campaign/campaign-report.ts';
import {isOpen, namesOf} from '../causes/entries.ts';
import {canContinue} from '../causes/explanations.ts';
import {REPLAYS_FOLDER} from '../causes/found.ts';
import {printedNameOf} from '../causes/names.ts';
import type {LocalFiles} from '../local-files.ts';
import type {CampaignSpec} from '../spec.ts';
import {TrialTable} from '../trials/table.ts';
import {executesAny} from './executed-functions.ts';
import {buildsSince} from './regression-fixed.ts';
import type {ReplayTask} from './replay.ts';
import {type EarlierCause, nightsBefore, pastOf, type State, type StoredNight} from './state.ts';

interface Campaign {
  readonly out: string;
  readonly state: State;
  readonly spec: CampaignSpec;
  readonly stateFolder?: string | undefined;
  readonly local?: LocalFiles | undefined;
}

const rankOfReplay = ({severity, isRegression}: ReplayTask): number => (isRegression ? -1 : rankOfSeverity(severity));

/** A cause whose code does not change is still replayed in one of so many nights, because etcdsim and older binaries change too. */
const TURN_NIGHTS = 7;

/** The causes that tonight's build must fail, or pass, as the last one did. A run is a function of the code that it executes. */
export function sparedCauses({state, spec}: Pick<Campaign, 'state' | 'spec'>): EarlierCause[] {
  const nights = nightsBefore(state, spec.id);
  const last = nights.at(-1);
  const change = spec.past?.change ?? 'unknown';
  if (last === undefined || change === 'unknown') return [];
  const isUntouched = ({executed}: EarlierCause): boolean =>
    change === 'none' || (executed !== undefined && !executesAny(executed, spec.baseline?.changed ?? []));
  const isSettled = ({name}: EarlierCause): boolean =>
    Object.hasOwn(last.causes, name) || last.resolved.includes(name) || last.spared?.includes(name) === true;
  // Its explanation and its comparison begin with the run of a replay.
  const table = new TrialTable(state, spec);
  const needsRun = (cause: EarlierCause): boolean => {
    const {name, explanation, symptomOf, publicBug} = cause;
    const {verdict} = table.ageOf([name]) ?? {};
    const isTold = cause.severity === 'minor' || (symptomOf ?? publicBug) !== undefined;
    const matters = verdict === 'regression' || !isTold;
    return (
      verdict === 'undecided' ||
      (verdict === 'regression' && change !== 'none') ||
      (matters && (explanation === undefined || canContinue(explanation, spec)))
    );
  };
  const hasTurn = ({name}: EarlierCause): boolean => ((hashText(name) >>> 0) + nights.length) % TURN_NIGHTS === 0;
  return state.causes.filter(
    (one) => one.small?.isReal === true && isSettled(one) && isUntouched(one) && !needsRun(one) && !hasTurn(one),
  );
}

/**
 * Those that a night reports even if no run has them. A regression stands until its reproduction passes, or for ever without one, and
 * a cause that may be one until it is tried. If only regressions fail the job, so do all others, which completes the list.
 */
export function standingCauses({state, spec, failOn}: Pick<Campaign, 'state' | 'spec'> & FailRules): EarlierCause[] {
  const spared = sparedCauses({state, spec});
  const nights = nightsBefore(state, spec.id);
  const table = new TrialTable(state, spec);
  const stands = ({name, small}: EarlierCause): boolean => {
    const age = table.ageOf([name]);
    const mayBeRegression = age?.verdict === 'regression' || (age?.verdict === 'undecided' && !age.isTried);
    return spec.past !== undefined && (mayBeRegression || (small !== undefined && failOn === 'regression'));
  };
  return state.causes.filter((one) => isOpen(pastOf(namesOf(one), nights)) && (spared.includes(one) || stands(one)));
}

/** Shards divide them. The worst come first, then open causes, and of those, the ones for which the last nights had no time. */
export function replayTasks({out, state, stateFolder = '', spec, local}: Campaign): ReplayTask[] {
  if (local === undefined) return [];
  const nights = nightsBefore(state, spec.id);
  const spared = sparedCauses({state, spec});
  const table = new TrialTable(state, spec);
  const tasks = state.causes.flatMap((cause): ReplayTask[] => {
    const {name, formerNames, check, small, cure} = cause;
    if (small === undefined || spared.includes(cause)) return [];
    const secret = spec.secrecy?.secret;
    if (small.encrypted !== undefined && secret === undefined) return [];
    const encrypted = small.encrypted && secret && {encrypted: {path: join(stateFolder, small.encrypted), secret}};
    const isResolved = pastOf([name, ...formerNames], nights)?.resolvedOn !== undefined;
    const folder = join(out, REPLAYS_FOLDER, printedNameOf(name));
    const bugs = cure?.kind === 'fixes' ? cure.ids : [];
    const lacksDefect = cure?.kind === 'no-defect' && spec.plant !== name;
    const inNights = rateIn(nights, name);
    const quietNightCount = nights.length - nights.findLastIndex(({causes}) => Object.hasOwn(causes, name));
    const past = {bugs, lacksDefect, inNights, quietNightCount, isResolved};
    const age = table.ageOf([name]);
    const ofRegression = age?.verdict === 'regression' && {
      isRegression: true,
      brokenBuilds: buildsSince(age.regression.without, local.earlier ?? []),
    };
    return [
      {
        kind: 'replay',
        name,
        check,
        severity: cause.severity,
        small,
        spec,
        local,
        folder,
        ...past,
        ...encrypted,
        ...ofRegression,
      },
    ];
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
