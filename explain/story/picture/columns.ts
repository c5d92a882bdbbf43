// explain/story/picture/columns.ts: the columns of the table of members: for each topic of a finding, what a member holds of it, in words.

import {describeBytes} from '../../../base/byte-string.ts';
import type {HeldLease, HeldParts} from '../../../cluster/evidence/held-things.ts';
import type {HeldState} from '../../../cluster/evidence/step-recording.ts';
import type {MemberList} from '../../../history/cluster-log.ts';
import type {ShownState} from '../../../history/findings/checks/check.ts';
import {describeKeys} from '../../../reports/describe.ts';
import {listed, shortSeconds} from '../../../reports/format.ts';
import {describeMemberList} from '../../../reports/run/member-view.ts';
import {rangesOf, shortId} from '../causality/phrases.ts';
import {subjectOf} from '../causality/subject.ts';
import {type Seen, shortValue} from '../seen.ts';
import {topicsOf, topicsOfCall} from './topics.ts';

/** All that one member holds at one time. */
export interface Held {
  readonly atUs: number;
  readonly state: HeldState;
  /** Undefined: its release has no database. */
  readonly parts: HeldParts | undefined;
}

export interface Column {
  readonly title: string;
  /** Empty: there is nothing to say. */
  readonly lines: (held: Held) => readonly string[];
  /** The log decides it, so members that have applied the same entries hold the same. */
  readonly isReplicated?: boolean;
  /** The lines that are wrong whatever other members hold. */
  readonly wrong?: (held: Held) => readonly string[];
}

export const TITLES = {
  keys: 'keys',
  members: 'members, as it lists them',
  database: 'members in its database',
  v2Store: 'members in its v2 store',
} as const;

const LINES_MAX = 4;

const few = (lines: readonly string[], none: string): readonly string[] => {
  if (lines.length === 0) return [none];
  return lines.length <= LINES_MAX
    ? lines
    : [...lines.slice(0, LINES_MAX - 1), `and ${lines.length - LINES_MAX + 1} more`];
};

const ofParts =
  (lines: (parts: HeldParts, atUs: number) => readonly string[]): Column['lines'] =>
  ({parts, atUs}) =>
    parts === undefined ? [] : lines(parts, atUs);

const endText = (endUs: number, atUs: number): string =>
  `${endUs <= atUs ? 'expired' : 'expires'} at ${shortSeconds(Math.max(0, endUs))}`;

const COLUMNS: Readonly<Record<ShownState, (seen: Seen) => Column[]>> = {
  logs: () => [],
  keys: keyColumns,
  compaction: () => [
    {title: 'compacted at', lines: ofParts(({compactRevision: at}) => (at < 0 ? [] : [`revision ${at}`]))},
  ],
  leases: leaseColumns,
  auth: authColumns,
  alarms: ({steps}) => [
    {
      title: 'alarms',
      isReplicated: true,
      lines: ofParts(({alarms}) =>
        few(
          alarms.map(({alarm, memberId}) => `${alarm.toUpperCase()} of ${steps.nameOf(memberId)}`),
          'none',
        ),
      ),
    },
  ],
  members: memberColumns,
  versions: () => [
    {title: 'cluster version', isReplicated: true, lines: ofParts(({clusterVersion = 'none'}) => [clusterVersion])},
    {title: 'downgrade', lines: ofParts(({downgradeTo}) => (downgradeTo === undefined ? [] : [`to ${downgradeTo}`]))},
  ],
};

/** The topics of the finding with their columns. `atFailure`: what the running members hold then. */
export function columnsOf(
  seen: Seen,
  atFailure: readonly Held[],
): {readonly showsLogs: boolean; readonly columns: Column[]} {
  const named = topicsOf(seen.finding);
  const ofCall = seen.finding.check === 'audit' ? topicsOfCall(subjectOf(seen).call?.method) : [];
  const topics = [named, ofCall].find(({length}) => length > 0) ?? topicsOfRun(seen, atFailure);
  // A compaction decides which events a watch can still get.
  const related: ShownState[] = seen.finding.watch !== undefined && topics.includes('keys') ? ['compaction'] : [];
  const columns = [...new Set([...topics, ...related])].flatMap((topic) => COLUMNS[topic](seen));
  // Nothing is red unless the finding itself is about it.
  const isNamed = named.length > 0 || seen.finding.check === 'state-agreement';
  return {
    showsLogs: topics.includes('logs'),
    columns: isNamed ? columns : columns.map(({title, lines}) => ({title, lines})),
  };
}

