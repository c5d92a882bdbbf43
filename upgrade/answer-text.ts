// upgrade/answer-text.ts: the answer of `etcdsim upgrade` in words: the condition first, then what happens, whom it affects, and what helps.

import {bugLabel, counted} from '../reports/format.ts';
import {KNOWN_BUGS} from '../scenarios/known-bugs/catalogue.ts';
import {hopOf} from '../scenarios/operations/paths.ts';
import {minorOf} from '../server-core/release/release.ts';
import type {Problem, UpgradeAnswer} from './answer.ts';
import type {Cause, Occurrence} from './explore.ts';
import {isPossible} from './explore.ts';
import {uncheckedFlags} from './flags.ts';
import {type Stage, stagesFrom} from './route.ts';
import type {Upgrade} from './runs.ts';
import type {Allowed, Property, Setting} from './setting.ts';
import {PROPERTIES, PROPERTY_NAMES, usualIn, valuesIn} from './setting.ts';
import {conditionOf, extentOf, labelOf} from './words.ts';

const WIDTH = 120;
const NO_WORKAROUND = 'None of the changes that were tried helps';

/** The whole answer, in lines. */
export function upgradeLines(answer: UpgradeAnswer, isReleaseAssumed: boolean): string[] {
  const {upgrade} = answer;
  const flagged = answer.problems.filter(({flags}) => flags !== undefined);
  const [first, ...others] = answer.problems.filter(({flags}) => flags === undefined);
  const end = upgrade.data === undefined ? footer(answer) : footerForData(answer, isReleaseAssumed);
  const start = flagLines(flagged, upgrade);
  if (first === undefined) return [...start, ...withoutProblem(answer, start.length > 0), '', ...end];
  const lines = [...start, ...(start.length > 0 ? ['With these flags:'] : []), headline(first)];
  lines.push('', ...table(first, answer), '', ...explanation(first, upgrade));
  for (const other of others) lines.push('', ...briefly(other, upgrade));
  return [...lines, '', ...end];
}

/** Flags that a release rejects come first: no member starts without the change, and all other runs made it. */
function flagLines([first, ...others]: readonly Problem[], upgrade: Upgrade): string[] {
  if (first === undefined) return [];
  const lines = [headline(first), '', ...explanation(first, upgrade), ''];
  for (const {what, workaround} of others)
    lines.push(...wrapped(`Also: ${what}. ${workaround?.advice ?? NO_WORKAROUND}.`), '');
  return lines;
}

function withoutProblem({undecided, unsimulatedFlags = [], upgrade}: UpgradeAnswer, hasOther: boolean): string[] {
  const [reason] = undecided;
  if (reason === undefined && unsimulatedFlags.length > 0)
    return [
      `UNDECIDED  ${pathText(upgrade.route)}`,
      ...wrapped(
        `etcdsim does not simulate ${unsimulatedFlags.join(' ')}, which can change the result. The runs without found no ${hasOther ? 'other ' : ''}problem.`,
      ),
    ];
  if (reason === undefined)
    return [hasOther ? 'With these flags, no problem was found.' : `NO PROBLEM FOUND  ${pathText(upgrade.route)}`];
  return [
    `UNDECIDED  ${pathText(upgrade.route)}`,
    ...wrapped(`${counted(undecided.length, 'run')} without a result: ${reason}`),
  ];
}

const pathText = (route: Upgrade['route']): string => route.map(({release}) => release).join(' -> ');

/** `NOT SAFE IF a member joined as a learner. Upgrade to 3.5.33 first.` */
function headline({condition, workaround}: Problem): string {
  const advice = workaround === undefined ? '' : ` ${workaround.advice}.`;
  return wrapped(`${condition === undefined ? 'NOT SAFE.' : `NOT SAFE IF ${condition}.`}${advice}`).join('\n');
}

interface Row {
  readonly path: string;
  readonly label: string;
  readonly result: string;
  readonly note?: string | undefined;
}

