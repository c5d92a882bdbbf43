// commands/recover/outage.ts: what all inputs together show about a broken cluster, and what etcd does on each directory.
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {flagsOfConfigs} from '../../deployment/config/on-route.ts';
import type {Input, Skipped} from '../../deployment/examination/inputs/inputs.ts';
import {readablePartOf} from '../../deployment/examination/inputs/readable-keys.ts';
import {historiesOf} from '../../deployment/examination/stored/histories.ts';
import {type HistoryState, historyStateOf} from '../../deployment/examination/stored/history-state.ts';
import {
  isSameMember,
  type ListedMember,
  listedIn,
  type Machine,
  machinesOf,
  stateIn,
} from '../../deployment/examination/stored/members.ts';
import {holderOf} from '../../deployment/examination/stored/old-copies.ts';
import type {Site} from '../../deployment/plan/site.ts';
import {siteOf} from '../../deployment/plan/site-of.ts';
import {type Vendor, vendorOf} from '../../deployment/plan/vendors.ts';
import {listed as inWords} from '../../reports/format.ts';
import {type History, type OtherHistory, othersOf, rankedHistories} from './other-histories.ts';
import {likelyRelease, type Program, type ProgramGiven, programOf} from './releases.ts';

export interface OutageGiven extends ProgramGiven {
  readonly skipped: readonly Skipped[];
  /** The value of --recovery, which can name a history. */
  readonly wanted?: string | undefined;
  /** The names of the members whose machines are gone. */
  readonly without?: readonly string[] | undefined;
}

export interface Outage extends Pick<OutageGiven, 'inputs' | 'skipped' | 'configs'>, Program, HistoryState {
  /** The inputs of the histories that are not continued. */
  readonly foreign: readonly Input[];
  readonly others: readonly OtherHistory[];
  /** Every history, the best first, if there are several. */
  readonly histories: readonly History[];
  /** Of the inputs whose database is damaged. */
  readonly readable: ReadonlyMap<Input, ReturnType<typeof readablePartOf>>;
  /** Those of the recovered cluster, and those that the user leaves out. */
  readonly machines: readonly Machine[];
  readonly leftOut: readonly Machine[];
  readonly site: Site;
  readonly vendor: Vendor | undefined;
}

/** A member that was wiped or restored by mistake is still on one of the machines. Anything else is a mistake in the paths. */
function requireOneSite([main = [], ...others]: readonly (readonly Input[])[]): void {
  const membersIn = (history: readonly Input[]): ListedMember[] =>
    history.flatMap((one) => listedIn(stateIn(one, history)));
  const own = others.length === 0 ? [] : membersIn(main);
  const isElsewhere = (members: readonly ListedMember[]): boolean =>
    members.length > 0 && own.length > 0 && !members.some((one) => own.some((other) => isSameMember(one, other)));
  const apart = others.find((history) => isElsewhere(membersIn(history)));
  const pathsOf = (history: readonly Input[]): string => inWords(history.map(({path}) => path));
  if (apart !== undefined)
    throw new InputError(
      `${pathsOf(apart)}: no member in common with ${pathsOf(main)}; give the files of one cluster. If they were meant to be one, they were founded apart, and each has only its own writes: \`etcdsim data-dir inspect\` shows how many`,
    );
}

/** A listed member that no recovery includes is left out anyway. Throws InputError. */
function leftOutOf(machines: readonly Machine[], listed: readonly ListedMember[], names: readonly string[]): Machine[] {
  const known = [...machines, ...listed].map(({name}) => name);
  const unknown = names.find((name) => !known.includes(name) && !listed.some(({id}) => id === name));
  if (unknown !== undefined)
    throw new InputError(
      printable(`--without ${unknown}: there is no such member; the members are ${inWords([...new Set(known)])}`),
    );
  const leftOut = machines.filter(({name, listed: own}) => names.includes(name) || names.includes(own?.id ?? name));
  if (leftOut.length > 0 && leftOut.length === machines.length)
    throw new InputError('--without: no member would be left; give the --config of a new machine');
  return leftOut;
}

function siteOfMachines(
  machines: readonly Machine[],
  history: readonly Input[],
  configs: readonly MemberConfig[],
  release: string,
): Site {
  const members = machines.map((one) => ({...one, id: one.listed?.id ?? '', isLearner: false}));
  const hasAuth = history.some(({survey}) => survey.db?.content.auth.enabled === true);
  const flags = configs.length === 0 ? {} : flagsOfConfigs(configs, [release]).flags;
  return siteOf({upgrade: {flags}, facts: {sources: [], cannotShow: [], members, hasAuth}, configs});
}

export const readablePartsOf = (inputs: readonly Input[]): Outage['readable'] =>
  new Map(inputs.filter(({survey}) => survey.db === undefined).map((input) => [input, readablePartOf(input)]));

/** Undefined: no input can be read. Throws InputError. */
export function outageOf(given: OutageGiven): Outage | undefined {
  const {inputs, skipped, configs, without = []} = given;
  const groups = historiesOf(inputs, (input) => listedIn(stateIn(input)).map(({id}) => id));
  requireOneSite(groups);
  const states = groups.map((group) => historyStateOf(inputs.filter((input) => group.includes(input))));
  const histories = states.length > 1 ? rankedHistories(states, ({version}) => likelyRelease(given, version)) : [];
  const kept = histories.find(({name}) => name === given.wanted) ?? histories[0];
  const state = kept?.state ?? states[0];
  if (state === undefined) return undefined;
  const {history, listed, old, version} = state;
  const foreign = groups.flat().filter((input) => !history.includes(input));
  const isInPlace = (input: Input): boolean => holderOf(input, inputs) === undefined;
  const all = machinesOf(listed, history.filter(isInPlace), foreign.filter(isInPlace), configs, (one) => old.has(one));
  const leftOut = leftOutOf(all, listed, without);
  const machines = all.filter((one) => !leftOut.includes(one));
  const program = programOf(given, version);
  const site = siteOfMachines(machines, history, configs, program.release);
  const paths = inputs.map(({path}) => path);
  return {
    ...{inputs, skipped, configs, ...program, ...state, foreign, histories, machines, leftOut, site},
    others: kept === undefined ? [] : othersOf(kept, histories),
    readable: readablePartsOf(inputs),
    vendor: vendorOf(site, paths),
  };
}
