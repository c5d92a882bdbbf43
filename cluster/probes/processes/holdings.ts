// cluster/probes/processes/holdings.ts: reads what one process holds.

import type {Fiber} from '../../../base/env/fiber.ts';
import type {Scale} from '../../../checkers/processes/holders.ts';
import {
  descriptorsIn,
  gaugesIn,
  goroutinesIn,
  type Holding,
  type Holdings,
  keyed,
  objectsIn,
} from '../../../checkers/processes/holdings.ts';
import {type EtcdSymbol, SYMBOLS} from '../../../history/etcd-symbols.ts';
import {PAGES_PORT} from '../../../server-core/server/listeners.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';
import {textOf} from '../../protocol/generator/bindings.ts';
import {collectGarbage} from '../experiments/garbage.ts';
import type {Examined, ProcessSite} from './site.ts';

/** `entryCount`: of the repetitions. */
export function scaleOf({inspection}: Examined, {members}: ProcessSite, entryCount = 0): Scale {
  const opened = inspection.opened();
  const segments = opened.filter(({name, stack, isOrphan}) => name.endsWith('.wal') && stack.length > 0 && !isOrphan);
  const stacks = (inspection.goroutines() ?? []).map((goroutine) => goroutine.stack());
  const countIn = ({pattern}: EtcdSymbol): number =>
    stacks.filter((stack) => stack.some(({name}) => pattern.test(name))).length;
  return {
    'raft entry': entryCount,
    'WAL file': new Set(segments.map(({name}) => name)).size,
    peer: members.everyone.length - 1,
    connection: opened.filter(({kind}) => kind === 'connection').length,
    // The driver has a client for each member and user.
    'client with a session': Math.max(1, countIn(SYMBOLS.keepAliveLoop)),
    cache: countIn(SYMBOLS.cacheLoop),
    process: 1,
  };
}

/** The driver and the gateway have no metrics. */
export function* gaugesOf({subject: {member, program}}: Examined, {requester}: ProcessSite): Fiber<Holding[]> {
  if (member === undefined && program !== 'grpc-proxy') return [];
  const address = member === undefined ? `${program}:${CLIENT_PORT}` : `${member}:${PAGES_PORT}`;
  const answer = yield* requester.get('/metrics', address);
  return gaugesIn(answer?.kind === 'http' ? answer.body : '');
}

function* memoryOf({machine, inspection}: Examined, {env}: ProcessSite, scale: Scale): Fiber<Holding[]> {
  const reading = (yield* collectGarbage(env, machine)) ? inspection.heap?.read() : undefined;
  return reading === undefined ? [] : objectsIn(reading, scale);
}

/** A client or proxy has no log. Undefined: the member has not said it. */
export function* raftIndexOf({subject: {member}}: Examined, {requester}: ProcessSite): Fiber<number | undefined> {
  if (member === undefined) return 0;
  const status = (yield* requester.ask({op: 'call', rpc: 'Maintenance/Status'}, member))?.();
  return status && Number(textOf(status['raftIndex'] ?? 0));
}

export interface Wanted {
  readonly gauges: boolean;
  readonly memory: boolean;
}

/** `entryCount`: of the repetitions. */
export function* holdingsOf(process: Examined, site: ProcessSite, wanted: Wanted, entryCount: number): Fiber<Holdings> {
  const scale = scaleOf(process, site, entryCount);
  // Asking for the others opens connections.
  const seen = [
    ...goroutinesIn(process.inspection.goroutines() ?? []),
    ...descriptorsIn(process.inspection.opened(), scale),
  ];
  const ofMemory = wanted.memory ? yield* memoryOf(process, site, scale) : [];
  return keyed([...seen, ...ofMemory, ...(wanted.gauges ? yield* gaugesOf(process, site) : [])]);
}
