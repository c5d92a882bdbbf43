// commands/upgrade/document/problems.ts: the problems of an upgrade: what happens, whom it affects, and what helps.

import type {Stage} from '../../../deployment/steps/route.ts';
import {stagesFrom} from '../../../deployment/steps/route.ts';
import type {Property, Setting} from '../../../deployment/steps/setting.ts';
import {PROPERTY_NAMES, usualIn, valuesIn} from '../../../deployment/steps/setting.ts';
import type {Upgrade} from '../../../deployment/steps/upgrade.ts';
import {bugLabel} from '../../../reports/format.ts';
import {KNOWN_BUGS} from '../../../scenarios/known-bugs/catalogue.ts';
import {hopOf} from '../../../scenarios/operations/paths.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {Problem, UpgradeAnswer} from '../answer.ts';
import type {Cause, Occurrence} from '../explore.ts';
import {isPossible} from '../explore.ts';
import {chosenIn, conditionOf, extentOf, labelOf, reasonOf} from '../words.ts';
import type {AnswerSection, Block, RouteRow} from './document.ts';
import {paragraph} from './document.ts';

const NO_WORKAROUND = 'None of the changes that were tried helps';

/** In the order of the answer. The first problem that is not about flags has the table. */
export function problemSections(answer: UpgradeAnswer): AnswerSection[] {
  const {problems, upgrade} = answer;
  const main = problems.find(({flags}) => flags === undefined);
  return problems.flatMap((problem): AnswerSection[] => {
    const isBrief = problem !== main && problem.flags === undefined;
    const blocks = isBrief ? [briefly(problem, upgrade)] : explanation(problem, answer);
    if (problem !== main) return [{name: 'problem', blocks}];
    const routes = (upgrade.data === undefined && problem.cameFrom === undefined ? table : tableForOne)(
      problem,
      answer,
    );
    const need = downgradeNeed(upgrade);
    const used = [
      ...(need === undefined ? [] : [paragraph(`Each of these downgrades used ${need}.`)]),
      ...(problems.some(({flags}) => flags !== undefined)
        ? [paragraph('These results are with the changed flags.')]
        : []),
    ];
    // Directly below another problem, the table would seem to belong to that one.
    return [{name: 'problem', blocks: blocks.toSpliced(problem === problems[0] ? 0 : 1, 0, routes, ...used)}];
  });
}

export function listsSection({outdatedLists: lists, problems}: UpgradeAnswer): AnswerSection {
  // Every cluster then has this bug in a worse form.
  const isShown = problems.some(
    ({condition, workaround}) => condition === undefined && workaround === lists?.workaround,
  );
  if (lists === undefined || isShown) return {name: 'lists', blocks: []};
  const text =
    `After a move straight from ${lists.from} to ${lists.to}, a member can list the others without names or client URLs (etcd #19557). ` +
    'It can then refuse to add or remove members, and `etcdctl --cluster` skips members without an error. ' +
    'That can begin long after the upgrade, and ends when every member has restarted, so a run that passes does not rule it out.';
  return {name: 'lists', title: 'Wrong member lists', blocks: [paragraph(text)]};
}

export const hasManyFlags = ({flags}: Problem): boolean =>
  flags !== undefined && flags.removed.length + flags.replaced.length > 1;

/** Without it, members of the older minor do not start on the data. Undefined: the route has no such step. */
export function downgradeNeed({route, now, by}: Upgrade): string | undefined {
  if (by === 'restoring') return undefined;
  const stages = stagesFrom(route, now).map(({release}) => release);
  const left = stages.filter((release, i) => hopOf(release, stages[i + 1] ?? release) === 'down');
  const needs = left.map((release) =>
    isSince(release, '3.6.0') ? 'a downgrade job (etcdctl downgrade enable)' : '--next-cluster-version-compatible',
  );
  return needs.length === 0 ? undefined : [...new Set(needs)].join(', and then ');
}

export const pathText = (route: Upgrade['route']): string => route.map(({release}) => release).join(' -> ');

