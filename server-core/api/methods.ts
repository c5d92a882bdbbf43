// server-core/api/methods.ts: the methods on a release's client port, and gRPC's error for the others.
import {isMethod, type Method} from '../etcdserverpb/rpc.ts';
import {isServed} from '../etcdserverpb/served.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {unknownMethod, unknownService} from '../rpctypes/grpc-errors.ts';

export {isServed};

/** The handlers of those methods that the release serves. */
export function servedOf<Handler>(
  release: string,
  handlers: Readonly<Partial<Record<Method, Handler>>>,
): Partial<Record<Method, Handler>> {
  const served: Partial<Record<Method, Handler>> = {};
  for (const [method, handler] of Object.entries(handlers)) {
    if (isMethod(method) && isServed(release, method)) served[method] = handler;
  }
  return served;
}

/**
 * gRPC's error for a method that the release does not serve. Lock, Election and Health came as whole services. The gRPC
 * version of 3.3.14 names the service in addition to the method.
 */
export const unknownMethodOf = (release: string, method: Method): RpcError =>
  !method.startsWith('/etcdserverpb.') &&
  !isServed(release, method.startsWith('/grpc.health.') ? '/grpc.health.v1.Health/Check' : method)
    ? unknownService(method)
    : unknownMethod(method, switchesOf(GRPC_CHANGES, release).namesUnknownService);
