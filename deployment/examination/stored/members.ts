// deployment/examination/stored/members.ts: the members that the cluster lists, and those that it must have again.

import type {MemberAddresses} from '../../../cluster/port.ts';
import {shortId} from '../../../server-core/datadir/db-content.ts';
import type {DbSurvey} from '../../../server-core/datadir/inspect.ts';
import {type StoredState, storedState} from '../../../server-core/datadir/stored-state.ts';
import type {MemberConfig} from '../../config/member-config.ts';
import {countingSettings, isOn} from '../../config/rules.ts';
import {addressesOf} from '../../files/import-data.ts';
import {hasWalDirSetting} from '../../plan/site-of.ts';
import {committedIn, type Input} from '../inputs/inputs.ts';
import {compareLogs} from './member-log.ts';

export interface ListedMember extends MemberAddresses {
  /** In hex without leading zeros. */
  readonly id: string;
  /** Its id, if it has no name of its own. */
  readonly name: string;
  readonly isLearner: boolean;
  /** It was added, and has never served clients. */
  readonly isUnstarted: boolean;
  /** No input has its client URLs. */
  readonly isUrlAssumed: boolean;
}

/** A member of the recovered cluster, on its machine. */
export interface Machine extends MemberAddresses {
  readonly name: string;
  /** Absent: the cluster has removed it, or never had it. */
  readonly listed?: ListedMember | undefined;
  /** The directory with its log in this history. */
  readonly input?: Input | undefined;
  /** A directory of another history that it has. */
  readonly foreign?: Input | undefined;
  readonly config?: MemberConfig | undefined;
}

const NO_DATABASE: DbSurvey = {
  file: '',
  revision: 0,
  sizeBytes: 0,
  content: {
    ...{consistentIndex: 0, term: 0, confState: undefined, clusterVersion: '', downgrade: undefined},
    ...{scheduledCompactRevision: 0, finishedCompactRevision: 0},
    ...{leases: [], members: [], removedMembers: [], alarms: []},
    auth: {enabled: false, revision: 0, users: [], roles: []},
  },
};

/** `others`: their databases have the members, if its own is lost. `lastIndex`: later entries are left out. */
export function stateIn({survey}: Input, others: readonly Input[] = [], lastIndex = Infinity): StoredState {
  const whole = lastIndex === Infinity ? storedState(survey) : undefined;
  if (whole !== undefined) return whole;
  const db = survey.db ?? others.find((one) => one.survey.db !== undefined)?.survey.db ?? NO_DATABASE;
  const wal = survey.wal && {...survey.wal, entries: survey.wal.entries.filter(({entry}) => entry.index <= lastIndex)};
  return storedState({...survey, db, wal}) as StoredState;
}

export function listedIn({members, log, hasRaftMembers}: StoredState): ListedMember[] {
  const known = members.filter(({peerUrls}) => peerUrls.length > 0);
  // Before 3.5, a restore leaves the members of the old cluster in the database.
  const own = known.filter(
    (one) => hasRaftMembers || known.find(({peerUrls}) => peerUrls[0] === one.peerUrls[0]) === one,
  );
  return own
    .map((member) => {
      const {name, isLearner, clientUrls} = member;
      const id = shortId(member.id);
      const hasOwnName = name !== '' && own.filter((other) => other.name === name).length === 1;
      const isUnstarted = log !== undefined && name === '' && clientUrls.length === 0;
      const isUrlAssumed = clientUrls.length === 0;
      return {id, name: hasOwnName ? name : id, ...addressesOf(member), isLearner, isUnstarted, isUrlAssumed};
    })
    .sort((a, b) => a.name.localeCompare(b.name, 'en', {numeric: true}));
}

/** The input that knows the latest members. */
export function newestOf(history: readonly Input[]): Input {
  const [byLog] = history.toSorted((a, b) => compareLogs(b.log, a.log) || committedIn(b) - committedIn(a));
  const [byCommit] = history.toSorted((a, b) => committedIn(b) - committedIn(a));
  return ((byLog?.log?.lastIndex ?? 0) >= committedIn(byCommit as Input) ? byLog : byCommit) as Input;
}

/** A database of 3.5 lacks names and client URLs, which an older log can have. */
export function membersOf(history: readonly Input[], state: StoredState): ListedMember[] {
  const listed = listedIn(state);
  if (!listed.some(({isUrlAssumed}) => isUrlAssumed)) return listed;
  const named = history.flatMap((input) => listedIn(stateIn(input))).filter(({isUrlAssumed}) => !isUrlAssumed);
  return listed.map((member) => {
    const other = member.isUrlAssumed ? named.find(({id}) => id === member.id) : undefined;
    return other === undefined ? member : {...other, peerUrls: member.peerUrls, isLearner: member.isLearner};
  });
}

export const settingOf = (config: MemberConfig | undefined, name: string): string | undefined =>
  countingSettings(config?.settings ?? []).findLast((one) => one.name === name && one.isUnknown !== true)?.value;

function addressesIn(config: MemberConfig): Partial<MemberAddresses> {
  const urlsOf = (name: string): string[] =>
    (settingOf(config, name) ?? '').split(',').filter((url) => URL.canParse(url));
  const [peerUrls, clientUrls] = [urlsOf('initial-advertise-peer-urls'), urlsOf('advertise-client-urls')];
  return {...(peerUrls.length > 0 && {peerUrls}), ...(clientUrls.length > 0 && {clientUrls})};
}

