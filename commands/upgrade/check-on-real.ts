// commands/upgrade/check-on-real.ts: the upgrades of an answer on real servers, to see whether they agree with the simulation.

import type {WalkFailure} from '../../deployment/steps/failure.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import type {Setting} from '../../deployment/steps/setting.ts';
import {usualIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {failureOf} from '../../deployment/steps/walk.ts';
import type {Problem, UpgradeAnswer} from './answer.ts';
import {unchanged} from './runs.ts';

/** Real binaries by release. */
export type Binaries = Readonly<Record<string, string>>;

export interface RealRun {
  readonly upgrade: Upgrade;
  readonly setting: Setting;
  /** What it should show. Undefined: it is the recommended route, which should pass. */
  readonly problem: Problem | undefined;
  /** Releases without a binary. If there is one, nothing was run. */
  readonly missing: readonly string[];
  readonly failure: WalkFailure | undefined;
  /** It has a result, and that is not the simulated one. */
  readonly differs: boolean;
}

export const releasesWithoutBinary = (route: readonly Stage[], etcd: Binaries): string[] =>
  route.map(({release}) => release).filter((release) => etcd[release] === undefined);

/** For each problem, the run in which the model has shown it. */
export const wantedOfProblems = ({
  upgrade,
  problems,
}: UpgradeAnswer): Pick<RealRun, 'upgrade' | 'setting' | 'problem'>[] =>
  problems.map((problem) => ({
    upgrade:
      problem.flags === undefined
        ? {...upgrade, route: problem.foundOn ?? upgrade.route}
        : unchanged(upgrade, problem.flags),
    setting: problem.cause.ways[0].setting,
    problem,
  }));

/** Runs the recommended route, and the original route in each problem. */
export async function checkOnReal(answer: UpgradeAnswer, etcd: Binaries): Promise<RealRun[]> {
  const {upgrade, allowed, recommended} = answer;
  const wanted = [
    // Without a recommended route, a problem remains on each: there is nothing that must pass.
    ...(recommended === undefined
      ? []
      : [{upgrade: {...upgrade, route: recommended}, setting: usualIn(allowed), problem: undefined}]),
    ...wantedOfProblems(answer),
  ];
  const runs: RealRun[] = [];
  for (const run of wanted) {
    const missing = releasesWithoutBinary(run.upgrade.route, etcd);
    const failure = missing.length > 0 ? undefined : await failureOf({...run.upgrade, setting: run.setting}, {etcd});
    const hasResult = missing.length === 0 && failure?.isUndecided !== true;
    runs.push({
      ...run,
      missing,
      failure,
      differs: hasResult && (failure === undefined) !== (run.problem === undefined),
    });
  }
  return runs;
}
