// cli/upgrade/upgrade-search.ts: the simulated upgrades of `etcdsim upgrade`, and what the user sees while they run.
import {printable} from '../../base/printable.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import {answerUpgrade} from '../../commands/upgrade/answer.ts';
import {verdictOf} from '../../commands/upgrade/document/verdict.ts';
import {type Remember, upgradeForRuns} from '../../commands/upgrade/remember.ts';
import {answerFromSnapshot} from '../../commands/upgrade/snapshot-answer.ts';
import type {UserData} from '../../deployment/data/user-data.ts';
import {largestDatabase, SLOW_BYTES} from '../../deployment/data/user-data.ts';
import type {Allowed} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import type {SeedRange} from '../options/values.ts';
import {showsProgress} from '../output/busy.ts';
import {Progress} from '../output/progress.ts';

export interface Search {
  readonly data: UserData | undefined;
  readonly allowed: Allowed;
  readonly seeds: SeedRange;
  readonly threadCount: number;
  /** What the inputs show without a run. */
  readonly beforeRuns: () => UpgradeAnswer;
  /** They can overrule a failure of the model. */
  readonly hasBinaries: boolean;
  readonly remember: Remember;
  /** Changes what the user sees of a problem. */
  readonly reword?: (text: string) => string;
}

export async function searched(upgrade: Upgrade, search: Search): Promise<UpgradeAnswer> {
  const {data, allowed, seeds, remember} = search;
  if (data !== undefined) return simulated(upgrade, search);
  // The question has the names of one cluster, so it is not kept with the result.
  const found = await remember({upgrade: upgradeForRuns(upgrade), allowed, seeds}, async () => {
    const {upgrade: _asked, ...result} = await simulated(upgrade, search);
    return result;
  });
  return {...found, upgrade};
}

async function simulated(upgrade: Upgrade, search: Search): Promise<UpgradeAnswer> {
  const {data, allowed, seeds, threadCount, beforeRuns, hasBinaries, reword = (text) => text} = search;
  const progress = new Progress(1);
  let hasTold = !showsProgress();
  const tell = (verdict: string): void => {
    if (!hasTold) progress.note(printable(`So far: ${reword(verdict)} The search continues.`));
    hasTold = true;
  };
  const early = hasTold ? undefined : beforeRuns();
  if (early?.safety.startsWith('not-safe') === true) tell(verdictOf(early, {}).headline);
  const options = {
    seeds: seeds.last - seeds.first + 1,
    firstSeed: seeds.first,
    threadCount,
    onRun: (hasFailed: boolean, plannedCount: number) => progress.add(hasFailed, plannedCount),
    onProblem: (what: string) => tell(`${hasBinaries ? 'the model fails' : 'NOT SAFE in at least one case'}: ${what}.`),
  };
  const ask = (asked: Upgrade, settings: Allowed): Promise<UpgradeAnswer> => {
    const steps = largestDatabase(asked.data) < SLOW_BYTES ? {} : {onStep: (text: string) => progress.note(text)};
    return answerUpgrade({...asked, ...steps}, {...options, allowed: settings});
  };
  try {
    return await (data?.snapshot === undefined || upgrade.by === 'restoring'
      ? ask(upgrade, allowed)
      : answerFromSnapshot(upgrade, data, allowed, ask));
  } finally {
    progress.stop();
  }
}