/** For a finding that names no state: that in which members differ; or else what the run has used. */
function topicsOfRun(seen: Seen, atFailure: readonly Held[]): ShownState[] {
  const differing = (Object.keys(COLUMNS) as ShownState[]).filter((topic) =>
    COLUMNS[topic](seen).some(({lines, isReplicated, wrong}) => {
      const texts = new Set(atFailure.map((held) => lines(held).join()));
      return (isReplicated === true && texts.size > 1) || atFailure.some((held) => (wrong?.(held).length ?? 0) > 0);
    }),
  );
  const {parts} = seen.steps;
  const used: ShownState[] = [
    ...(parts.some(({alarms}) => alarms.length > 0) ? (['alarms'] as const) : []),
    ...(parts.some(({leases}) => leases?.length !== 0) ? (['leases'] as const) : []),
    ...(parts.some(({isAuthEnabled}) => isAuthEnabled) ? (['auth'] as const) : []),
  ];
  if (differing.length > 0 && seen.finding.check === 'state-agreement') return ['logs', ...differing];
  const found = [...new Set([...differing, ...used])];
  return found.length > 0 ? found : ['logs', 'keys'];
}

function keyColumns({record, finding, steps}: Seen): Column[] {
  const requests = record.operations.filter(({id}) => finding.operations?.includes(id)).map(({request}) => request);
  const failing = record.operations.find(({id}) => id === finding.operations?.[0])?.request;
  const watch = record.watches?.find(({id}) => id === finding.watch)?.request;
  const single = [
    finding.key,
    watch?.rangeEnd ? undefined : watch?.key,
    ...requests.map((one) => ('key' in one && !('end' in one && one.end !== undefined) ? one.key : undefined)),
    ...(failing?.kind === 'txn' ? rangesOf(failing).flatMap(({key, end}) => (end ? [] : [key])) : []),
  ].filter((key) => key !== undefined);
  const all = new Set(single.length > 0 ? single : steps.states.flatMap(({kvs}) => kvs.map(({key}) => key)));
  // Of many keys, none is known to matter.
  const keys = single.length > 0 || all.size <= LINES_MAX ? [...all].slice(0, LINES_MAX) : [];
  const lines = ({state: {kvs, hasMoreKeys}}: Held) =>
    keys.flatMap((key) => {
      const found = kvs.find((one) => one.key === key);
      if (found !== undefined) return [`${describeBytes(key)} = ${shortValue(found.value)}`];
      return hasMoreKeys && key > (kvs.at(-1)?.key ?? '') ? [] : [`no ${describeBytes(key)}`];
    });
  return [
    {title: 'revision', isReplicated: true, lines: ({state}) => [`${state.revision}`]},
    {title: TITLES.keys, isReplicated: true, lines},
  ];
}

function leaseColumns({finding: {lease}, steps}: Seen): Column[] {
  const nameOf = (id: string) => shortId(id, steps);
  const own = (leases: readonly HeldLease[]) => leases.filter(({id}) => lease === undefined || id === lease);
  const leaseText = ({id, ttl, keys}: HeldLease) =>
    `${nameOf(id)}, TTL ${ttl} s${keys.length === 0 ? '' : `, with ${listed(few(keys.map(describeBytes), ''))}`}`;
  const none = lease === undefined ? 'none' : `no lease ${nameOf(lease)}`;
  const ends = (leases: readonly HeldLease[], atUs: number) =>
    own(leases).flatMap(({id, expiresUs}) =>
      expiresUs === undefined ? [] : [`${lease === undefined ? `${nameOf(id)} ` : ''}${endText(expiresUs, atUs)}`],
    );
  return [
    {
      title: 'leases',
      isReplicated: true,
      lines: ofParts(({leases}) => (leases ? few(own(leases).map(leaseText), none) : [])),
    },
    {title: 'lease timer', lines: ofParts(({leases = []}, atUs) => few(ends(leases, atUs), '').filter(Boolean))},
  ];
}

