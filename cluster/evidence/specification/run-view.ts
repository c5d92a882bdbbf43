// cluster/evidence/specification/run-view.ts: what is kept of a run on binaries to compare it with the same run on another build: when
// each member sent or stored something, what clients received, and what the databases held.
// Guarantee: without a `future` or an end, a run is the same with and without a view.
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import type {World} from '../../../sim/world.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';
import type {StoredState} from './stored-state.ts';

export interface ViewOptions {
  /** From this time on, the run has other timing. */
  readonly future?: {readonly fromUs: number; readonly salt: string} | undefined;
  /** The run is abandoned at this time, so it has no record. */
  readonly untilUs?: number | undefined;
  /** All databases are read at this time too. */
  readonly storedAtUs?: number | undefined;
}

/** One response, or one message of a stream. */
export interface Received {
  /** The same in two runs that are in step: the call, and which of its responses this is. */
  readonly id: string;
  readonly member: string;
  /** `KV/Range`, or the method and path of HTTP. */
  readonly method: string;
  /** The last one of its call. */
  readonly request: object | undefined;
  /** When the last message of its call was sent or received. */
  readonly sinceUs: number;
  readonly isOfStream: boolean;
  readonly atUs: number;
  readonly payload: ClientPayload;
}

export interface Stored {
  readonly member: string;
  readonly atUs: number;
  readonly state: StoredState;
}

interface OpenCall {
  readonly name: string;
  readonly method: string;
  readonly isStream: boolean;
  request: object | undefined;
  sinceUs: number;
  /** Of its responses so far, for each watch. */
  readonly counts: Map<unknown, number>;
}

/** Thrown through a run that has reached `untilUs`. */
export class Abandoned extends Error {}

export class RunView {
  readonly options: ViewOptions;
  /** The calls of sim/linux/calls/outputs.ts of all members and of an intermediary, in their order. Long runs have millions, so they are no objects. */
  readonly outputs = {atUs: [] as number[], members: [] as string[], calls: [] as number[]};
  readonly received: Received[] = [];
  readonly stored: Stored[] = [];

  constructor(options: ViewOptions = {}) {
    this.options = options;
  }

  /** Call it once, with the new world of the run. `readDatabases` calls back `stored`. */
  attach(world: World, readDatabases: () => void): void {
    const {future, untilUs, storedAtUs} = this.options;
    const abandon = (): never => {
      throw new Abandoned('the rest of this run is not needed');
    };
    if (future !== undefined) world.reseedAt(future.fromUs, future.salt);
    if (storedAtUs !== undefined) world.kernel.at(storedAtUs, {traceId: 0, fire: readDatabases}, 0);
    if (untilUs !== undefined) world.kernel.at(untilUs, {traceId: 0, fire: abandon}, 0);
  }

  output(member: string, atUs: number, call: number): void {
    this.outputs.atUs.push(atUs);
    this.outputs.members.push(member);
    this.outputs.calls.push(call);
  }

  /** Listens to one connection of a client, and passes everything on to `other`. */
  tap(member: string, nowUs: () => number, other: PayloadTap | undefined): PayloadTap {
    const open = new Map<number, OpenCall>();
    const begin = (id: number, method: string, request: object | undefined): void => {
      const sinceUs = nowUs();
      const name = `${member} ${sinceUs} ${id} ${method}`;
      open.set(id, {name, method, isStream: request === undefined, request, sinceUs, counts: new Map()});
    };
    return {
      sent: (payload) => {
        other?.sent(payload);
        if (payload.kind === 'call') begin(payload.id, shortMethod(payload.method), payload.request);
        if (payload.kind === 'open') begin(payload.id, shortMethod(payload.method), undefined);
        if (payload.kind === 'http')
          begin(payload.id, `${payload.method} ${payload.path.split(/(?<=^\/v2\/\w+)\/|\?/)[0]}`, {});
        const call = payload.kind === 'message' ? open.get(payload.id) : undefined;
        if (call !== undefined && payload.kind === 'message')
          Object.assign(call, {request: payload.message, sinceUs: nowUs()});
      },
      received: (payload) => {
        other?.received(payload);
        const call = 'id' in payload ? open.get(payload.id) : undefined;
        if (call === undefined || !('id' in payload)) return;
        const {name, method, request, sinceUs, isStream} = call;
        const atUs = nowUs();
        // etcd serves the watches of a stream in the order of a Go map, so only that within each watch means something.
        const watch = payload.kind === 'message' && 'watchId' in payload.message ? payload.message.watchId : '';
        const count = call.counts.get(watch) ?? 0;
        call.counts.set(watch, count + 1);
        const id = `${name} ${watch} ${count}`;
        this.received.push({id, member, method, request, sinceUs, isOfStream: isStream, atUs, payload});
        call.sinceUs = atUs;
        if (['reply', 'failure', 'end'].includes(payload.kind)) open.delete(payload.id);
      },
    };
  }
}

const shortMethod = (method: string): string => method.replace(/^.*\./, '');
