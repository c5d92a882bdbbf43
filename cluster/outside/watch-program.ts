// cluster/outside/watch-program.ts: makes a program the target of the faults that are aimed at clients.
import {must} from '../../base/assert.ts';
import type {FaultedProgram} from '../evidence/program-activity.ts';
import type {ClusterPort} from '../port.ts';
import type {GateTap} from './gate.ts';
import {followGateway} from './history-http.ts';
import {RpcTap} from './rpc-tap.ts';

/** The result must get each frame before it is forwarded, because a fault may hold it or cut its connection. */
export function watchProgram(port: Pick<ClusterPort, 'machines' | 'recorder'>, program: FaultedProgram): GateTap {
  const activity = must(port.machines, 'only the simulation has these faults').clients;
  activity.program = program;
  return new RpcTap({
    rpc: (place, method) => activity.follow({...place, method}),
    http: (place, request) =>
      followGateway(request, {
        release: port.recorder.releaseOf(place.member) ?? port.recorder.oldestRelease,
        begin: (method) => activity.follow({...place, method}),
      }),
    closed: (c) => void activity.connections.delete(c),
  });
}
