// commands/upgrade/with-configs.ts: what the members' configurations add to the answer.
import type {ConfigProblem, SettingChange} from '../../deployment/config/changed-config.ts';
import type {MemberConfig, Unjudged} from '../../deployment/config/member-config.ts';
import {changesOnRoute} from '../../deployment/config/on-route.ts';
import {
  problemsOfDiffs,
  problemsOfTalos,
  problemsOfUrls,
  problemsOfUses,
  type RestartProblem,
  restartProblemsOf,
} from '../../deployment/config/restart-problems.ts';
import {mergeFacts} from '../../deployment/data/cluster-facts.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {answerWithoutRuns, type UpgradeAnswer} from './answer.ts';

/**
 * The answer with the configurations. A lost protection makes it NOT SAFE IF, because no run can show that it is missed.
 * What was not read, and an image that is not published, make it UNDECIDED at best.
 * `unchanged`: those that still have the route before them. `running`: those before a change that gives `configs`.
 */
export function withConfigs(
  answer: UpgradeAnswer,
  configs: readonly MemberConfig[],
  unchanged = configs,
  running = configs,
): UpgradeAnswer {
  if (configs.length === 0) return answer;
  const {upgrade, recommended, problems} = answer;
  const releases = stagesFrom(recommended ?? upgrade.route, upgrade.now).map(({release}) => release);
  const configChanges = unchanged.flatMap((config) => changesOnRoute(config, releases));
  const isShown = ({setting}: SettingChange, to: string): boolean =>
    setting.source === 'flag' &&
    problems.some(
      ({flags}) =>
        flags !== undefined &&
        minorOf(flags.release) === minorOf(to) &&
        [...flags.removed, ...flags.replaced].some((one) => one.split('=')[0] === setting.written),
    );
  const configProblems = configChanges.flatMap(({to, rejected, warned, ignored}) =>
    [
      ...rejected.filter((one) => !isShown(one, to)),
      ...[...warned, ...ignored].filter(({loses}) => loses !== undefined),
    ].map((change): ConfigProblem => ({...change, release: to})),
  );
  const ofFiles = Map.groupBy(
    [...configChanges.flatMap(({image}) => image.problems), ...restartProblemsOf(configs)],
    ({what}) => what,
  );
  const restartProblems = [
    ...[...ofFiles.values()].flatMap((same) => same.slice(0, 1)),
    ...problemsOfUrls(configs, releases),
    ...problemsOfTalos(configs, releases),
    ...problemsOfDiffs(configChanges.flatMap(({harmed}) => harmed)),
    ...problemsOfUses(upgrade.flags, releases, answer.facts?.v2KeyCount !== undefined),
    ...(answer.restartProblems ?? []),
  ];
  const isFatal =
    answer.safety === 'not-safe' ||
    configProblems.some(({effect}) => effect === 'rejected') ||
    restartProblems.some(({condition}) => condition === undefined);
  const quotaBytes = Number(upgrade.flags['quota-backend-bytes']);
  const facts = mergeFacts(answer.facts, {
    sources: ['config'],
    ...(quotaBytes > 0 ? {quotaBytes} : {}),
    cannotShow: configs.some(({release}) => release !== undefined) ? [] : ['release'],
  });
  const unread = [...new Set([...configs, ...running]), ...configChanges.map(({image}) => image)]
    .flatMap(({unread}) => unread)
    .filter(({flag = ''}) => !(flag in upgrade.flags));
  const isOpen = unread.length > 0 || configChanges.some(({image}) => image.unpublished !== undefined);
  const known = isOpen && answer.safety === 'no-problem-found' ? 'undecided' : answer.safety;
  const safety = configProblems.length + restartProblems.length === 0 ? known : isFatal ? 'not-safe' : 'not-safe-if';
  return {...answer, safety, facts, configs, configChanges, configProblems, restartProblems, unreadSettings: unread};
}

/** The answer with problems that the files show without a route. */
export function withProblems(answer: UpgradeAnswer, problems: readonly RestartProblem[]): UpgradeAnswer {
  const {restartProblems = []} = answer;
  const added = problems.filter(({what}) => !restartProblems.some((one) => one.what === what));
  if (added.length === 0) return answer;
  const isFatal = answer.safety === 'not-safe' || added.some(({condition}) => condition === undefined);
  return {...answer, safety: isFatal ? 'not-safe' : 'not-safe-if', restartProblems: [...added, ...restartProblems]};
}

/** They make it UNDECIDED at best. */
export function withUnjudged(answer: UpgradeAnswer, more: readonly Unjudged[]): UpgradeAnswer {
  if (more.length === 0) return answer;
  const safety = answer.safety === 'no-problem-found' ? 'undecided' : answer.safety;
  return {...answer, safety, unjudged: [...(answer.unjudged ?? []), ...more]};
}

/** What the files do not show can hide a flag that the release rejects. Hooks and values matter only on a route. */
export function upToDateAnswer(upgrade: Upgrade, configs: readonly MemberConfig[]): UpgradeAnswer {
  const answer = {...answerWithoutRuns(upgrade), isUpToDate: true} as const;
  const unreadSettings = configs.flatMap(({unread}) => unread).filter(({key, flag}) => (key ?? flag) === undefined);
  return unreadSettings.length === 0 ? {...answer, safety: 'no-problem-found'} : {...answer, unreadSettings};
}
