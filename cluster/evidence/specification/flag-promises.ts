// cluster/evidence/specification/flag-promises.ts: the answers that a flag of the member decides, whatever its state and its health are.
// The source is the help of each flag.
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {ERR_NOT_ENOUGH_STARTED, ERR_REQUEST_TOO_LARGE, ERR_UNHEALTHY} from '../../../server-core/rpctypes/errors.ts';
import type {ServerConfig} from '../../../server-core/server/config.ts';
import type {SeenCall} from './seen-calls.ts';

/** The limit is for the entry of a request, which also has a user, and can have a hash in place of a password. */
const ENVELOPE_BYTES_MAX = 1_024;
/** They always make an entry. */
const WRITES = /\.KV\/(?:Put|DeleteRange)$/;
const OF_STRICT_CHECK: readonly string[] = [ERR_UNHEALTHY.message, ERR_NOT_ENOUGH_STARTED.message];

/** The flag that the answer contradicts, with its value. */
export function contradictedFlag(
  {method, request, answer}: Pick<SeenCall, 'method' | 'request' | 'answer'>,
  {maxRequestBytes, strictReconfigCheck}: Pick<ServerConfig, 'maxRequestBytes' | 'strictReconfigCheck'>,
): {readonly flag: string; readonly value: string} | undefined {
  const ofSize = {flag: 'max-request-bytes', value: `${maxRequestBytes}`};
  const size = (): number => RPCS[method].request.size(request);
  if (answer.kind === 'ok') return WRITES.test(method) && size() > maxRequestBytes ? ofSize : undefined;
  if (answer.message === ERR_REQUEST_TOO_LARGE.message)
    return size() + ENVELOPE_BYTES_MAX <= maxRequestBytes ? ofSize : undefined;
  const isUnchecked = !strictReconfigCheck && OF_STRICT_CHECK.includes(answer.message);
  return isUnchecked ? {flag: 'strict-reconfig-check', value: 'false'} : undefined;
}
