// commands/upgrade/luck.ts: does a cluster always fail, or only with a certain order of its members or a coincidence?
import type {DataSetting} from '../../deployment/steps/on-data.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import type {Failed, Runs} from './runs.ts';

const OTHER_SEEDS = 2;
const BAD_LUCK = {condition: 'the order or the timing of the restarts is unlucky', needsBadLuck: true} as const;

/** `orders`: the setting of the failed run with each order of the members. */
export function luckOf(
  upgrade: Upgrade,
  {setting, seed, failure}: Failed,
  orders: readonly DataSetting[],
  runs: Runs,
): Promise<typeof BAD_LUCK | {readonly condition: undefined}> {
  const attempts = [
    ...orders.map((order) => ({setting: order, seed})),
    ...Array.from({length: OTHER_SEEDS}, (_, i) => ({setting, seed: seed + i + 1})),
  ];
  return runs.expecting(upgrade, attempts, async () => {
    for (const attempt of attempts) {
      const other = await runs.failureOf(upgrade, attempt.setting, {seed: attempt.seed});
      if (other === undefined || other.stage > failure.stage) return BAD_LUCK;
    }
    return {condition: undefined};
  });
}
