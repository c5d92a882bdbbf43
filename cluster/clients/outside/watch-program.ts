// cluster/clients/outside/watch-program.ts: makes a program the target of the faults that are aimed at clients, and of the rules for its requests.
import {must} from '../../../base/assert.ts';
import type {CallError} from '../../../server-core/client/client.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {FaultedProgram} from '../../evidence/program-activity.ts';
import type {CallEnd} from '../../evidence/program-rules/client-calls.ts';
import type {ClusterPort} from '../../port.ts';
import type {GateTap} from './gate.ts';
import {GIVEN_UP, type RecordedRpc} from './history-calls.ts';
import {followGateway} from './history-http.ts';
import {type CallPlace, RpcTap} from './rpc-tap.ts';

/** The result must get each frame before it is forwarded, because a fault may hold it or cut its connection. */
export function watchProgram(port: Pick<ClusterPort, 'machines' | 'recorder'>, program: FaultedProgram): GateTap {
  const activity = must(port.machines, 'only the simulation has these faults').clients;
  activity.program = program;
  /** The connection that is just ending against the program's will. */
  let lost: number | undefined;
  const follow = (place: CallPlace, method: Method): RecordedRpc => {
    const call = activity.follow({...place, method});
    const endOf = (error: CallError | undefined): CallEnd =>
      lost === place.c ? 'lost' : error === undefined || error === GIVEN_UP ? undefined : {error: error.message};
    return {...call, ended: (error) => call.ended(endOf(error))};
  };
  return new RpcTap({
    rpc: follow,
    http: (place, request) =>
      followGateway(request, {
        release: port.recorder.releaseOf(place.member) ?? port.recorder.oldestRelease,
        begin: (method) => follow(place, method),
      }),
    closing: (c, member, how) => {
      if (how !== 'closed' || port.recorder.releaseOf(member) === undefined) lost = c;
    },
    closed: (c) => activity.closed(c),
  });
}
