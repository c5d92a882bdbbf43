// runs/causes/names.ts: the names of causes. Accept files, states and folders contain them, so they depend on no seed, shard or sentence of ours.

import {basename} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import type {Diagnosis} from '../../explain/cause/failure.ts';
import {isRace} from '../../history/findings/data-race.ts';
import {masked} from '../../history/findings/masked.ts';
import {RULES} from '../../history/findings/rules.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {assertionOf, outlineOf} from '../../history/findings/same-failure.ts';
import {CLIENT_PACKAGES, type ClientPackage} from '../../history/through.ts';
import type {Measure} from '../../reports/baseline/cost-summary.ts';
import type {Named} from '../../reports/campaign/named.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isFixable} from '../../server-core/release/released.ts';

/** What every name matches. It is safe as the name of a folder, and in a shell. */
export const NAME_PATTERN = /^[A-Za-z0-9][\w+.-]{0,199}$/;

/** Between the bugs of a cause that needs several. */
const AND = '+';
/** Before the detail of a finding. */
const DETAIL = '.';
const OF_CASE = 'case-';
const OF_CHANGE = 'changed-';
const OF_COST = 'cost-';
const NAME_LENGTH_MAX = 200;
const RACE_LENGTH_MAX = 120;
const WORDS_MAX = 10;
const WORD_LENGTH_MAX = 16;

/** The words of a message. If some are omitted, four hex digits keep different messages apart. */
function slugOf(text: string): string {
  const words = text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  const kept = words.filter((word) => /^[a-z0-9]+$/.test(word) && word.length <= WORD_LENGTH_MAX).slice(0, WORDS_MAX);
  return [...kept, ...(kept.length < words.length ? [fingerprintOf(words).slice(0, 4)] : [])].join('-');
}

/** `name` with what differs. Fields and functions are split into their words, which are short enough to be kept. */
function withDetail(name: string, detail = ''): string {
  const slug = slugOf(detail.replaceAll(/([a-z\d])([A-Z])/g, '$1 $2'));
  if (slug === '') return name;
  const whole = `${name}${DETAIL}${slug}`;
  return whole.length <= NAME_LENGTH_MAX ? whole : `${name}${DETAIL}${fingerprintOf(slug).slice(0, 4)}`;
}

/** Its functions are the detail, so `data-race` stands for all. Go tells `Compact` from `compact`, and only the digits do here. */
function nameOfRace({rule, expectation = ''}: Identity): string {
  const words = expectation.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  const shown = words.join('-').slice(0, RACE_LENGTH_MAX).replace(/-?$/, '-');
  return `${rule}${DETAIL}${shown}${fingerprintOf(expectation).slice(0, 4)}`;
}

