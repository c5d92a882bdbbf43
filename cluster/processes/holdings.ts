// cluster/processes/holdings.ts: what one process holds, by the place that has created it.
import type {Fiber} from '../../base/env/fiber.ts';
import {groupBy} from '../../base/group-by.ts';
import {plainFunctionName} from '../../history/findings/crash-site.ts';
import {PAGES_PORT} from '../../server-core/server/listeners.ts';
import type {Opened} from '../../sim/inspection.ts';
import {goroutinesText, isOfEtcd, placeOf, stackText} from '../evidence/go-stacks.ts';
import {collectGarbage} from '../experiments/garbage.ts';
import {CLIENT_PORT} from '../members/member-program.ts';
import {heapChange, isData} from './growth.ts';
import type {Examined, ProcessSite} from './site.ts';

export interface Holding {
  readonly rule: 'goroutines-leak' | 'connections-leak' | 'files-leak' | 'memory-leaks' | 'gauge-leaks';
  readonly place: string;
  readonly amount: number;
  readonly stack?: string;
}

/** By rule and place. */
export type Holdings = ReadonlyMap<string, Holding>;

function goroutinesOf({inspection}: Examined): Holding[] {
  const all = (inspection.goroutines() ?? []).filter(isOfEtcd);
  return [...groupBy(all, ({createdBy}) => plainFunctionName(createdBy.name))].map(([place, own]) => ({
    rule: 'goroutines-leak',
    place,
    amount: own.length,
    // Those of the last repetition show where the leaked ones wait.
    stack: goroutinesText(own.toSorted((a, b) => b.id - a.id).slice(0, 1)),
  }));
}

/** A member has its database, the segments of its WAL and a spare one. */
export const isSurplus = (file: Opened, all: readonly Opened[]): boolean =>
  file.isOrphan || all.some((other) => other !== file && other.kind === 'file' && other.name === file.name);

function descriptorsOf({inspection}: Examined): Holding[] {
  const opened = inspection.opened();
  // A member locks each segment until a snapshot, and an action can fill a small one.
  const isSegment = (one: Opened): boolean => one.name.endsWith('.wal') && !isSurplus(one, opened);
  const known = opened.filter((one) => one.stack.length > 0 && !isSegment(one));
  return [...groupBy(known, ({kind, stack}) => `${kind} ${placeOf(stack)}`).values()].flatMap(([first, ...others]) =>
    first === undefined
      ? []
      : {
          rule: first.kind === 'file' ? 'files-leak' : 'connections-leak',
          place: placeOf(first.stack),
          amount: 1 + others.length,
          stack: stackText(first.stack),
        },
  );
}

/** Gauges that count what is under way. The others measure data, or are positions in the log. */
const COUNTS_WORK = /watch|stream|pending|in_?flight|coalesc/;

/** The driver and the gateway have no metrics. */
export function* gaugesOf({subject: {member, program}}: Examined, {requester}: ProcessSite): Fiber<Holding[]> {
  if (member === undefined && program !== 'grpc-proxy') return [];
  const address = member === undefined ? `${program}:${CLIENT_PORT}` : `${member}:${PAGES_PORT}`;
  const answer = yield* requester.get('/metrics', address);
  const text = answer?.kind === 'http' ? answer.body : '';
  return [...text.matchAll(/^# TYPE (etcd_\w+) gauge\n((?:\1[ {].*\n)+)/gm)].flatMap(([, place = '', lines = '']) => {
    const amount = [...lines.matchAll(/ (\S+)\n/g)].reduce((sum, [, value]) => sum + Number(value), 0);
    return COUNTS_WORK.test(place) ? [{rule: 'gauge-leaks' as const, place, amount}] : [];
  });
}

/** Only what it has allocated while it recorded. */
function* memoryOf({machine, inspection}: Examined, {env}: ProcessSite): Fiber<Holding[]> {
  const reading = (yield* collectGarbage(env, machine)) ? inspection.heap?.read() : undefined;
  const live = heapChange([], reading === undefined ? [] : [reading], (made, freed, bytes) => (made - freed) * bytes);
  const sites = [...live].filter(([stack]) => !isData(stack));
  return [...groupBy(sites, ([stack]) => placeOf(stack))].map(([place, own]) => {
    const [[stack] = [[]]] = own.toSorted(([, a], [, b]) => b - a);
    const amount = own.reduce((sum, [, bytes]) => sum + bytes, 0);
    return {rule: 'memory-leaks', place, amount, stack: stackText(stack)};
  });
}

export interface Wanted {
  readonly gauges: boolean;
  readonly memory: boolean;
}

export function* holdingsOf(process: Examined, site: ProcessSite, {gauges, memory}: Wanted): Fiber<Holdings> {
  // Asking for the others opens connections.
  const seen = [...goroutinesOf(process), ...descriptorsOf(process)];
  const asked = [...(memory ? yield* memoryOf(process, site) : []), ...(gauges ? yield* gaugesOf(process, site) : [])];
  return new Map([...seen, ...asked].map((holding) => [`${holding.rule} ${holding.place}`, holding]));
}
