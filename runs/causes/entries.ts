// runs/causes/entries.ts: one entry for each cause of a night, with what earlier nights say about it. The report and the state are made from these.
// Guarantee: a run without an experiment can be listed with a cause that it resembles, but a bug's number never accepts it.

import type {CauseStatus} from '../../reports/campaign/campaign-report.ts';
import {isActive} from '../../reports/campaign/failing.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import type {CampaignSpec} from '../spec.ts';
import type {EarlierCause, Past, State} from '../state/state.ts';
import {nightsBefore, pastOf} from '../state/state.ts';
import {type Age, ageOf} from '../trials/age.ts';
import {TrialTable} from '../trials/table.ts';
import type {Trial} from '../trials/trial.ts';
import type {Alike, Found, Group, Replay} from './found.ts';
import {findingNamesOf, isOfDifference, symptomsOf} from './groups.ts';
import {haveOtherDetails, isAmong, nameOfCure, shortNameOf, withoutPackage} from './names.ts';

export interface Entry {
  readonly name: string;
  readonly formerNames: readonly string[];
  /** The runs that have this name; undefined: there are none. */
  readonly own: Group | undefined;
  /** Runs that look like its runs, and have had no experiment with a result. */
  readonly resembling: readonly Group[];
  /** In place of both, if no run had it tonight and it is not shown to be fixed. It has the explanation of the state. */
  readonly unseen?: Group | undefined;
  readonly earlier: EarlierCause | undefined;
  readonly past: Past | undefined;
  readonly status: CauseStatus;
  /** Of `own` and `resembling`. */
  readonly accepted: readonly Alike[];
  /** Runs that only an experiment could accept, or show to be of an open cause. */
  readonly inDoubt: readonly Alike[];
  /** With those of earlier nights, and what they say. Accepting it changes neither. */
  readonly trials: readonly Trial[];
  readonly age: Age | undefined;
}

type Untried = Omit<Entry, 'trials' | 'age'>;

export interface Evidence {
  readonly spec: Pick<CampaignSpec, 'id' | 'past' | 'baseline'>;
  readonly found: Found;
  readonly state: State;
  readonly accepted: AcceptedFailures;
}

const NO_RUNS = {own: undefined, resembling: [], accepted: [], inDoubt: []} as const;

export const groupsOf = ({own, resembling}: Pick<Entry, 'own' | 'resembling'>): Group[] => [
  ...(own === undefined ? [] : [own]),
  ...resembling,
];

export const isDifferenceEntry = ({own}: Pick<Entry, 'own'>): boolean => own !== undefined && isOfDifference(own);

/** Could an earlier build still show that it is a regression? */
export function isUndated(entry: Entry): boolean {
  // No night keeps a difference from the model as a cause, so only a trial says that it is new.
  const isAsked = !isDifferenceEntry(entry) || entry.own?.trials !== undefined;
  return entry.age?.verdict === 'undecided' && isActive(entry) && isAsked;
}

/** Those that this night has found or resolved, and those that stand from earlier nights. */
export function entriesOf(evidence: Evidence): Entry[] {
  const table = new TrialTable(evidence.state, evidence.spec);
  return untriedEntriesOf(evidence).map((entry) => {
    const trials = table.rowsOf(namesOf(entry), groupsOf(entry), replayOf(evidence.found, entry.name));
    return {...entry, trials, age: ageOf(trials, table.timeline)};
  });
}

