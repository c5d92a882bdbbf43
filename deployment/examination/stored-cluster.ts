// deployment/examination/stored-cluster.ts: what directories and backups show together: their histories, and whether their data differs.
import {InputError} from '../../base/input-error.ts';
import {listed} from '../../reports/format.ts';
import type {MemberConfig} from '../config/member-config.ts';
import type {Input} from './inputs/inputs.ts';
import {Comparison} from './sides/comparison.ts';
import {PresentMembers} from './sides/present-members.ts';
import {type ComparedSides, type Decision, decide} from './sides/rules.ts';
import {sidesOf} from './sides/sides.ts';
import {historiesOf} from './stored/histories.ts';
import {type HistoryState, historyStateOf} from './stored/history-state.ts';
import {isSameMember, type ListedMember, listedIn, stateIn} from './stored/members.ts';

export interface StoredCluster extends ComparedSides {
  readonly histories: readonly HistoryState[];
  readonly decision: Decision;
}

/**
 * A member that was wiped or restored by mistake is still on one of the machines. Anything else is a mistake in the paths,
 * unless the user has given the configurations of both.
 */
function requireOneSite([main = [], ...others]: readonly (readonly Input[])[], configs: readonly MemberConfig[]): void {
  const membersIn = (history: readonly Input[]): ListedMember[] =>
    history.flatMap((one) => listedIn(stateIn(one, history)));
  const own = others.length === 0 ? [] : membersIn(main);
  const isElsewhere = (members: readonly ListedMember[]): boolean =>
    members.length > 0 && own.length > 0 && !members.some((one) => own.some((other) => isSameMember(one, other)));
  const isConfigured = (members: readonly ListedMember[]): boolean =>
    members.some(({name}) => configs.some((config) => config.name === name));
  const apart = others.find(
    (history) => isElsewhere(membersIn(history)) && ![own, membersIn(history)].every(isConfigured),
  );
  const pathsOf = (history: readonly Input[]): string => listed(history.map(({path}) => path));
  if (apart !== undefined)
    throw new InputError(
      `${pathsOf(apart)}: no member in common with ${pathsOf(main)}; give the files of one cluster. If they were meant to be one, they were founded or restored apart: give them to \`etcdsim recover\` with the --config of each member, and choose a side`,
    );
}

/** `releaseOf`: the model that replays a log with that cluster version. Undefined: no input can be read. Throws InputError. */
export function storedClusterOf(
  inputs: readonly Input[],
  configs: readonly MemberConfig[],
  releaseOf: (clusterVersion: string) => string,
): StoredCluster | undefined {
  const groups = historiesOf(inputs, (input) => listedIn(stateIn(input)).map(({id}) => id));
  if (groups.length === 0) return undefined;
  requireOneSite(groups, configs);
  const histories = groups.map((group) => historyStateOf(inputs.filter((input) => group.includes(input))));
  const present = new PresentMembers(histories, inputs);
  const sides = sidesOf(histories, present, ({version}) => releaseOf(version));
  const compared = {sides, voterCount: present.voterCount, comparison: new Comparison(sides)};
  return {...compared, histories, decision: decide(compared)};
}
