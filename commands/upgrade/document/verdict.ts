// commands/upgrade/document/verdict.ts: the first lines of an answer. They must be enough to decide.

import {printable} from '../../../base/printable.ts';
import {type ClusterState, stateText} from '../../../deployment/examination/states/state.ts';
import {beginsWith, capitalized, stagesFrom} from '../../../deployment/steps/route.ts';
import type {Allowed} from '../../../deployment/steps/setting.ts';
import type {Upgrade} from '../../../deployment/steps/upgrade.ts';
import {counted, listed} from '../../../reports/format.ts';
import {compareReleases, releaseOf} from '../../../server-core/release/release.ts';
import type {Safety, UpgradeAnswer} from '../answer.ts';
import {type Reason, reasonsOf} from '../reasons.ts';
import type {Regression} from '../release-notes.ts';
import {untriedIn} from '../unknown-releases.ts';
import {choiceText, chosenIn} from '../words.ts';
import {imageItems, unreadItems} from './configuration.ts';
import type {Circumstances, Verdict} from './document.ts';
import {bullets} from './document.ts';
import {gateItems} from './gate-section.ts';
import {downtimeOf, minimumItems, notesOfTargets, regressionsOf} from './notes.ts';
import {downgradeNeed, otherConditions, pathText, routeText} from './problems.ts';

const WORDS: Readonly<Record<Safety, string>> = {
  'no-problem-found': 'NO PROBLEM FOUND',
  'not-safe-if': 'NOT SAFE',
  'not-safe': 'NOT SAFE',
  undecided: 'UNDECIDED',
};

export function verdictOf(
  answer: UpgradeAnswer,
  {hasPlan = false, chosen = {}, addedStops = [], gate}: Circumstances,
): Verdict {
  const ofGate = gate === undefined ? [] : gateItems(gate);
  if (answer.isUpToDate === true && answer.safety === 'no-problem-found') return upToDate(answer, ofGate);
  const {safety, upgrade, states = []} = answer;
  const isHalfWay = states.some(({kind}) => kind === 'half-way');
  const need = isHalfWay || states.some(({severity}) => severity === 'unfit') ? undefined : downgradeNeed(upgrade);
  const unusual = states.filter(({severity}) => severity !== 'note');
  const leading = leadingState(unusual, answer);
  const reasons = reasonsOf(answer);
  // What every cluster needs decides the verdict. It is listed in the order in which it is done.
  const certain = reasons.filter(({condition}) => condition === undefined).sort((a, b) => a.stage - b.stage);
  // What every cluster must do anyway, alone or as the start of longer advice, is not said again.
  const isCovered = (one: Reason): boolean =>
    certain.some(
      (other) => beginsWith(other.first, one.first) || (other.text === one.text && one.condition !== undefined),
    );
  const conditional = reasons.filter(({condition}) => condition !== undefined);
  const [first, ...others] = [...certain, ...conditional].filter((one) => !isCovered(one));
  const items = [
    ...unusual.filter((state) => state !== leading).map(stateText),
    ...(answer.halfWay === undefined || hasPlan ? [] : ['Add --steps for the steps.']),
    ...(need === undefined || leading === undefined ? [] : [`The downgrade needs ${need}.`]),
    ...(need === undefined
      ? []
      : [`Without that, members of the older release do not start.${hasPlan ? '' : ' Add --steps for the steps.'}`]),
    // Someone whom the headline's condition does not concern may read no further.
    ...answer.problems
      .filter(({condition}) => condition === first?.condition && leading === undefined)
      .flatMap((problem) => otherConditions(problem, upgrade).map((text) => `The same holds if ${text}.`)),
    // In the headline, a state or the need of a downgrade has the place of the advice.
    ...((need ?? leading) === undefined || first === undefined
      ? alsoItems(others, first)
      : alsoItems([first, ...others])),
    ...(answer.binaries?.disagreements ?? []).map(printable),
    ...passingRoute(answer),
    ...whyUndecided(answer),
    ...untriedItems(answer),
    ...(answer.unjudged ?? []).map(({text}) => printable(`Not judged: ${text}.`)),
    ...restartItems(answer),
    ...unreadItems(answer),
    ...imageItems(answer),
    ...minimumItems(answer),
    ...notesOfTargets(answer).flatMap(({notes, target}) =>
      regressionWarning(regressionsOf(answer, notes), target, notes.from),
    ),
    ...sizeItems(upgrade),
    ...chosenClusters(chosen),
    ...ofGate,
  ];
  const {headline, summary, condition} =
    leading === undefined ? headlineOf(answer, first, need) : stateHeadline(answer, leading);
  const stops = stopsText(addedStops, headline);
  return {
    safety,
    headline: headline + stops,
    summary: summary + stops,
    condition,
    blocks: bullets([...new Set(items)]),
  };
}

