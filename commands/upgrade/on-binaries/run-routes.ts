// commands/upgrade/on-binaries/run-routes.ts: the routes and failures of an answer, on real binaries in the virtual world.

import type {MemberConfig} from '../../../deployment/config/member-config.ts';
import type {Configured} from '../../../deployment/on-binaries/member-settings.ts';
import type {WalkFailure} from '../../../deployment/steps/failure.ts';
import type {DataSetting} from '../../../deployment/steps/on-data.ts';
import {currentStage} from '../../../deployment/steps/route.ts';
import {usualIn, valuesIn} from '../../../deployment/steps/setting.ts';
import {stagesRun} from '../../../deployment/steps/walk.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {wantedOfProblems} from '../check-on-real.ts';
import {withConfigs} from '../with-configs.ts';
import type {BinaryRun} from './binary-run.ts';
import type {BinaryWorld} from './binary-world.ts';

/** A seed gives another schedule than on the model, so a failure of the model gets several chances. */
const SEEDS_OF_PROBLEM = [1, 2, 3];

export interface UserBinaries {
  readonly releases: readonly string[];
  readonly world: Pick<BinaryWorld, 'configs' | 'failureOf'>;
  /** Before each route. */
  readonly onRun: (number: number, count: number) => void;
}

type Route = Omit<Configured, 'configs'>;

interface Wanted extends Pick<BinaryRun, 'kind' | 'problemIndex'> {
  readonly upgrade: Route;
  /** It must pass with all of them. */
  readonly settings: readonly DataSetting[];
}

/** Data is tried as it is, because a start can repair it, and in use, because only then do two releases meet. */
export function settingsOfRoute({upgrade, allowed}: Pick<UpgradeAnswer, 'upgrade' | 'allowed'>): DataSetting[] {
  const usual = usualIn(allowed);
  if (upgrade.data === undefined) return [usual];
  // As in the model, only data that is small enough for accidents is sent to a new member.
  const isSmall = valuesIn(allowed, 'trouble').includes('kill');
  const inUse: DataSetting = {...usual, life: 'in-use', ...(!isSmall && {skipsNewMember: true})};
  return upgrade.by === 'restoring' ? [inUse] : [{...usual, skipsExamination: true}, inUse];
}

/** Up to each release that, by the model's rules, exits with a configuration that the operator has not changed. */
function unchangedRoutes(answer: UpgradeAnswer, configs: readonly MemberConfig[]): Route[] {
  const {upgrade, recommended: route = upgrade.route} = answer;
  const {configProblems = []} = withConfigs(answer, configs);
  return route.flatMap(({release}, i) =>
    configProblems.some((one) => one.effect === 'rejected' && one.release === release)
      ? [{...upgrade, route: route.slice(0, i + 1), unchangedOn: release}]
      : [],
  );
}

function wantedRuns(answer: UpgradeAnswer, configs: readonly MemberConfig[]): Wanted[] {
  const {upgrade, recommended} = answer;
  const settings = settingsOfRoute(answer);
  const isOther = recommended !== undefined && JSON.stringify(recommended) !== JSON.stringify(upgrade.route);
  return [
    {kind: 'requested', upgrade, settings},
    ...(isOther ? [{kind: 'recommended', upgrade: {...upgrade, route: recommended}, settings} as const] : []),
    ...wantedOfProblems(answer).map(
      (one, problemIndex): Wanted => ({kind: 'problem', upgrade: one.upgrade, settings: [one.setting], problemIndex}),
    ),
    ...unchangedRoutes(answer, configs).map((one): Wanted => ({kind: 'unchanged-config', upgrade: one, settings})),
  ];
}

/** The releases that runRoutes() needs for all of its routes. */
export const releasesWanted = (answer: UpgradeAnswer, configs: readonly MemberConfig[]): string[] => [
  ...new Set(wantedRuns(answer, configs).flatMap(({upgrade}) => stagesRun(upgrade).map(({release}) => release))),
];

export async function runRoutes(answer: UpgradeAnswer, binaries: UserBinaries): Promise<BinaryRun[]> {
  const known = new Map<string, WalkFailure | undefined>();
  const run = async (upgrade: Route, setting: DataSetting, seed = 1): Promise<WalkFailure | undefined> => {
    const key = JSON.stringify([upgrade.route, upgrade.keepsFlags, upgrade.unchangedOn, setting, seed]);
    if (!known.has(key)) known.set(key, await binaries.world.failureOf(upgrade, setting, seed));
    return known.get(key);
  };

  /** If the present release fails as well, the cause may be something that etcdsim has replaced. */
  const failureWithoutUpgrade = async (): Promise<WalkFailure | undefined> => {
    const {upgrade, allowed} = answer;
    if (upgrade.by === 'restoring') return undefined;
    const route = upgrade.route.slice(0, currentStage(upgrade.route, upgrade.now) + 1);
    const failure = await run({...upgrade, route}, {...usualIn(allowed), life: 'in-use', skipsExamination: true});
    return failure && {...failure, message: `without any upgrade, ${failure.message}`, isUndecided: true};
  };

  const firstFailure = async ({kind, upgrade, settings}: Wanted): Promise<WalkFailure | undefined> => {
    for (const seed of kind === 'problem' ? SEEDS_OF_PROBLEM : [1])
      for (const setting of settings) {
        const failure = await run(upgrade, setting, seed);
        if (failure !== undefined) return (await failureWithoutUpgrade()) ?? failure;
      }
    return undefined;
  };

  const wanted = wantedRuns(answer, binaries.world.configs);
  const runs: BinaryRun[] = [];
  for (const one of wanted) {
    const {kind, problemIndex, upgrade} = one;
    const releases = upgrade.route.map(({release}) => release);
    const missing = stagesRun(upgrade)
      .map(({release}) => release)
      .filter((release) => !binaries.releases.includes(release));
    binaries.onRun(runs.length + 1, wanted.length);
    runs.push({
      kind,
      problemIndex,
      releases,
      missing,
      failure: missing.length > 0 ? undefined : await firstFailure(one),
    });
  }
  return runs;
}