/** The values of the property that decides, and the way around the problem. */
function table({cause, workaround}: Problem, {upgrade, problems, allowed}: UpgradeAnswer): string[] {
  const usual = usualIn(allowed);
  const [way] = cause.ways;
  const [property = 'members'] = way.conditions;
  const failing = way.deciding[property] as readonly string[];
  const shown = valuesIn(allowed, property).filter(
    (value) => property === 'past' || value === usual[property] || failing.includes(value),
  );
  const ways = problems.flatMap((one) => one.cause.ways);
  const rows: Row[] = shown
    .filter((value) => isPossible({...usual, [property]: value}, upgrade))
    .map((value, i) => ({
      path: i === 0 ? pathText(upgrade.route) : '',
      ...labelOf(property, value),
      ...(upgrade.data === undefined ? {} : {label: 'your data directories'}),
      result: failing.includes(value)
        ? extentOf(way, allowed)
        : resultOf({...usual, [property]: value}, property, ways, upgrade),
    }));
  if (workaround?.route !== undefined) {
    const [value = ''] = failing;
    const label = upgrade.data === undefined ? labelOf(property, value).label : 'your data directories';
    const by = workaround.by === undefined ? '' : `, ${workaround.by}`;
    rows.push({path: `${routeText(workaround.route)}${by}`, label, result: 'ok'});
  }
  const widthOf = (part: 'path' | 'label'): number => Math.max(...rows.map((row) => row[part].length));
  return rows.map(({path, label, result, note}) => {
    const hint = note === undefined || result === 'ok' ? '' : `   <- ${note}`;
    return `  ${path.padEnd(widthOf('path'))}   ${label.padEnd(widthOf('label'))}   ${result}${hint}`;
  });
}

/** What an operator does on a release before the upgrade continues, in a few words. */
const DONE: Readonly<Record<Exclude<keyof Stage, 'release'>, string>> = {
  again: 'one more restart',
  snapshot: 'snapshot',
  emptiesV2: 'without v2 keys',
  urls: 'member update',
};

/** `3.5.16 -> 3.5.33 (one more restart) -> 3.6.14`. */
const routeText = (route: Upgrade['route']): string =>
  route
    .map((stage) => {
      const done = Object.entries(DONE).flatMap(([what, text]) => (stage[what as keyof typeof DONE] ? [text] : []));
      return done.length === 0 ? stage.release : `${stage.release} (${done.join(', ')})`;
    })
    .join(' -> ');

/** A value that does not fail alone can fail together with another one. */
function resultOf(setting: Setting, property: Property, ways: readonly Occurrence[], upgrade: Upgrade): string {
  const isIn = ({deciding}: Occurrence, name: Property) =>
    (deciding[name] as readonly string[]).includes(setting[name]);
  if (ways.some((way) => PROPERTY_NAMES.every((name) => isIn(way, name)))) return 'fails';
  const partly = ways.find(
    (way) => way.setting[property] === setting[property] && way.conditions.includes(property) && !isIn(way, property),
  );
  const other = partly ?? ways.find((way) => isIn(way, property) && way.conditions.includes(property));
  if (other === undefined) return 'ok';
  const rest = {...other, conditions: other.conditions.filter((name) => name !== property)};
  const condition = conditionOf(rest, upgrade);
  return condition === undefined ? 'fails' : `ok, except if ${condition}`;
}

/** A cause can have several ways, and the headline names the first. */
function otherConditions({ways}: Cause, first: string | undefined, upgrade: Upgrade): string[] {
  if (first === undefined) return [];
  const texts = ways.slice(1).flatMap((way) => conditionOf(way, upgrade) ?? []);
  return [...new Set(texts)].filter((text) => text !== first);
}

function explanation({cause, condition, what, flags, workaround}: Problem, upgrade: Upgrade): string[] {
  const passes = flags === undefined ? 'it passes' : 'the member starts';
  const advice =
    workaround === undefined ? `${NO_WORKAROUND}.` : `${workaround.advice}. This was tried, and ${passes}.`;
  if (flags !== undefined) return [...wrapped(`Problem: ${what}.`), ...wrapped(`Workaround: ${advice}`)];
  return [
    ...wrapped(`Problem: ${what}.`),
    ...otherConditions(cause, condition, upgrade).flatMap((text) => wrapped(`It also happens if ${text}.`)),
    ...wrapped(knownBugText(cause)),
    ...affected(cause).flatMap((text) => wrapped(`Affected: ${text}`)),
    ...wrapped(`Workaround: ${advice}`),
    ...(workaround === undefined ? unconfirmed(cause).flatMap(wrapped) : []),
  ];
}

const bugsOf = ({ids}: Cause) => ids.flatMap((id) => KNOWN_BUGS.get(id) ?? []);
const affected = (cause: Cause): string[] => bugsOf(cause).map(({affects}) => affects);
const unconfirmed = (cause: Cause): string[] =>
  bugsOf(cause).map((bug) => `Recommended for this bug, but not confirmed here: ${bug.workaround}`);