function untriedEntriesOf(evidence: Evidence): Untried[] {
  const {found, state, spec} = evidence;
  const nights = nightsBefore(state, spec.id);
  const byName = new Map<string, {own?: Group; resembling: Group[]}>();
  const settled = found.causes.filter(({diagnosis}) => diagnosis?.isUndecided !== true);
  for (const own of settled) byName.set(own.name, {own, resembling: []});
  const open = state.causes.filter((one) => isOpen(pastOf(namesOf(one), nights)));
  const looks = [
    ...settled.map((one) => ({name: one.name, findingNames: findingNamesOf(one), symptoms: symptomsOf(one)})),
    ...open,
  ];
  const unsettled = [...found.causes.filter((one) => !settled.includes(one)), ...found.waiting];
  for (const group of unsettled.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const symptoms = symptomsOf(group);
    const known =
      looks.find((one) => one.name === group.name) ??
      looks.find((one) => group.counts.every(({like}) => like.replayOf === one.name)) ??
      looks.find(({findingNames}) => isAmong(group.name, findingNames)) ??
      looks.find(
        (one) => !haveOtherDetails(one.name, group.name) && one.symptoms.some((symptom) => symptoms.includes(symptom)),
      );
    // Nothing shows that two findings with one symptom have different causes, so the next such group joins this one.
    if (known === undefined) looks.push({name: group.name, findingNames: [], symptoms});
    const {name} = known ?? group;
    const parts = byName.getOrInsertComputed(name, () => ({resembling: []}));
    parts.resembling.push(group);
  }
  const entries = [...byName].map(([name, {own, resembling}]): Untried => {
    const same = state.causes.find((one) => one.name === name);
    // An earlier release has named the cause without its detail or its package.
    const short = state.causes.find(
      (one) => one !== same && [withoutPackage(name), shortNameOf(name)].includes(one.name),
    );
    const former = state.causes.filter(
      (one) => !byName.has(one.name) && ((one === short && same === undefined) || wasNameOf(own, one)),
    );
    const formerNames = [...new Set([...(same?.formerNames ?? []), ...former.flatMap(namesOf)])];
    const parts = {name, own, resembling, formerNames, earlier: same ?? former[0]};
    const past = pastOf([name, ...formerNames], nights) ?? (short && pastOf(namesOf(short), nights));
    return judged({...parts, past}, evidence);
  });
  const isResolved = ({name}: EarlierCause) =>
    !entries.some((one) => namesOf(one).includes(name)) && replayOf(found, name)?.result === 'passes';
  const resolved = open.filter(isResolved).map((earlier): Untried => {
    const {name, formerNames} = earlier;
    return {...NO_RUNS, name, formerNames, earlier, past: pastOf(namesOf(earlier), nights), status: 'resolved'};
  });
  const listed = [...entries, ...resolved].flatMap(namesOf);
  const standing = open.flatMap((earlier): Untried[] => {
    const {name, formerNames, publicBug} = earlier;
    const unseen = found.standing?.find((one) => one.name === name);
    if (unseen === undefined || listed.includes(name)) return [];
    const status = evidence.accepted.hasCause(name, publicBug) ? 'accepted' : 'open';
    return [{...NO_RUNS, name, formerNames, unseen, earlier, past: pastOf(namesOf(earlier), nights), status}];
  });
  return [...entries, ...resolved, ...standing];
}

export const namesOf = ({name, formerNames}: Pick<Entry, 'name' | 'formerNames'>): string[] => [name, ...formerNames];

export const isOpen = (past: Past | undefined): boolean => past !== undefined && past.resolvedOn === undefined;

export const replayOf = ({replays}: Found, name: string): Replay | undefined =>
  replays.find((one) => one.name === name);

/** Did an earlier night lack the time to find this bug? Then the experiment on its small case has found it now. */
const wasNameOf = (group: Group | undefined, {name, cure, isExplained}: EarlierCause): boolean =>
  cure === undefined &&
  !isExplained &&
  group?.diagnosis !== undefined &&
  nameOfCure(group.diagnosis) !== undefined &&
  group.counts.some(({like}) => like.replayOf === name);

function judged(entry: Omit<Untried, 'status' | 'accepted' | 'inDoubt'>, {accepted: list}: Evidence): Untried {
  const {name, own, resembling, earlier, past} = entry;
  const isListed = ({like}: Alike) => like.plant === undefined && list.hasCause(name, own?.publicBug);
  const isAccepted = (one: Alike) => one.like.isAccepted || (isListed(one) && one.like.hasOther !== true);
  const [sure, unsure] = [own?.counts ?? [], resembling.flatMap(({counts}) => counts)];
  const accepted = [...sure.filter(isAccepted), ...unsure.filter(({like}) => like.isAccepted)];
  const rest = unsure.filter((one) => !accepted.includes(one));
  if (sure.every(isAccepted) && rest.every((one) => isListed(one) || sure.length > 0))
    return {...entry, status: 'accepted', accepted, inDoubt: rest};
  if (!isOpen(past)) return {...entry, status: 'new', accepted, inDoubt: []};
  const seen = [name, ...(earlier?.findingNames ?? []), ...(own === undefined ? [] : findingNamesOf(own))];
  const inDoubt = rest.filter(({like}) => like.replayOf !== name && !isAmong(like.findingName, seen));
  return {...entry, status: 'open', accepted, inDoubt};
}
