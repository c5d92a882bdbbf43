// cluster/clients/intermediary/own-writes.ts: what leasing, STM and naming do in one process of the driver. Their writes become
// operations, as members got them, and what they show to the application becomes logged calls.

import {assert} from '../../../base/assert.ts';
import type {DriverEvent, DriverEventOf} from '../../../history/driver-events.ts';
import {ATTEMPT_METHOD, INTERMEDIARY_CLIENT, VIEW_METHOD} from '../../../history/package-calls.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {isGrpcCode} from '../../../server-core/rpctypes/code.ts';
import {type Caller, logCall, recordCall} from '../../evidence/record-call.ts';
import type {Recorder} from '../../evidence/recorder.ts';
import {GIVEN_UP} from '../outside/history-calls.ts';

const isMethod = (name: string): name is Method => name in RPCS;

export class OwnWrites {
  private readonly caller: Caller;
  private readonly open = new Map<
    number,
    {readonly method: Method; readonly returned: ReturnType<typeof recordCall>}
  >();
  /** The driver numbers channels and resolvers anew in each process. */
  private readonly firstId: number;
  private lastView = '';

  constructor(recorder: Recorder, processNumber: number) {
    this.caller = {recorder, client: INTERMEDIARY_CLIENT, user: undefined};
    this.firstId = processNumber * 2 ** 32;
  }

  take(event: DriverEvent): void {
    if (event.event === 'writing') this.writing(event);
    if (event.event === 'written') this.written(event);
    if (event.event === 'attempted') this.log(ATTEMPT_METHOD, event);
    if (event.event !== 'endpoints') return;
    // Most lists repeat the one before.
    const view = JSON.stringify(event);
    if (view !== this.lastView) this.log(VIEW_METHOD, {...event, id: this.firstId + event.id});
    this.lastView = view;
  }

  /** The process has ended. */
  end(): void {
    for (const {returned} of this.open.values()) returned(GIVEN_UP);
    this.open.clear();
  }

  private log(method: string, {event: _, ...fields}: DriverEvent): void {
    logCall(this.caller, method, fields)({kind: 'ok', response: {}});
  }

  private writing({id, method, request}: DriverEventOf<'writing'>): void {
    assert(isMethod(method), 'the driver reports an unknown RPC', {method});
    const returned = recordCall(this.caller, {method, request: RPCS[method].request.decode(request)});
    this.open.set(id, {method, returned});
  }

  private written({id, response, error}: DriverEventOf<'written'>): void {
    const call = this.open.get(id);
    assert(call !== undefined, 'the driver reports the end of an unknown write', {id});
    this.open.delete(id);
    const {method, returned} = call;
    if (error === null) {
      returned({kind: 'ok', response: RPCS[method].response.decode(response), endpoint: 'clientv3'});
      return;
    }
    const {code, message, effect} = error;
    assert(isGrpcCode(code), 'the driver reports an unknown code', {code});
    returned({kind: 'error', code, message, effect});
  }
}