/** `Known bug: etcd #19557.` */
function knownBugText({ids, isProven}: Cause): string {
  if (ids.length === 0) return 'No known bug explains it.';
  const names = ids.map((id) => bugLabel(id) ?? `"${KNOWN_BUGS.get(id)?.title}"`);
  const isByDesign = ids.every((id) => KNOWN_BUGS.get(id)?.isByDesign === true);
  if (isByDesign) return `By design, not a bug: ${names.join(' and ')}. See etcdsim known-bugs show ${ids[0]}`;
  const proof = isProven ? 'the same upgrades pass if only this is fixed' : 'possibly';
  return `Known bug: ${names.join(' and ')} (${proof}). See etcdsim known-bugs show ${ids[0]}`;
}

/** Another problem of the same upgrade, in a few lines. */
function briefly({cause, condition, what, workaround}: Problem, upgrade: Upgrade): string[] {
  const advice = workaround === undefined ? NO_WORKAROUND : workaround.advice;
  const conditions = [...(condition === undefined ? [] : [condition]), ...otherConditions(cause, condition, upgrade)];
  const intro = conditions.length === 0 ? 'Also' : `Also if ${conditions.join(', or if ')}`;
  return wrapped(`${intro}: ${what}. ${advice}. ${knownBugText(cause)}`);
}

/** What the user has excluded from the search, as options. */
function limitsOf(allowed: Allowed): string[] {
  const options = {members: '--members', past: '--history', use: '--use'} as const;
  return (['members', 'past', 'use'] as const).flatMap((name) => {
    const values = valuesIn(allowed, name);
    return values.length === PROPERTIES[name].length ? [] : [`${options[name]} ${values.join(',')}`];
  });
}

/** Members of the older minor do not start on the data without these steps. */
function downgradeNote({route}: Upgrade): string[] {
  const hops = route.slice(1).map(({release}, i) => ({from: route[i]?.release ?? release, to: release}));
  if (!hops.some(({from, to}) => hopOf(from, to) === 'down')) return [];
  return ['A downgrade needs other steps before the first member is replaced. Add --plan to see them.'];
}

function footer({upgrade, settings, runCount, safety, allowed}: UpgradeAnswer): string[] {
  const [first, last] = [upgrade.route[0]?.release, upgrade.route.at(-1)?.release];
  const start = 'Before you start: etcdctl snapshot save backup.db. Then move one member at a time.';
  const limits = limitsOf(allowed);
  return [
    ...downgradeNote(upgrade),
    ...wrapped(
      `Tried: ${counted(runCount, 'simulated upgrade')}. ${settings.ok} of ${settings.run} settings pass: sizes, pasts and uses of the cluster, the order of ` +
        `the members, crashes and membership changes on the way, each alone and in the pairs that affect each other.`,
    ),
    ...(limits.length === 0 ? [] : wrapped(`Only what you chose was tried: ${limits.join(' ')}.`)),
    ...wrapped(`Assumed: the cluster was created on ${first}. Was it older? Add --was with its earlier releases.`),
    'Not tried: TLS, databases above 100 MB, flags that you did not give with --flags.',
    ...flagNotes(upgrade),
    ...(safety === 'no-problem-found' ? [start] : []),
    ...(safety === 'no-problem-found' ? [] : [`Your own data: etcdsim upgrade --to ${last} --data-dir /var/lib/etcd`]),
  ];
}

/** The user's own data: its past is known, and everything happened to copies. */
function footerForData({upgrade, runCount, allowed}: UpgradeAnswer, isReleaseAssumed: boolean): string[] {
  return [
    `Tried: ${counted(runCount, 'simulated upgrade')} of copies of your data directories, ${valuesIn(allowed, 'first').length > 1 ? 'in both orders, with and without a crash' : 'the leader last (they are large)'}.`,
    ...(isReleaseAssumed
      ? [`Assumed: your members run ${upgrade.route[0]?.release}. If they do not, add --from.`]
      : []),
    ...flagNotes(upgrade),
    'The directories were only read, not changed.',
  ];
}

/** What the simulation does not do with the user's flags. */
function flagNotes({route, now, flags}: Upgrade): string[] {
  const stages = stagesFrom(route, now).map(({release}) => release);
  const names = uncheckedFlags(stages[0] ?? '', flags);
  const leaves35 = stages.some((release, i) => minorOf(release) === '3.5' && (stages[i + 1] ?? release) > release);
  const hasV2 = names.includes('--enable-v2') && leaves35;
  return [
    ...(names.length === 0
      ? []
      : wrapped(`Not simulated: ${names.join(' ')}. Only whether each release has them was checked.`)),
    ...(hasV2
      ? ['If clients have written with the v2 API, 3.6 does not start. --plan has the command that checks it.']
      : []),
  ];
}

/** Lines of at most 120 characters. */
function wrapped(text: string): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last === undefined || last.length + word.length >= WIDTH) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
