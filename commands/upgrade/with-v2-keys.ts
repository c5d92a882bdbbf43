// commands/upgrade/with-v2-keys.ts: keys of the v2 API that a running cluster has shown. Neither its endpoints nor a snapshot
// bring them into the runs, so the runs cannot fail for them.
import type {RestartProblem} from '../../deployment/config/restart-problems.ts';
import {isOn} from '../../deployment/config/rules.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {UpgradeAnswer} from './answer.ts';

const CONDITION = 'the keys that the v2 API has now are still needed';

const OFF_BY_DEFAULT: RestartProblem = {
  name: 'v2-api-in-3.4',
  condition: CONDITION,
  what: '3.4 turns the v2 API off by default',
  advice: 'Add --enable-v2=true to the flags first, because 3.4 turns that API off by default',
};

const GONE: RestartProblem = {
  condition: undefined,
  what: 'the v2 API has keys, on which 3.6 does not start',
  advice:
    'Move all keys and clients of the v2 API to the v3 API first, because 3.6 does not start on such keys. With --data-dir, the steps remove the keys',
  needsOtherFile: true,
};

/** For a cluster whose v2 API has keys. */
export function withV2Keys(answer: UpgradeAnswer): UpgradeAnswer {
  const {upgrade, facts, restartProblems = [], safety} = answer;
  // Only data directories have a count, and the runs have then had the keys.
  if (facts?.v2KeyCount !== undefined || upgrade.by === 'restoring') return answer;
  const [now = '', ...next] = stagesFrom(upgrade.route, upgrade.now).map(({release}) => release);
  const reaches = (first: string): boolean => !isSince(now, first) && next.some((release) => isSince(release, first));
  if (reaches('3.6.0')) {
    const others = restartProblems.filter(({name}) => name !== 'v2-api-in-3.6');
    return {...answer, safety: 'not-safe', restartProblems: [GONE, ...others]};
  }
  if (!reaches('3.4.0') || isOn(upgrade.flags['enable-v2'] ?? '')) return answer;
  return {
    ...answer,
    safety: safety === 'not-safe' ? safety : 'not-safe-if',
    restartProblems: [OFF_BY_DEFAULT, ...restartProblems],
  };
}
