// commands/upgrade/gate.ts: whether an answer lets a job of CI pass. Each reason and each notice has a name that a team can accept.
// Guarantee: a name accepts nothing else, and accepting a reason makes nothing green that was not tried.
import {printable} from '../../base/printable.ts';
import {placeOf, type Unjudged} from '../../deployment/config/member-config.ts';
import {counted} from '../../reports/format.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {UpgradeAnswer} from './answer.ts';
import {notesOfTargets, regressionsOf} from './document/notes.ts';
import type {Gate, GateItem, GateResult} from './gate-result.ts';
import {reasonsOf} from './reasons.ts';
import {nameOfUnknown, untriedIn} from './unknown-releases.ts';

export interface GateOptions {
  /** Names. */
  readonly accepted: readonly string[];
  readonly failsOnNotices: boolean;
  /** Of the target's minor, if the job has asked the server of releases, and that has one. */
  readonly newerPatch?: string | undefined;
}

export const NOT_EXAMINED = 'not-examined';

type Named = Pick<GateItem, 'name' | 'text'>;

const withCondition = (condition: string | undefined, text: string): string =>
  condition === undefined ? text : `If ${condition}: ${text}`;

function namedReasons(answer: UpgradeAnswer): Named[] {
  const states = (answer.states ?? []).filter(({severity}) => severity !== 'note');
  return [
    ...states.map(({kind, condition, what, preventsVerdict}) => ({
      name: condition === undefined || preventsVerdict ? undefined : kind,
      text: withCondition(condition, what),
    })),
    ...reasonsOf(answer).map(({name, condition, text}) => ({name, text: withCondition(condition, text)})),
  ];
}

/** Those of the route that the steps take. */
function notices(answer: UpgradeAnswer): Named[] {
  const {notes, target} = notesOfTargets(answer).at(-1) ?? {};
  const unexamined = answer.tls?.unexamined ?? [];
  return [
    ...(notes?.minimumPatches ?? [])
      .filter(({isMet}) => !isMet)
      .map(({release, next, minimum}) => ({
        name: `minimum-patch-for-${minorOf(next)}`,
        text: `etcd's guide demands ${minimum} before ${minorOf(next)}, not ${release}`,
      })),
    ...(notes === undefined ? [] : regressionsOf(answer, notes)).map(({id, title}) => ({
      name: `bug-${id.replace(/^#/, '')}`,
      text: `${target} has a bug that ${notes?.from} has not: ${title}`,
    })),
    ...(unexamined.length === 0
      ? []
      : [{name: 'tls-not-examined', text: `${counted(unexamined.length, 'certificate')} could not be examined`}]),
  ];
}

/** What makes the verdict UNDECIDED, and a team can vouch for. */
function namedGaps(answer: UpgradeAnswer): Named[] {
  const {unjudged = [], unsimulatedFlags = [], unreadSettings = [], isUpToDate} = answer;
  // No route is left on which a hidden setting could do harm.
  const unread = isUpToDate === true ? unreadSettings : [];
  const ofRoute = [
    ...untriedIn(answer).map(({release, simulatedAs}) => ({
      name: nameOfUnknown(release),
      text: `this etcdsim does not know ${release}, and has simulated ${simulatedAs} in its place`,
    })),
    ...unsimulatedFlags.map((flag) => ({name: flag.replace('--', 'flag-'), text: `etcdsim does not simulate ${flag}`})),
  ];
  return [
    ...unread.map(({what, ...place}) => ({name: NOT_EXAMINED, text: `${placeOf(place)}: ${what}`})),
    ...unjudged,
    ...ofRoute.filter(({name}) => !unjudged.some((one) => one.name === name)),
  ].map(({name, text}) => ({name, text: printable(text)}));
}

/** What would make the verdict UNDECIDED, if no reason made it worse, and has no name. */
function hasGap(answer: UpgradeAnswer): boolean {
  const {undecided, unreadSettings = [], configChanges = [], halfWay, runCount} = answer;
  if (answer.isUpToDate === true) return false;
  const lacksImage = configChanges.some(({image}) => image.unpublished !== undefined);
  return undecided.length + unreadSettings.length > 0 || lacksImage || halfWay !== undefined || runCount === 0;
}

function resultOf(answer: UpgradeAnswer, items: readonly GateItem[]): GateResult {
  const {safety, isUpToDate, restart} = answer;
  if (items.some(({fails}) => fails)) return 'failed';
  const gaps = items.filter(({kind}) => kind === 'gap');
  if (gaps.some(({isAccepted}) => !isAccepted)) return 'undecided';
  if (safety === 'undecided') return gaps.length > 0 && !hasGap(answer) ? 'accepted' : 'undecided';
  if (safety === 'no-problem-found') return isUpToDate === true && restart === undefined ? 'up-to-date' : 'passed';
  if (!items.some(({kind}) => kind === 'reason')) return 'failed';
  return hasGap(answer) ? 'undecided' : 'accepted';
}

/** For a row that has no answer. */
export function gateOfGaps(gaps: readonly Unjudged[], accepted: readonly string[]): Gate {
  const items = gaps.map(
    ({name, text}): GateItem => ({
      kind: 'gap',
      name,
      text: printable(text),
      isAccepted: accepted.includes(name),
      fails: false,
    }),
  );
  return {result: items.every(({isAccepted}) => isAccepted) ? 'accepted' : 'undecided', items};
}

export function gateOf(answer: UpgradeAnswer, {accepted, failsOnNotices, newerPatch}: GateOptions): Gate {
  const itemsOf = (kind: GateItem['kind'], all: readonly Named[], counts: boolean): GateItem[] =>
    all.map(({name, text}) => {
      const isAccepted = name !== undefined && accepted.includes(name);
      return {kind, name, text, isAccepted, fails: counts && !isAccepted};
    });
  const newer = {
    name: `newer-patch-${newerPatch}`,
    text: `${newerPatch} is released, and this etcdsim does not know it`,
  };
  const items = [
    ...itemsOf('reason', answer.safety.startsWith('not-safe') ? namedReasons(answer) : [], true),
    ...itemsOf('gap', namedGaps(answer), false),
    ...itemsOf('notice', notices(answer), failsOnNotices),
    ...itemsOf('notice', newerPatch === undefined ? [] : [newer], true),
  ];
  return {result: resultOf(answer, items), items};
}
