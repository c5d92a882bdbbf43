// commands/recover/outage.ts: what all inputs together show about a broken cluster, and what etcd does on each directory.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {flagsOfConfigs} from '../../deployment/config/on-route.ts';
import {type Examination, examine} from '../../deployment/examination/examine.ts';
import type {Input, Skipped} from '../../deployment/examination/inputs/inputs.ts';
import {readablePartOf} from '../../deployment/examination/inputs/readable-keys.ts';
import {canBeChosen, type Decision, withChoice} from '../../deployment/examination/sides/rules.ts';
import type {Side} from '../../deployment/examination/sides/sides.ts';
import type {HistoryState} from '../../deployment/examination/stored/history-state.ts';
import {
  everListedIn,
  isSameMember,
  type ListedMember,
  type Machine,
  machinesOf,
} from '../../deployment/examination/stored/members.ts';
import {holderOf} from '../../deployment/examination/stored/old-copies.ts';
import type {StoredCluster} from '../../deployment/examination/stored-cluster.ts';
import type {Site} from '../../deployment/plan/site.ts';
import {siteOf} from '../../deployment/plan/site-of.ts';
import {type Vendor, vendorOf} from '../../deployment/plan/vendors.ts';
import {listed as inWords} from '../../reports/format.ts';
import {likelyRelease, type Program, type ProgramGiven, programOf} from './releases.ts';

export interface OutageGiven extends ProgramGiven {
  readonly skipped: readonly Skipped[];
  /** The value of --recovery, which can name a side. */
  readonly wanted?: string | undefined;
  /** The names of the members whose machines are gone. */
  readonly without?: readonly string[] | undefined;
}

export interface Outage
  extends Pick<OutageGiven, 'inputs' | 'skipped' | 'configs'>,
    Pick<Examination, 'facts' | 'states'>,
    Program,
    HistoryState {
  /** The inputs of the histories that are not continued. */
  readonly foreign: readonly Input[];
  readonly stored: StoredCluster;
  /** With the user's choice. */
  readonly decision: Decision;
  /** The side that is kept. While the choice is open, the first one stands for the cluster's members and release. */
  readonly side: Side;
  /** Of the inputs whose database is damaged. */
  readonly readable: ReadonlyMap<Input, ReturnType<typeof readablePartOf>>;
  /** Those of the recovered cluster, and those that the user leaves out. */
  readonly machines: readonly Machine[];
  readonly leftOut: readonly Machine[];
  readonly site: Site;
  readonly vendor: Vendor | undefined;
}

/** A recovery that restores a member's database chooses its side too. A forced start can get the database of the kept side. */
export function sideNamed({sides, decision}: StoredCluster, wanted: string | undefined): Side | undefined {
  const recoveriesOf = (name: string): string[] => [
    `keep-${name}`,
    `restore-${name}`,
    ...(decision.rule === 'open' ? [`force-${name}`, `force-${name}-in-place`] : []),
  ];
  return sides.find((side) => canBeChosen(side) && side.names.flatMap(recoveriesOf).includes(wanted ?? ''));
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

const votersOfOtherSides = ({counted}: Decision, kept: HistoryState): ListedMember[] =>
  counted
    .flatMap(({state, voteCount}) => (state === kept || voteCount === 0 ? [] : state.listed))
    .filter(({isLearner, isUnstarted, isUrlAssumed}) => !isLearner && !isUnstarted && !isUrlAssumed);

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
  const {inputs, skipped, configs, logFacts: logs, without = []} = given;
  const {stored, facts, states} = examine({
    inputs,
    configs,
    logs,
    releaseOf: (version) => likelyRelease(given, version),
  });
  if (stored === undefined) return undefined;
  const decision = withChoice(stored.decision, sideNamed(stored, given.wanted));
  const side = decision.kept ?? must(decision.counted[0], 'an open choice has sides');
  const {state} = side;
  const {history, listed, old, version} = state;
  const foreign = stored.histories.flatMap((other) => (other === state ? [] : other.history));
  const isInPlace = (input: Input): boolean => holderOf(input, inputs) === undefined;
  const all = machinesOf(listed, history.filter(isInPlace), foreign.filter(isInPlace), configs, (one) => old.has(one));
  // The kept side can be one member that was forced or founded alone. The voters of the other sides must join it too.
  for (const {name, peerUrls, clientUrls} of votersOfOtherSides(decision, state))
    if (!all.some((machine) => isSameMember(machine, {name, peerUrls}))) all.push({name, peerUrls, clientUrls});
  const leftOut = leftOutOf(
    all,
    without.length === 0 ? listed : [...listed, ...history.flatMap(everListedIn)],
    without,
  );
  const machines = all.filter((one) => !leftOut.includes(one));
  const program = programOf(given, version);
  const site = siteOfMachines(machines, history, configs, program.release);
  const paths = inputs.map(({path}) => path);
  return {
    ...program,
    ...state,
    inputs,
    skipped,
    configs,
    stored,
    facts,
    states,
    decision,
    side,
    foreign,
    machines,
    leftOut,
    site,
    readable: readablePartsOf(inputs),
    vendor: vendorOf(site, paths),
  };
}