const restartItems = ({restart}: UpgradeAnswer): string[] =>
  restart === undefined
    ? []
    : [`The restart for the change of ${listed(restart.flags)} was tried in ${counted(restart.runCount, 'run')}.`];

function upToDate(answer: UpgradeAnswer, ofGate: readonly string[]): Verdict {
  const {safety, upgrade, states = []} = answer;
  const [restart] = restartItems(answer);
  const summary = restart ?? `The cluster runs ${upgrade.now} already, so there is nothing to try.`;
  const unusual = states.filter(({severity}) => severity !== 'note').map(stateText);
  return {
    safety,
    headline: `${restart === undefined ? 'UP TO DATE' : WORDS[safety]}. ${summary}`,
    summary,
    condition: undefined,
    blocks: bullets([...unusual, ...ofGate]),
  };
}

/** Someone who has asked for the direct step may read only the first line. */
function stopsText(added: readonly string[], headline: string): string {
  if (added.length === 0) return '';
  const text = `Stop on ${listed(added)} on the way: etcd supports only one minor at a time, so the direct step was not tried.`;
  return `${headline.endsWith('.') ? '' : '.'} ${text}`;
}

/** The state for the first line. One with a condition must not hide what every cluster needs. */
const leadingState = (
  states: readonly ClusterState[],
  {safety, undecided, halfWay}: UpgradeAnswer,
): ClusterState | undefined =>
  states.find(({kind}) => kind === 'half-way' && halfWay !== undefined) ??
  states.find(({what, condition}) => !undecided.includes(what) && (condition === undefined || safety !== 'not-safe'));

function stateHeadline(
  {safety, halfWay}: UpgradeAnswer,
  state: ClusterState,
): Pick<Verdict, 'headline' | 'condition' | 'summary'> {
  const {condition} = state;
  const start = halfWay === undefined ? WORDS[safety] : 'HALF-WAY';
  const hasMore = halfWay !== undefined && safety !== 'undecided';
  const summary = `${stateText(state)}${hasMore ? ' That is not safe without what follows.' : ''}`;
  return {headline: `${start}${condition === undefined ? '' : ` IF ${condition}`}. ${summary}`, condition, summary};
}

function headlineOf(
  answer: UpgradeAnswer,
  reason: Reason | undefined,
  need: string | undefined,
): Pick<Verdict, 'headline' | 'condition' | 'summary'> {
  const {safety, upgrade, tls} = answer;
  const untried = untriedIn(answer).map(({release}) => release);
  const gaps = [
    ...(untried.length === 0 ? [] : [`what changed in ${listed(untried)} was not tried`]),
    ...((tls?.unexamined.length ?? 0) > 0 ? ['TLS was not examined'] : []),
  ];
  if (reason === undefined) {
    const needs =
      need === undefined ? '' : `, ${safety === 'no-problem-found' ? 'but only with' : 'which needs'} ${need}`;
    const restores =
      upgrade.by === 'restoring' && safety === 'no-problem-found'
        ? ': the backup restores, and the cluster accepts writes'
        : '';
    const headline = `${WORDS[safety]}  ${pathText(upgrade.route)}${needs}${restores}${gaps.map((gap) => `; ${gap}`).join('')}`;
    return {headline, condition: undefined, summary: headline};
  }
  const {condition, text} = need === undefined ? reason : downgradeReason(reason, need);
  const summary = `${[text, ...gaps.map(capitalized)].join('. ')}.`;
  return {
    headline: `${condition === undefined ? 'NOT SAFE.' : `NOT SAFE IF ${condition}.`} ${summary}`,
    condition,
    summary,
  };
}