export const isSameMember = (a: Pick<Machine, 'name' | 'peerUrls'>, b: Pick<Machine, 'name' | 'peerUrls'>): boolean =>
  a.name === b.name || a.peerUrls.some((url) => b.peerUrls.includes(url));

/** As its own directory has it, also after its removal. */
export function ownerOf(input: Input): ListedMember | undefined {
  const {log} = input;
  const listedAt = (index: number): ListedMember | undefined =>
    listedIn(stateIn(input, [], index)).find(({id}) => id === log?.memberId);
  const changes = [...(log?.entries.values() ?? [])].filter(({type}) => type === 'EntryConfChange').reverse();
  let owner = log && listedAt(Infinity);
  for (const {index} of changes) owner ??= listedAt(index - 1);
  return owner;
}

/** All that its log has listed, also those that were removed since, as a forced start does. */
export const everListedIn = (input: Input): ListedMember[] =>
  [...(input.log?.entries.values() ?? [])]
    .filter(({type}) => type === 'EntryConfChange')
    .flatMap(({index}) => listedIn(stateIn(input, [], index - 1)));

/** A configuration says where a member is now. If none is that of a listed member, the cluster moves to new machines. */
function withConfigs(machines: readonly Machine[], configs: readonly MemberConfig[]): Machine[] {
  const configured = configs.flatMap((config) => {
    const {peerUrls = [], clientUrls} = addressesIn(config);
    return config.name === undefined && peerUrls.length === 0
      ? []
      : [{name: config.name ?? '', peerUrls, clientUrls, config}];
  });
  const known = machines.map((machine): Machine => {
    const own =
      configured.find(({name}) => name === machine.name) ?? configured.find((one) => isSameMember(one, machine));
    if (own === undefined) return machine;
    const isUnnamed =
      machine.name === machine.listed?.id && configured.filter(({name}) => name === own.name).length === 1;
    return {...machine, ...addressesIn(own.config), name: (isUnnamed && own.name) || machine.name, config: own.config};
  });
  const added = configured
    .filter(
      ({name, peerUrls, config}) => name !== '' && peerUrls.length > 0 && !known.some((one) => one.config === config),
    )
    .map(({clientUrls = [], ...one}) => ({...one, ...addressesOf({...one, id: one.name, clientUrls})}));
  const hasMoved = added.length > 0 && known.every(({config, input}) => config === undefined && input === undefined);
  return hasMoved ? added : [...known, ...added];
}

/** The voters that have run, and each member of which the user gives a directory or a configuration. */
export function machinesOf(
  listed: readonly ListedMember[],
  history: readonly Input[],
  foreign: readonly Input[],
  configs: readonly MemberConfig[],
  isOld: (input: Input) => boolean,
): Machine[] {
  const newestFirst = history.toSorted((a, b) => Number(isOld(a)) - Number(isOld(b)) || compareLogs(b.log, a.log));
  const inputOf = (id: string): Input | undefined => newestFirst.find(({log}) => log?.memberId === id);
  const machines: Machine[] = listed
    .filter(({isLearner, isUnstarted, id}) => !isLearner && (!isUnstarted || inputOf(id) !== undefined))
    .map((one) => ({
      name: one.name,
      peerUrls: one.peerUrls,
      clientUrls: one.clientUrls,
      listed: one,
      input: inputOf(one.id),
    }));
  // A learner goes on as it is, unless only learners are left.
  const learners = machines.some(({input}) => input !== undefined) ? listed.filter(({isLearner}) => isLearner) : [];
  const placed = [...machines.flatMap((one) => one.listed ?? []), ...learners];
  for (const input of [...newestFirst, ...foreign]) {
    const isForeign = foreign.includes(input);
    const owner = isForeign || !placed.some(({id}) => id === input.log?.memberId) ? ownerOf(input) : undefined;
    if (owner === undefined) continue;
    // Restores without options give every machine the same peer URL.
    const isOtherMachine = ({name}: Machine): boolean =>
      name !== owner.name && [name, owner.name].every((one) => configs.some((config) => config.name === one));
    const at = machines.findIndex((machine) => isSameMember(machine, owner) && !isOtherMachine(machine));
    const {name, peerUrls, clientUrls} = owner;
    const machine = machines[at] ?? {name, peerUrls, clientUrls};
    if (machine.input === undefined && machine.foreign === undefined)
      machines[at < 0 ? machines.length : at] = {...machine, ...(isForeign ? {foreign: input} : {input})};
  }
  const isOfLearner = (config: MemberConfig): boolean =>
    learners.some(
      (one) =>
        !one.isUnstarted && isSameMember(one, {name: config.name ?? '', peerUrls: addressesIn(config).peerUrls ?? []}),
    );
  return withConfigs(
    machines,
    configs.filter((config) => !isOfLearner(config)),
  );
}

/** Its directory is that of the member which the cluster lists. */
export const hasOwnLog = ({listed, input}: Machine): boolean =>
  listed !== undefined && input?.log?.memberId === listed.id;

export const hasMoved = ({listed, peerUrls}: Machine): boolean =>
  listed !== undefined && !listed.peerUrls.some((url) => peerUrls.includes(url));

export const lacksInput = ({input, foreign}: Machine): boolean => input === undefined && foreign === undefined;

export const isForced = (config: MemberConfig | undefined): boolean =>
  isOn(settingOf(config, 'force-new-cluster') ?? '');

/** Its directory has member/wal, which etcd ignores if it has --wal-dir. */
export const hasUnusedWal = ({input, config}: Machine): boolean =>
  input?.log !== undefined && !input.hasWalDir && config !== undefined && hasWalDirSetting(config);