/** The values of the property that decides, and the way around the problem. */
function table({cause, workaround, needsBadLuck}: Problem, answer: UpgradeAnswer): Block {
  const {upgrade, problems, allowed, recommended} = answer;
  const usual = usualIn(allowed);
  const [way] = cause.ways;
  const [property = 'members'] = way.conditions;
  const failing = way.deciding[property] as readonly string[];
  const shown = valuesIn(allowed, property).filter(
    (value) => property === 'past' || value === usual[property] || failing.includes(value),
  );
  // Rejected flags fail in every cluster, and all other runs had them changed.
  const ways = problems.flatMap((one) => (one.foundOn === undefined && one.flags === undefined ? one.cause.ways : []));
  const fixed = chosenIn(allowed).filter((name) => name !== property && name !== 'use');
  const labelWith = (value: string): string =>
    [labelOf(property, value), ...fixed.map((name) => labelOf(name, usual[name]))].map(({label}) => label).join(', ');
  const extent = needsBadLuck ? 'can fail' : extentOf(way, allowed);
  const rows: RouteRow[] = shown
    .filter((value) => isPossible({...usual, [property]: value}, upgrade))
    .map((value, i) => ({
      path: i === 0 ? pathText(upgrade.route) : '',
      ...labelOf(property, value),
      label: labelWith(value),
      result: failing.includes(value) ? extent : resultOf({...usual, [property]: value}, property, ways, answer),
    }));
  if (workaround?.route !== undefined) {
    const [value = ''] = failing;
    const label = labelWith(value);
    const by = workaround.by === undefined ? '' : `, ${workaround.by}`;
    // Only the recommended route is known to pass as a whole.
    const result = recommended !== undefined || isAlone(problems) ? 'ok' : 'avoids this problem';
    rows.push({path: `${routeText(recommended ?? workaround.route)}${by}`, label, result});
  }
  return {kind: 'routes', rows};
}

/** No other problem can remain after the workaround of the first: flags are changed in all runs. */
const isAlone = (problems: readonly Problem[]): boolean =>
  problems.filter(({flags}) => flags === undefined).length <= 1;

/** There is only one kind of cluster: the user's, or one that ran an earlier release. */
function tableForOne({condition, workaround, cameFrom}: Problem, {upgrade, recommended}: UpgradeAnswer): Block {
  const label = cameFrom === undefined ? 'your cluster' : `upgraded from ${cameFrom}`;
  const failing = {path: pathText(upgrade.route), label, result: condition === undefined ? 'fails' : 'can fail'};
  const route = workaround?.by === undefined ? recommended : workaround.route;
  if (route === undefined || workaround?.route === undefined) return {kind: 'routes', rows: [failing]};
  const by = workaround.by === undefined ? '' : `, ${workaround.by}`;
  return {kind: 'routes', rows: [failing, {path: `${routeText(route)}${by}`, label, result: 'ok'}]};
}

/** What an operator does on a release before the upgrade continues, in a few words. */
const DONE: Readonly<Record<Exclude<keyof Stage, 'release'>, string>> = {
  again: 'one more restart',
  snapshot: 'snapshot',
  endsV2: 'without --enable-v2',
  emptiesV2: 'without v2 keys',
  servesV2: '--enable-v2',
  urls: 'member update',
  skipsHashCheck: '--skip-hash-check',
  disarms: 'alarm disarm',
};

export const doneOn = (stage: Stage): string[] =>
  Object.entries(DONE).flatMap(([what, text]) => (stage[what as keyof typeof DONE] ? [text] : []));

/** `3.5.16 -> 3.5.33 (one more restart) -> 3.6.14`. */
export const routeText = (route: Upgrade['route']): string =>
  route
    .map((stage) => {
      const done = doneOn(stage);
      return done.length === 0 ? stage.release : `${stage.release} (${done.join(', ')})`;
    })
    .join(' -> ');

/** From the present release on. */
export const requestedText = ({upgrade}: UpgradeAnswer): string => routeText(stagesFrom(upgrade.route, upgrade.now));

/** The recommended route, for a sentence that is about it. Undefined: there is none, or it is the requested one. */
export function otherRouteText(answer: UpgradeAnswer): string | undefined {
  const text = answer.recommended && routeText(stagesFrom(answer.recommended, answer.upgrade.now));
  return text === requestedText(answer) ? undefined : text;
}

/** A value that does not fail alone can fail together with another one. */
function resultOf(setting: Setting, property: Property, ways: readonly Occurrence[], answer: UpgradeAnswer): string {
  const {upgrade, outdatedLists, problems} = answer;
  const isIn = ({deciding}: Occurrence, name: Property) =>
    (deciding[name] as readonly string[]).includes(setting[name]);
  if (ways.some((way) => PROPERTY_NAMES.every((name) => isIn(way, name)))) return 'fails';
  if (outdatedLists !== undefined && setting.members !== '1') return 'wrong member lists';
  const partly = ways.find(
    (way) => way.setting[property] === setting[property] && way.conditions.includes(property) && !isIn(way, property),
  );
  const other = partly ?? ways.find((way) => isIn(way, property) && way.conditions.includes(property));
  const older = problems.find(
    ({cameFrom, cause}) => cameFrom !== undefined && cause.ways.some((way) => isIn(way, property)),
  );
  if (other === undefined) return older === undefined ? 'ok' : `ok, unless it was upgraded from ${older.cameFrom}`;
  const rest = {...other, conditions: other.conditions.filter((name) => name !== property)};
  const condition = conditionOf(rest, upgrade);
  return condition === undefined ? 'fails' : `ok, except if ${condition}`;
}

