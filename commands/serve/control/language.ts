// commands/serve/control/language.ts: the commands of the terminal and of the HTTP API, as text: `partition m1 from m2 for 5s shape=one-way-in`.

import {InputError} from '../../../base/input-error.ts';
import {similarNames} from '../../../base/nearest.ts';
import {printable} from '../../../base/printable.ts';
import {LINK_FAULTS} from '../../../cluster/control/faults/fault-scope.ts';
import {isClientFaultKind} from '../../../cluster/control/faults/fault-settings.ts';
import {PROGRAM_MOMENTS} from '../../../cluster/evidence/program-activity.ts';
import type {FaultKind} from '../../../library/api/faults.ts';
import {FAULT_KINDS} from '../../../library/run/faults.ts';
import {checkName} from '../../../library/run/names.ts';

interface Verb {
  /** The words after the verb. Those in brackets may be absent. */
  readonly takes: readonly string[];
  readonly does: string;
}

/** All commands but faults. */
export const VERBS = {
  status: {takes: [], does: 'show the members, their roles and their faults'},
  stop: {takes: ['WHO'], does: 'SIGTERM'},
  start: {takes: ['WHO', '[RELEASE]'], does: 'start members that are down, also with another binary'},
  restart: {takes: ['WHO', '[RELEASE]'], does: 'stop and start them, one after the other'},
  resume: {takes: ['WHO'], does: 'SIGCONT'},
  heal: {takes: [], does: 'end all faults and the scenario, and start or resume all members'},
  upgrade: {takes: ['RELEASE'], does: 'a rolling upgrade, minor by minor; from 3.6 on, also a downgrade'},
  add: {takes: ['[learner]'], does: 'add a member and start it'},
  promote: {takes: ['WHO'], does: 'make a learner a voter'},
  remove: {takes: ['WHO'], does: 'remove members from the cluster'},
  'move-leader': {takes: ['WHO'], does: 'make this member the leader'},
  chaos: {takes: ['SCENARIO', '[SEED]'], does: 'the faults of a scenario, until heal'},
  login: {
    takes: ['PASSWORD'],
    does: "root's password, which upgrade, add and others need if authentication is enabled",
  },
  mark: {takes: ['TEXT'], does: 'mark this moment in the record'},
  fail: {takes: ['TEXT'], does: 'your test has failed at this moment; explain begins here'},
  healthy: {takes: [], does: 'wait until the members that should run are healthy'},
  sleep: {takes: ['DURATION'], does: 'wait'},
  help: {takes: [], does: 'show this list'},
  quit: {takes: [], does: 'end the run and check it'},
} as const satisfies Record<string, Verb>;

export interface FaultCommand {
  readonly fault: FaultKind;
  readonly on: string;
  readonly from: string | undefined;
  readonly for: string | undefined;
}

export type Command = FaultCommand | {readonly verb: keyof typeof VERBS; readonly words: readonly string[]};

const isFault = (word: string): word is FaultKind['kind'] => Object.hasOwn(FAULT_KINDS, word);
const isVerb = (word: string): word is keyof typeof VERBS => Object.hasOwn(VERBS, word);

function faultUsage(kind: FaultKind['kind']): string {
  const settings = Object.keys(FAULT_KINDS[kind]).map((name) => `${name}=…`);
  return [
    kind,
    isClientFaultKind(kind) ? '[WHO]' : 'WHO',
    ...(LINK_FAULTS.includes(kind) ? ['[from WHO]'] : []),
    '[for DURATION]',
    ...settings,
  ].join(' ');
}

/** Throws InputError. */
export function parseCommand(line: string): Command {
  const [, marking, marked] = /^\s*(mark|fail)\s+(\S.*)$/s.exec(line) ?? [];
  if (marked !== undefined) return {verb: marking === 'fail' ? 'fail' : 'mark', words: [marked.trimEnd()]};
  const [verb = '', ...words] = printable(
    line
      .trim()
      .replace(/\s*,\s*/g, ',')
      .replace(/\s+/g, ' '),
  ).split(' ');
  // People also write `pause client` and `expire leases`.
  const joined = `${verb}-${words[0]}`;
  if (isFault(joined)) return parseFault(joined, words.slice(1));
  if (isFault(verb)) return parseFault(verb, words);
  if (!isVerb(verb)) {
    const [near] = similarNames(verb, [...Object.keys(VERBS), ...Object.keys(FAULT_KINDS)]);
    throw new InputError(
      `there is no command '${verb}'; ${near === undefined ? '' : `the nearest is ${near}; `}help lists all`,
    );
  }
  const {takes}: Verb = VERBS[verb];
  const countMin = takes.filter((word) => !word.startsWith('[')).length;
  const isWrongWord = verb === 'add' && words.some((word) => word !== 'learner');
  if (words.length < countMin || words.length > takes.length || isWrongWord)
    throw new InputError(`write it as: ${[verb, ...takes].join(' ')}`);
  return {verb, words};
}

function parseFault(kind: FaultKind['kind'], given: readonly string[]): FaultCommand {
  const usage = () => new InputError(`write it as: ${faultUsage(kind)}`);
  const [first = 'for'] = given;
  const lacksWho = first === 'for' || first.includes('=');
  if (lacksWho && !isClientFaultKind(kind)) throw usage();
  const on = lacksWho ? 'all' : first;
  const words = given.slice(lacksWho ? 0 : 1);
  const named: Record<string, string> = {};
  const settings: Record<string, unknown> = {};
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, name, value] = /^(\w+)=(.+)$/.exec(word) ?? [];
    const isNamed = word === 'for' || (word === 'from' && LINK_FAULTS.includes(kind));
    const next = isNamed ? words.shift() : undefined;
    if (next !== undefined) named[word] = next;
    else if (name === undefined || value === undefined || Object.keys(FAULT_KINDS[kind]).length === 0) throw usage();
    else {
      checkName(name, Object.keys(FAULT_KINDS[kind]), `${kind} has no setting`);
      settings[name] = /^(true|false|-?(0|[1-9]\d*))$/.test(value) ? JSON.parse(value) : value;
    }
  }
  return {fault: {...settings, kind} as FaultKind, on, from: named['from'], for: named['for']};
}

/** The command that causes this fault. */
export function faultLine(
  {kind, ...settings}: FaultKind,
  on: readonly {readonly name: string}[],
  durationUs: number | undefined,
): string {
  const lasting = durationUs === undefined || durationUs === 0 ? [] : ['for', `${Math.ceil(durationUs / 1_000)}ms`];
  const given = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  return [kind, on.map(({name}) => name).join(), ...lasting, ...given].join(' ');
}

export function helpLines(): string[] {
  const verbs = Object.entries<Verb>(VERBS).map(
    ([verb, {takes, does}]) => `  ${[verb, ...takes].join(' ').padEnd(23)} ${does}`,
  );
  const kinds = Object.keys(FAULT_KINDS).filter(isFault);
  const usages = (some: typeof kinds) => some.map((kind) => `  ${faultUsage(kind)}`);
  return [
    'Commands. WHO is m2, m1,m2, leader, follower, followers or all.',
    ...verbs,
    `  ${'{put: {key: a}}'.padEnd(23)} any step of a case file`,
    'Faults. Without `for`, they last until heal. Settings have defaults.',
    ...usages(kinds.filter((kind) => !isClientFaultKind(kind))),
    `Faults of your program. \`at\` is one of ${Object.keys(PROGRAM_MOMENTS).join(', ')}.`,
    ...usages(kinds.filter(isClientFaultKind)),
  ];
}
