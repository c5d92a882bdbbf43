// explain/story/causality/differences.ts: the event after which a member first held something else than the same entries gave before, as far as the finding
// depends on that. Differences that have healed, or are in another part of the state, are omitted: some releases have them by design.

import {describeBytes} from '../../../base/byte-string.ts';
import type {Difference, MemberChange} from '../../../cluster/evidence/change-recording.ts';
import type {Aspects, HeldPart, Unequal} from '../../../cluster/evidence/held-things.ts';
import type {Topic} from '../../../history/findings/checks/check.ts';
import {listed} from '../../../reports/format.ts';
import {strong} from '../../../reports/story/story.ts';
import type {Seen} from '../seen.ts';
import {meaningOf} from './entry-meaning.ts';
import {DIRECT, FAR, type Happening, need, Thing} from './happening.ts';
import {isInRange} from './phrases.ts';
import type {Subject} from './subject.ts';

/** The events to blame, each with its differences; the one that matters most is first. */
export type Blamed = ReadonlyMap<MemberChange, readonly Difference[]>;

const DATA: readonly HeldPart[] = ['key', 'store'];
const AUTH: readonly HeldPart[] = ['user', 'role', 'auth'];
const CLUSTER: readonly HeldPart[] = ['member', 'downgrade'];
const BESIDES_KEYS: readonly HeldPart[] = ['lease', ...AUTH, 'alarm', ...CLUSTER];

const PARTS: Readonly<Record<Topic, readonly HeldPart[]>> = {
  data: DATA,
  watch: DATA,
  lease: ['lease', ...DATA],
  auth: AUTH,
  space: ['alarm'],
  state: [...DATA, 'compaction'],
  cluster: CLUSTER,
  raft: [],
  exit: [],
  other: [...DATA, 'lease', 'user', 'role', 'alarm'],
};

/** What the things of a part are called in needs. */
export function thingOf({part, name, own, other}: Unequal): Thing[] {
  switch (part) {
    case 'key':
      return [Thing.key(name)];
    case 'lease':
      return [
        own === undefined || other === undefined || own[0] !== other[0] ? Thing.lease(name) : Thing.attachment(name),
      ];
    case 'user':
    case 'role':
      return [Thing[part](name)];
    case 'auth':
      return own?.[0] === other?.[0] ? [] : ['auth'];
    case 'alarm':
    case 'compaction':
      return [part];
    case 'member':
      return ['members'];
    case 'downgrade':
      return ['version'];
    case 'store':
      return [];
  }
}

export function blamedChanges({steps, finding}: Seen, subject: Subject): Blamed {
  const rebuilt = finding.check === 'rebuilt-state' ? BESIDES_KEYS : [];
  const parts = finding.rule === 'state-differs' ? BESIDES_KEYS : [...PARTS[subject.topic], ...rebuilt];
  const fromUs = Math.min(subject.untilUs, finding.atUs ?? subject.untilUs);
  const open = steps.changes.all.flatMap((change) =>
    'differences' in change && change.atUs <= subject.untilUs
      ? change.differences
          .filter(({healedUs = Number.POSITIVE_INFINITY}) => healedUs > fromUs)
          .map((one) => ({change, one}))
      : [],
  );
  const relevant = open.filter(({one}) => parts.includes(one.part));
  const first =
    relevant.find(({change}) => finding.check === 'state-agreement' && change.atUs === finding.atUs) ??
    relevant.find(({one}) => isAbout(one, subject)) ??
    // Another lease or user says nothing about the one of the finding.
    relevant.find(({one}) => !(one.part === 'lease' && subject.leases.length > 0));
  if (first === undefined) return new Map();
  const {change} = first;
  const others = relevant.filter((pair) => pair.change === change && pair !== first).map(({one}) => one);
  const blamed = new Map([[change, [first.one, ...others]]]);
  if (change.kind !== 'applied') return blamed;
  // An entry has another effect if something that it works with was different before.
  const used = new Set<Thing>([...meaningOf(change.entry).touches, 'alarm', 'auth']);
  const before = open.find(
    ({change: {member, atUs}, one}) =>
      atUs < change.atUs &&
      [change.member, first.one.first].includes(member) &&
      [...thingOf(one), Thing.lease(one.name), Thing.attachment(one.name)].some((thing) => used.has(thing)),
  );
  return before === undefined ? blamed : blamed.set(before.change, [before.one]);
}

function isAbout({part, name}: Difference, {ranges, leases, users}: Subject): boolean {
  if (part === 'key') return ranges.some((range) => isInRange(range, name));
  return (part === 'lease' ? leases : part === 'user' ? users : []).includes(name);
}

const ASPECTS_MAX = 2;

const unlike = (own: Aspects, other: Aspects): string =>
  listed(own.filter((one, at) => one !== other[at]).slice(0, ASPECTS_MAX));

/** 'm2 has no lease 7', and ', which m1 has' */
function differenceText({part, name, own, other, first}: Difference, member: string, index: number): [string, string] {
  const thing = `${part} ${describeBytes(name)}`;
  const had = (not = '') => `${first === member ? 'it' : first} ${not === '' ? 'had' : 'did not have'}`;
  const then = ` after entry ${index}`;
  if (own === undefined) return [`${member} has no ${thing}`, `, which ${had()}${then}`];
  if (other === undefined) return [`${member} has ${thing}`, `, which ${had('not')}${then}`];
  if (name === '') return [`${member} has ${unlike(own, other)}`, `, but ${had()} ${unlike(other, own)}${then}`];
  return [`${member} has ${thing} with ${unlike(own, other)}`, `, but ${had()} it with ${unlike(other, own)}${then}`];
}

/** The event of a change, with what is wrong after it if it is to blame. */
export function withBlame(event: Happening, change: MemberChange | undefined, blamed: Blamed): Happening {
  const [first, ...others] = (change && blamed.get(change)) ?? [];
  if (first === undefined || change === undefined || !('differences' in change)) return event;
  const [wrong, right] = differenceText(first, change.member, change.index);
  const count = others.filter(({part}) => part === first.part).length;
  const more = count === 0 ? '' : ` (${count} more ${first.part}${count === 1 ? ' differs' : 's differ'})`;
  const {member} = change;
  // What an entry does wrong on one member only can come from an earlier start or snapshot.
  const rebuilt = [member, first.first].flatMap((name) => [Thing.start(name), Thing.receivedSnapshot(name)]);
  return {
    ...event,
    text: [...event.text, '; after that, ', strong(wrong), `${right}${more}`],
    isBad: true,
    touches: [...event.touches, 'failure'],
    needs: [
      ...event.needs,
      need(DIRECT, thingOf(first), {untilUs: change.atUs - 1}),
      ...(change.kind === 'applied' ? [need(DIRECT, rebuilt.slice(0, 2)), need(FAR, rebuilt.slice(2))] : []),
    ],
  };
}
