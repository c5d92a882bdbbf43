// commands/upgrade/words.ts: the properties and problems of an upgrade as an operator would say them.

import {must} from '../../base/assert.ts';
import type {FlagStep, UserFlags} from '../../deployment/steps/flags.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import type {Allowed, Property, Setting} from '../../deployment/steps/setting.ts';
import {isLimited, valuesIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {listed} from '../../reports/format.ts';
import {PAST_CONDITIONS} from '../../reports/pasts.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {eventOf} from './event.ts';
import type {Cause, Deciding, Occurrence} from './explore.ts';

interface Words {
  /** After "NOT SAFE IF". */
  readonly condition: string;
  /** In a table. */
  readonly label: string;
  /** Who does this. */
  readonly note?: string;
  /** How to avoid it on the way. `{to}` is the release of the stage. */
  readonly avoid?: string;
  /** Why an upgrade fails if, and only if, it has this value: a limit of etcd, and no bug. */
  readonly reason?: string;
}

type Vocabulary = {readonly [P in Exclude<Property, 'members'>]: {readonly [V in Setting[P]]: Words}};

/** `{from}` is the first release. */
const WORDS: Vocabulary = {
  past: {
    fresh: {condition: 'the members have not changed', label: 'initial members only'},
    'replaced-member': {condition: PAST_CONDITIONS['replaced-member'], label: 'one member replaced'},
    'promoted-learner': {
      condition: PAST_CONDITIONS['promoted-learner'],
      label: 'joined as learners',
      note: 'kubeadm and k3s do this',
    },
    restored: {condition: PAST_CONDITIONS.restored, label: 'restored from a snapshot'},
    'forced-new': {
      condition: PAST_CONDITIONS['forced-new'],
      label: 'recovered with --force-new-cluster',
      note: 'k3s and rke2: --cluster-reset',
    },
    'moved-member': {condition: 'the peer URL of a member was changed', label: 'peer URL changed'},
  },
  writes: {
    many: {condition: 'the cluster has many writes', label: 'many writes'},
    few: {condition: 'the cluster has few writes', label: 'few writes'},
    'many-before': {condition: 'the cluster had many writes, and has few now', label: 'many writes before, few now'},
  },
  use: {
    plain: {condition: 'clients only read and write', label: 'reads and writes only'},
    health: {
      condition: 'a client called /health while {from} was running (kubelet, load balancer)',
      label: '/health was called',
    },
    users: {
      condition: 'a user or a password is changed while members of both releases run',
      label: 'users or passwords changed',
      avoid: 'Do not change users or passwords until all members run {to}',
    },
    tokens: {
      condition: 'clients log in with simple tokens, the default, and reach members of both releases',
      label: 'clients with simple tokens',
      avoid: 'Connect each client to only one member until all members run {to}, or use JWT',
    },
    'auth-status': {
      condition: '`etcdctl auth status` is called while members of both releases run',
      label: 'auth status called',
      avoid: 'Do not call `etcdctl auth status` until all members run {to}',
    },
    leases: {condition: 'clients have leases of more than five minutes', label: 'long leases'},
  },
  first: {
    follower: {condition: 'a follower is the first member', label: 'followers first'},
    leader: {
      condition: 'the leader is the first member to get the new release',
      label: 'leader first',
      avoid: 'Start with the followers, and move the leader last',
    },
  },
  trouble: {
    none: {condition: 'nothing else happens', label: 'nothing else happens'},
    kill: {condition: 'a member crashes while members of both releases run', label: 'crashes'},
    'power-off': {condition: 'a machine loses power while members of both releases run', label: 'power failures'},
    join: {
      condition: 'a member is added while members of both releases run',
      label: 'member added',
      avoid: 'Do not add members until all members run {to}',
    },
    learner: {
      condition: 'a learner is added while members of both releases run',
      label: 'learner added',
      avoid: 'Do not add learners until all members run {to}',
      reason: 'Learners exist from 3.4 on. A member of 3.3 exits on the entry that adds one',
    },
    back: {
      condition: 'a member returns to its old release',
      label: 'one member back',
      avoid: 'Do not return to the old release; continue instead',
    },
  },
};

function wordsOf(name: Property, value: string): Words {
  if (name !== 'members')
    return must((WORDS[name] as Readonly<Record<string, Words>>)[value], 'each value has words', {name, value});
  const label = value === '1' ? 'one member' : `${value} members`;
  return {condition: `the cluster has ${label}`, label};
}

/** The label of a value in a table, and who does this. */
export const labelOf = (name: Property, value: string): Pick<Words, 'label' | 'note'> => wordsOf(name, value);

/** How many log entries a member writes before it takes a snapshot: 100,000 from 3.2 to 3.5, otherwise 10,000 (#7160, #15408). */
function snapshotCount(release: string, {'snapshot-count': own}: UserFlags): string {
  return Number(own ?? (isSince(release, '3.2.0') && !isSince(release, '3.6.0') ? 100_000 : 10_000)).toLocaleString(
    'en-US',
  );
}

/** `Remove --enable-v2 before a member starts with 3.6.14`. */
export function flagAdvice({release, ...step}: FlagStep): string {
  const change = flagChange(step);
  return `${change.charAt(0).toUpperCase()}${change.slice(1)} before a member starts with ${release}`;
}

/** `remove --enable-v2, and use --log-level=debug instead of --debug`. */
export function flagChange({removed, replaced, by}: Omit<FlagStep, 'release'>): string {
  const instead =
    replaced.length === 0 ? `add ${by.join(' ')}` : `use ${by.join(' ')} instead of ${replaced.join(' ')}`;
  return [...(removed.length === 0 ? [] : [`remove ${removed.join(' ')}`]), ...(by.length === 0 ? [] : [instead])].join(
    ', and ',
  );
}

/** When an upgrade fails, after "NOT SAFE IF"; undefined: always. */
export function conditionOf(way: Occurrence, {route, flags, isPastAssumed}: Upgrade): string | undefined {
  const names = way.conditions;
  const {stage} = way.failure;
  const texts = names
    .filter((name) => name !== 'writes')
    .map((name) =>
      listed(
        way.deciding[name].map((value) => wordsOf(name, value).condition),
        'or',
      ),
    );
  if (way.needsHealthChecks === true)
    texts.unshift('something calls /health on the client port (kubelet, load balancer)');
  if (isPastAssumed === true) texts.unshift(`the cluster was upgraded from ${minorOf(releaseAt(route, 0))}`);
  if (names.includes('writes'))
    texts.push(
      way.deciding.writes.includes('few')
        ? fewWrites({route, flags}, stage, texts.length > 0)
        : wordsOf('writes', way.setting.writes).condition,
    );
  return allOf(texts)?.replaceAll('{from}', releaseAt(route, 0));
}

/** Conditions that must all hold; undefined: there are none. Without its comma, `a or b, and c` could mean that `a` is enough. */
export function allOf(conditions: readonly string[]): string | undefined {
  const hasAlternatives = conditions.some((text) => text.includes(' or '));
  return conditions.join(hasAlternatives ? ', and ' : ' and ') || undefined;
}

function fewWrites({route, flags}: Pick<Upgrade, 'route' | 'flags'>, stage: number, isSecond: boolean): string {
  const count = snapshotCount(releaseAt(route, stage - 1), flags);
  if (isSecond) return `fewer than ${count} entries were written since`;
  if (stage < 2) return `fewer than ${count} entries were ever written`;
  return stage === 2 && route.length === 3
    ? 'the second upgrade follows soon after the first'
    : `the upgrade to ${releaseAt(route, stage)} follows soon after the one to ${releaseAt(route, stage - 1)}`;
}

const releaseAt = (route: readonly Stage[], stage: number): string => route[Math.max(0, stage)]?.release ?? '';

/** The first condition of a problem that the operator can avoid during the upgrade; undefined: all are in the past. */
export const avoidableIn = ({conditions, deciding}: Occurrence): readonly [Property, string] | undefined =>
  conditions
    .map((name) => [name, deciding[name][0] ?? ''] as const)
    .find((condition) => wordsOf(...condition).avoid !== undefined);

/** The advice for that condition. */
export function avoidanceOf(way: Occurrence, {route}: Upgrade): string | undefined {
  const condition = avoidableIn(way);
  return condition && wordsOf(...condition).avoid?.replace('{to}', releaseAt(route, way.failure.stage));
}

/** The limit of etcd that explains a problem, as a sentence without a period; undefined: none does. */
export const reasonOf = ({ways: [{conditions, setting}]}: Cause): string | undefined =>
  conditions.map((name) => wordsOf(name, setting[name]).reason).find((reason) => reason !== undefined);

/** The properties that the user's options or inputs have limited. */
export const chosenIn = (allowed: Allowed): ('members' | 'past' | 'use')[] =>
  (['members', 'past', 'use'] as const).filter((name) => isLimited(allowed, name));

/** `3 members or 5 members`. */
export const choiceText = (allowed: Allowed, name: Property): string =>
  listed(
    valuesIn(allowed, name).map((value) => wordsOf(name, value).label),
    'or',
  );

/** `every cluster of 3 or 5 members fails`, or which clusters in other words. `allowed`: what the user wanted to know about. */
export function extentOf({deciding}: {readonly deciding: Deciding}, allowed: Allowed): string {
  const {members} = deciding;
  if (members.length === valuesIn(allowed, 'members').length)
    return chosenIn(allowed).length === 0 ? 'every cluster fails' : 'fails';
  return `every cluster of ${listed([...members].sort(), 'or')} ${members.join() === '1' ? 'member' : 'members'} fails`;
}

/** What goes wrong, as a sentence without a period. A member that exits comes first. */
export function problemOf({ways}: Cause, {route}: Upgrade): string {
  const failed = ways.flatMap((way) => [way, ...way.similar]);
  const exits = failed.filter(({failure}) => failure.exit !== undefined);
  const [first, ...others] = [...exits, ...failed];
  if (first === undefined) return '';
  const other = others.findLast(({failure}) => symptomOf(failure) !== symptomOf(first.failure));
  return [first, ...(other === undefined ? [] : [other])].map((one) => eventOf(one, route)).join('; or ');
}