/** The name of a failure that no known bug explains: its rule, then the step, etcd's own error and its detail. A failed assertion has the name of its case. */
export function nameOfFinding(finding: Identity, scenario: string): string {
  const {check, rule} = finding;
  const assertion = assertionOf(finding);
  if (assertion !== undefined) {
    const file = slugOf(basename(scenario).replace(/(\.case)?\.\w+(?=#|$)/, ''));
    // Its place distinguishes it from other assertions with the same message.
    const [, line, step] = /\.case\.\w+:(\d+)|^step (\d+)/.exec(assertion) ?? [];
    const place = line === undefined ? step && `step-${step}` : `line-${line}`;
    return `${OF_CASE}${file}-${place ?? slugOf(masked(assertion))}`.replace(/-$/, '');
  }
  if (isRace(finding)) return nameOfRace(finding);
  const rest = slugOf(outlineOf(finding).slice(`${check}: ${rule}`.length));
  return withDetail(rest === '' ? rule : `${rule}-${rest}`, finding.detail);
}

/** The name that all differences from the model with this reason share; undefined: the finding has no reason. */
export const nameOfReason = ({rule, reason}: Identity): string | undefined =>
  reason === undefined ? undefined : `${rule}-${slugOf(reason)}`;

/** The name of a finding without its detail. It stands for all details, and is what 0.5.0 and earlier releases have called the failure. */
export function shortNameOf(name: string): string {
  const [short = name] = name.split(DETAIL);
  return short !== name && isNameOfFinding(name) ? short : name;
}

const IN_PACKAGE = new RegExp(`[.-]in-(${CLIENT_PACKAGES.join('|')})$`);

export const withoutPackage = (name: string): string => name.replace(IN_PACKAGE, '');

export const packageInName = (name: string): ClientPackage | undefined =>
  CLIENT_PACKAGES.find((one) => one === IN_PACKAGE.exec(name)?.[1]);

/** For a failure that needs a package of the Go client. The package is a last detail, so accepting it accepts no other. */
export function withPackage(name: string, inPackage: ClientPackage): string {
  const plain = withoutPackage(name);
  return `${plain}${plain.includes(DETAIL) ? '-' : DETAIL}in-${inPackage}`;
}

const PRINTED_LENGTH_MAX = 50;
const HASH_LENGTH = 6;
/** Words that many names have. Users accept printed names, so this list must not change. */
const FILLERS: ReadonlySet<string> = new Set(
  `a an and at be by for from has in is it its of on or that the this to was with
  address code dereference desc error etcd etcdserver failed invalid memory panic rpc runtime server`.split(/\s+/),
);

/** The first words that fit, each with a separator. */
function wordsWithin(words: readonly string[], lengthMax: number): string[] {
  return words.filter((_, at) => words.slice(0, at + 1).join('-').length < lengthMax);
}

/**
 * The name for folders and for readers, with at most 50 characters. A longer one keeps its rule and the first telling
 * words of its error and of its detail, and ends with a hash of the whole name. It has a dot only if the part before
 * the dot is whole, because users can accept that part.
 */
export function printedNameOf(name: string): string {
  if (name.length <= PRINTED_LENGTH_MAX) return name;
  const hash = fingerprintOf(name).slice(0, HASH_LENGTH);
  const lengthMax = PRINTED_LENGTH_MAX - HASH_LENGTH;
  if (name.includes(AND)) return [...wordsWithin(partsOf(name), lengthMax), hash].join(AND);
  const [head = '', detail = ''] = name.split(DETAIL);
  const starts = head.split('-').map((_, at, words) => words.slice(0, at + 1).join('-'));
  const rule = starts.find((one) => Object.hasOwn(RULES, one)) ?? '';
  const telling = (text: string): string[] =>
    [...new Set(text.split('-'))].filter((word) => word !== '' && !FILLERS.has(word));
  const ofDetail = telling(detail);
  const reserved = wordsWithin(ofDetail, (lengthMax - rule.length) / 2).join('-').length;
  const ofHead = [rule, ...telling(head.slice(rule.length))].filter(Boolean);
  const start = wordsWithin(ofHead, lengthMax - (reserved && reserved + 1)).join('-');
  const end = [...wordsWithin(ofDetail, lengthMax - start.length - 1), hash].join('-');
  return start === '' ? end : `${start}${start === head ? DETAIL : '-'}${end}`;
}

/** The names of a cause or a change in a report. */
export const reportedNames = (name: string): Named =>
  name === printedNameOf(name) ? {name} : {name, printedName: printedNameOf(name)};

/** Is the name one of these: whole or as it is printed, with or without its detail? */
export const isAmong = (name: string, names: readonly string[]): boolean =>
  names.length > 0 &&
  [name, withoutPackage(name), shortNameOf(name)].some(
    (one) => names.includes(one) || names.includes(printedNameOf(one)),
  );

/** Do two names say that different things are wrong, by the same rule? */
export const haveOtherDetails = (a: string, b: string): boolean =>
  a !== b && shortNameOf(a) === shortNameOf(b) && ![a, b].includes(shortNameOf(a));

/** The name of a difference from the baseline that breaks no guarantee. `kind`: its call and field. */
export const nameOfChange = (kind: string): string => `${OF_CHANGE}${slugOf(kind)}`;

const COSTS: Readonly<Record<Measure, string>> = {
  allocatedBytes: 'allocations',
  allocatedObjects: 'allocations',
  remainingBytes: 'memory',
  remainingGoroutines: 'goroutines',
  leakedBytes: 'leak',
  leakedGoroutines: 'leak',
  syncs: 'disk',
  writtenBytes: 'disk',
  messages: 'network',
  sentBytes: 'network',
  responseUs: 'time',
};

/** The name of a warning about a cost. It has no action, because a change on a common path warns for dozens. */
export const nameOfCost = (measure: Measure): string => `${OF_COST}${COSTS[measure]}`;

/** The known bugs, or the change of the ledger, whose fix makes the run pass. */
export function fixesOf({cure}: Pick<Diagnosis, 'cure'>): readonly string[] {
  if (cure?.kind === 'fixes') return cure.ids;
  return cure?.kind === 'later-release' && cure.change !== undefined ? [cure.change] : [];
}

/** '14370', 'ack-before-fsync'; undefined: the experiments have named no bug, change or defect. A release alone can fix several failures. */
export function nameOfCure(diagnosis: Pick<Diagnosis, 'plant' | 'cure'>): string | undefined {
  if (diagnosis.cure?.kind === 'no-defect') return diagnosis.plant;
  return fixesOf(diagnosis).toSorted().join(AND) || undefined;
}

/** The bugs or changes that a name consists of. */
export const partsOf = (name: string): string[] => name.split(AND);

/** Does only an experiment give a run this name? */
export const isNameOfCure = (name: string): boolean => partsOf(name).every((id) => KNOWN_BUGS.has(id) || isFixable(id));

/** Is it what printedNameOf() makes of many bugs together? */
export const isPrintedNameOfCure = (name: string): boolean =>
  /\+[0-9a-f]{6}$/.test(name) && isNameOfCure(name.slice(0, name.lastIndexOf(AND)));

/** In an accept file or after `Etcdsim-Accept:`, it lets a change pass that no run can reach, such as one of the gRPC proxy. */
export const UNTESTED_CHANGE = 'untested-change';

const BEGINS_WITH_RULE = new RegExp(`^(?:${Object.keys(RULES).join('|')})(?:$|[-${DETAIL}])`);

/** Can a finding have this name? */
export const isNameOfFinding = (name: string): boolean =>
  /^[a-z0-9-]+(\.[a-z0-9-]+)?$/.test(name) &&
  (name.startsWith(OF_CASE) ||
    name.startsWith(OF_CHANGE) ||
    Object.values(COSTS).some((cost) => name === `${OF_COST}${cost}`) ||
    BEGINS_WITH_RULE.test(name));
