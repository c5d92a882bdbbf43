// deployment/plan/route.ts: the order of a runbook's steps. The command `next` follows it, and each step starts from its place in it.
import {type Due, type Group, groupsOf, type Part} from './parts.ts';
import type {State} from './states.ts';

/** Groups that a machine takes in one visit. */
interface Stage {
  /** Undefined: only the operator knows where it is due. */
  readonly due: Due | undefined;
  readonly numbers: string[];
}

const hasScope = ({due}: Stage, ...scopes: readonly Due['scope'][]): boolean =>
  scopes.some((one) => one === due?.scope);

function stagesOf(parts: readonly Part[]): Stage[] {
  const stages: Stage[] = [];
  for (const {due, steps} of parts.flatMap(groupsOf)) {
    const last = stages.at(-1);
    // The groups of a recovery can have the same step, each for its own machines.
    const numbers = steps.map(({number}) => number).filter((number) => last?.numbers.includes(number) !== true);
    // Such steps only check their own machine, so one visit serves for several groups.
    if (due?.scope === 'each' && last?.due?.scope === 'each') last.numbers.push(...numbers);
    else if (numbers.length > 0) stages.push({due, numbers});
  }
  return stages;
}

const requiredStages = (parts: readonly Part[]): Stage[] => stagesOf(parts.filter(({isOptional}) => !isOptional));

export interface Route {
  /** SCOPE:STEPS:RELEASES for each stage. */
  readonly words: readonly string[];
  /** The machines cannot report to a cluster. */
  readonly isOffline: boolean;
  readonly hasNext: boolean;
}

export function routeOf(parts: readonly Part[]): Route {
  const stages = requiredStages(parts);
  const words = stages.map(({due, numbers}, at) => {
    // A member that has had this turn can have had later ones too.
    const releases = stages.slice(at).flatMap((later) => (later.due?.scope === 'turn' ? later.due.release : []));
    const allowed = due?.scope === 'turn' ? [...new Set(releases)] : [];
    return [due?.scope ?? 'other', numbers.join(' '), allowed.join(' ')].join(':');
  });
  return {
    words,
    isOffline: stages.some((stage) => hasScope(stage, 'offline')),
    hasNext: stages.every((stage) => stage.due !== undefined && !hasScope(stage, 'replacement')),
  };
}

const numbersIn = (stages: readonly Stage[]): string[] => stages.flatMap(({numbers}) => numbers);
const after = (stages: readonly Stage[], isEnd: (stage: Stage) => boolean): Stage[] =>
  stages.slice(stages.findLastIndex(isEnd) + 1);
const statesOf = (name: State[0], numbers: readonly string[]): State[] =>
  numbers.length === 0 ? [] : [[name, ...numbers]];

/** What the reports of the machines must show before `stage`. Step 1 changes nothing, so it writes no report. */
function reportedBefore(stage: Stage, earlier: readonly Stage[]): State[] {
  if (!hasScope(stage, 'one', 'each', 'turn', 'replacement')) return [];
  const known = after(earlier.slice(1), (one) => one.due === undefined || hasScope(one, 'replacement'));
  // The new members have reported nothing, so a replacement cannot wait for all.
  const last = hasScope(stage, 'replacement') ? known.findLast((one) => hasScope(one, 'one')) : known.at(-1);
  if (last === undefined) return [];
  // After a turn, the cluster has left the state of the steps before it, so those can no longer be corrected.
  const checks = after(known, (one) => hasScope(one, 'turn'));
  return [
    ...statesOf('none_has_failed', numbersIn(checks)),
    ...statesOf(hasScope(last, 'one') ? 'one_has_done' : 'all_have_done', last.numbers),
  ];
}

/** The steps that this machine must have done before `stage`, as far as no report proves them. */
function ownBefore(stage: Stage, earlier: readonly Stage[]): string[] {
  const needsChecks = hasScope(stage, 'replacement', 'offline');
  const known = after(earlier, (one) => hasScope(one, 'replacement'));
  return numbersIn(known.filter((one) => hasScope(one, 'offline') || (needsChecks && hasScope(one, 'each'))));
}

/** Gives each step the states that follow from its place. An optional part needs no step of the cluster, which may be down. */
export function withOrder(parts: readonly Part[]): Part[] {
  const required = requiredStages(parts);
  const {isOffline} = routeOf(parts);
  return parts.map((part) => {
    const stages = part.isOptional === true ? [...required, ...stagesOf([part])] : required;
    const statesBefore = (number: string): State[] => {
      const at = stages.findIndex(({numbers}) => numbers.includes(number));
      const [stage, earlier] = [stages[at], stages.slice(0, at)];
      if (stage === undefined || number === '1') return [];
      const inStage = stage.numbers.slice(0, stage.numbers.indexOf(number));
      const isOwnPart = (one: Stage): boolean => isOffline || !part.isOptional || !required.includes(one);
      const own = new Set(['1', ...ownBefore(stage, earlier.filter(isOwnPart)), ...inStage]);
      const readsReports = !isOffline && part.isOptional !== true && inStage.length === 0;
      return [['has_done', ...own], ...(readsReports ? reportedBefore(stage, earlier) : [])];
    };
    const ordered = (group: Group): Group => ({
      ...group,
      steps: group.steps.map((step) => ({...step, from: [...statesBefore(step.number), ...(step.from ?? [])]})),
    });
    return {...part, contents: part.contents.map((one) => (typeof one === 'string' ? one : ordered(one)))};
  });
}