/** Every cluster has that need, so it comes before any other condition. */
const downgradeReason = ({condition}: Reason, need: string): Pick<Reason, 'condition' | 'text'> => ({
  condition: condition === undefined ? undefined : 'you only replace the binaries',
  text: `It needs ${need}`,
});

/** The recommended route, unless the advice for a single problem describes all of it. */
function passingRoute({problems, recommended, upgrade}: UpgradeAnswer): string[] {
  if (problems.some(({workaround}) => workaround === undefined || workaround.by !== undefined)) return [];
  if (recommended === undefined)
    return problems.length < 2 ? [] : ['No route was found on which all of this passes together.'];
  const textOf = (route: Upgrade['route']): string => routeText(stagesFrom(route, upgrade.now));
  const [only, ...others] = problems;
  if (only === undefined) return [];
  const described = (others.length === 0 ? only.workaround?.route : undefined) ?? upgrade.route;
  return textOf(recommended) === textOf(described) ? [] : [`The route that passes: ${textOf(recommended)}`];
}

/** Each advice once, with all of its conditions. `headline`: the reason that stands there. */
const alsoItems = (reasons: readonly Reason[], headline?: Reason): string[] =>
  [...Map.groupBy(reasons, ({text}) => text)].flatMap(([text, same]) => {
    const conditions = [...new Set(same.flatMap(({condition}) => condition ?? []))].join(', or if ');
    if (text === headline?.text)
      return conditions === '' ? [] : `The advice of the first line also applies if ${conditions}.`;
    return `${conditions === '' ? 'Also' : `Also if ${conditions}`}: ${text}.`;
  });

/** No run fails for the downtime of a small cluster, so the verdict does not show it. */
function sizeItems({size, by}: Upgrade): string[] {
  if (size === undefined) return [];
  const downtimes = size.counts.flatMap((count) => {
    const when = downtimeOf(count, by);
    const subject = size.counts.length === 1 ? 'The cluster' : `A cluster of ${counted(count, 'member')}`;
    return when === undefined ? [] : [`${subject} is down ${when}.`];
  });
  return [...size.notes.map(printable), ...downtimes];
}

/** The reader of a page has not seen the options. What the inputs have ruled out is no limit of the answer. */
function chosenClusters(chosen: Allowed): string[] {
  const texts = chosenIn(chosen).map((name) => choiceText(chosen, name));
  return texts.length === 0 ? [] : [`This answer is only for the clusters that were chosen: ${texts.join('; ')}.`];
}

/** The runs do not show regressions. Those with a fix decide which patch to take. */
function regressionWarning(all: readonly Regression[], target: string, from: string): string[] {
  const fixes = all.flatMap(({fixedIn}) => fixedIn ?? []).sort((a, b) => compareReleases(releaseOf(a), releaseOf(b)));
  if (fixes.length === 0) return [];
  const which = fixes.length < all.length ? `${fixes.length} of them` : all.length === 1 ? 'it' : 'them';
  const fix = ` ${fixes.at(-1)} fixes ${which}.`;
  return [`${target} has ${counted(all.length, 'bug')} that ${from} has not (see below).${fix}`];
}

function whyUndecided({safety, undecided: all, states = [], unsimulatedFlags = []}: UpgradeAnswer): string[] {
  const undecided = all.filter((text) => !states.some(({what}) => what === text));
  const [reason] = undecided;
  if (reason !== undefined) return [`${counted(undecided.length, 'run')} without a result: ${reason}`];
  if (unsimulatedFlags.length === 0) return [];
  const result = safety === 'undecided' && all.length === 0 ? ' The runs without found no problem.' : '';
  return [`etcdsim does not simulate ${unsimulatedFlags.join(' ')}, which can change the result.${result}`];
}

function untriedItems(answer: UpgradeAnswer): string[] {
  const untried = untriedIn(answer);
  if (untried.length === 0) return [];
  const {safety, undecided, binaries} = answer;
  const simulated = listed(untried.map(({release, simulatedAs}) => `${release} as ${simulatedAs}`));
  const result = safety === 'undecided' && undecided.length === 0 ? ', and found no problem' : '';
  const next = binaries === undefined ? ' To try the real releases, add --binary for each one, or --download.' : '';
  return [`This etcdsim does not know every release of the route. It simulated ${simulated}${result}.${next}`];
}