function authColumns({finding, record}: Seen): Column[] {
  const asked =
    record.watches?.find(({id}) => id === finding.watch) ??
    record.operations.find(({id}) => id === finding.operations?.[0]);
  const user = finding.user ?? asked?.user;
  const isOwn = (name: string) => user === undefined || name === user;
  const roleText = (name: string, {roles}: HeldParts) => {
    const permissions = (roles.find((role) => role.name === name)?.permissions ?? []).map(
      ({type, key, rangeEnd}) => `${type} ${describeKeys(key, rangeEnd || undefined)}`,
    );
    const isShown = user !== undefined && name !== 'root';
    return `role ${describeBytes(name)}${isShown ? ` (${few(permissions, 'no permission').join(', ')})` : ''}`;
  };
  const users = (parts: HeldParts) =>
    parts.users
      .filter(({name}) => isOwn(name))
      .map(
        ({name, roles}) =>
          `${describeBytes(name)} has ${roles.map((role) => roleText(role, parts)).join(', ') || 'no role'}`,
      );
  const tokens = ({tokens: held}: HeldParts, atUs: number) => {
    const own = held?.filter((token) => isOwn(token.user));
    const lines = own?.map((token) => `of ${describeBytes(token.user)}, ${endText(token.expiresUs, atUs)}`);
    return lines === undefined ? [] : few(lines, user === undefined ? 'none' : `none of ${describeBytes(user)}`);
  };
  return [
    {
      title: 'authentication',
      isReplicated: true,
      lines: ofParts(({isAuthEnabled, authRevision}) => [
        `${isAuthEnabled ? 'enabled' : 'disabled'}, revision ${authRevision}`,
      ]),
    },
    {
      title: 'users',
      isReplicated: true,
      lines: ofParts((parts) => few(users(parts), user === undefined ? 'none' : `no user ${describeBytes(user)}`)),
    },
    {title: 'tokens', lines: ofParts(tokens)},
  ];
}

/** The rules that compare the stored copies of the member list. */
const ABOUT_COPIES: readonly string[] = ['stored-list-outdated', 'stored-attributes-missing', 'list-differs-from-raft'];

function memberColumns(seen: Seen): Column[] {
  const {steps, record, finding} = seen;
  const isAboutUrls = subjectOf(seen).call?.request['peerUrls'] !== undefined;
  const membersOf = (state: HeldState) => state.lists?.members?.members ?? [];
  const urlsOf = (state: HeldState, id: string) =>
    membersOf(state)
      .find((one) => one.id === id)
      ?.peerUrls.join(' ');
  const urls = new Map<string, Set<string>>();
  for (const {id, peerUrls} of steps.states.flatMap(membersOf))
    urls.set(id, (urls.get(id) ?? new Set()).add(peerUrls.join(' ')));
  const lineOf = (member: MemberList['members'][number]) =>
    [
      ...describeMemberList({members: [member]}),
      ...(isAboutUrls || (urls.get(member.id)?.size ?? 0) > 1 ? member.peerUrls : []),
    ].join(' ');
  const linesOf = (list: MemberList | undefined) => (list?.members ?? []).map(lineOf).toSorted();
  const current = ({state}: Held) => linesOf(state.lists?.members);
  // No step gives a member its first peer URL again.
  const isUndone = ({state}: Held, id: string) => {
    const before = steps.states.filter(({member, atUs}) => member === state.member && atUs < state.atUs);
    const had = before.flatMap((one) => urlsOf(one, id) ?? []);
    return had[0] === urlsOf(state, id) && new Set(had).size > 1;
  };
  const copy = (title: string, name: 'backendMembers' | 'v2Members'): Column => {
    const lines = ({state}: Held) => linesOf(state.lists?.[name]);
    return {title, lines, wrong: (held) => lines(held).filter((line) => !current(held).includes(line))};
  };
  // A release reads one copy, so the other one matters only to another release.
  const hasCopies =
    new Set(record.timeline.flatMap((one) => (one.kind === 'start' ? [one.release] : []))).size > 1 ||
    ABOUT_COPIES.includes(finding.rule);
  return [
    {
      title: TITLES.members,
      isReplicated: true,
      lines: current,
      wrong: (held) =>
        membersOf(held.state).flatMap((one) =>
          (urls.get(one.id)?.size ?? 0) > 1 && isUndone(held, one.id) ? [lineOf(one)] : [],
        ),
    },
    ...(hasCopies ? [copy(TITLES.database, 'backendMembers'), copy(TITLES.v2Store, 'v2Members')] : []),
  ];
}