/** A cause can have several ways, and the headline names the first. */
export function otherConditions({cause: {ways}, condition: first, cameFrom}: Problem, upgrade: Upgrade): string[] {
  if (first === undefined || cameFrom !== undefined) return [];
  const texts = ways.slice(1).flatMap((way) => conditionOf(way, upgrade) ?? []);
  return [...new Set(texts)].filter((text) => !first.split(' or ').includes(text) && text !== first);
}

function explanation(problem: Problem, answer: UpgradeAnswer): Block[] {
  const {cause, what, flags, workaround} = problem;
  const {upgrade, problems} = answer;
  if (flags !== undefined) {
    const change =
      workaround === undefined
        ? `${NO_WORKAROUND}.`
        : `${flagsText(problem, answer)}. This was tried, and the member starts.`;
    return [paragraph(`${what}.`, 'Problem'), paragraph(change, 'Workaround')];
  }
  const result = isAlone(problems) ? 'it passes' : 'it avoids this problem';
  const advice =
    workaround === undefined ? `${NO_WORKAROUND}.` : `${workaround.advice}. This was tried, and ${result}.`;
  return [
    paragraph(`${what}.`, 'Problem'),
    ...otherConditions(problem, upgrade).map((text) => paragraph(`It also happens if ${text}.`)),
    paragraph(knownBugText(cause)),
    ...(upgrade.data === undefined ? affected(cause) : []).map((text) => paragraph(text, 'Affected')),
    paragraph(advice, 'Workaround'),
    ...(workaround === undefined ? unconfirmed(cause).map((text) => paragraph(text)) : []),
  ];
}

/** The flags are listed in one place: in the verdict, with their lines in the configuration, or here. */
function flagsText(problem: Problem, {configChanges = []}: UpgradeAnswer): string | undefined {
  if (!hasManyFlags(problem)) return 'Change the flags as said above';
  const {removed = [], replaced = []} = problem.flags ?? {};
  const inFiles = configChanges.flatMap(({rejected}) => rejected.map(({setting}) => setting.written));
  const areInFiles = [...removed, ...replaced].every((flag) => inFiles.includes(flag.replace(/=.*/s, '')));
  return areInFiles ? 'Change the flags as "Your configuration" says' : problem.workaround?.advice;
}

const bugsOf = ({ids}: Cause) => ids.flatMap((id) => KNOWN_BUGS.get(id) ?? []);
const affected = (cause: Cause): string[] => bugsOf(cause).map(({affects}) => affects);
const unconfirmed = (cause: Cause): string[] =>
  bugsOf(cause).map((bug) => `Recommended for this bug, but not confirmed here: ${bug.workaround}`);

/** `Known bug: etcd #19557.` */
function knownBugText(cause: Cause): string {
  const {ids, isProven} = cause;
  if (ids.length === 0) return `${reasonOf(cause) ?? 'No known bug explains it'}.`;
  const names = ids.map((id) => bugLabel(id) ?? `"${KNOWN_BUGS.get(id)?.title}"`);
  const isByDesign = ids.every((id) => KNOWN_BUGS.get(id)?.isByDesign === true);
  if (isByDesign) return `By design, not a bug: ${names.join(' and ')}. See etcdsim known-bugs show ${ids[0]}`;
  const proof = isProven ? 'the same upgrades pass if only this is fixed' : 'possibly';
  return `Known bug: ${names.join(' and ')} (${proof}). See etcdsim known-bugs show ${ids[0]}`;
}

/** Another problem of the same upgrade, in a few lines. The verdict has its advice. */
function briefly(problem: Problem, upgrade: Upgrade): Block {
  const {cause, condition, what, foundOn, cameFrom} = problem;
  const conditions = [...(condition === undefined ? [] : [condition]), ...otherConditions(problem, upgrade)];
  const name = foundOn === undefined || cameFrom !== undefined ? 'Problem' : 'Problem after that';
  const intro = conditions.length === 0 ? name : `${name} if ${conditions.join(', or if ')}`;
  return paragraph(`${what}. ${knownBugText(cause)}`, intro);
}
