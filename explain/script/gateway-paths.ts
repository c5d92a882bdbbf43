// explain/script/gateway-paths.ts: which RPC is behind a path of etcd's JSON gateway, and what it has answered.

import {type Fields, fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {responseTypeOf, withEachValue} from './messages.ts';

/** Where the path is not the service and the rest of the method's name. */
const PATHS: Readonly<Record<string, string>> = {
  'KV/Compact': 'kv/compaction',
  'Watch/Watch': 'watch',
  'Lock/Lock': 'lock/lock',
  'Maintenance/MoveLeader': 'maintenance/transfer-leadership',
  'Auth/Authenticate': 'auth/authenticate',
  'Auth/UserChangePassword': 'auth/user/changepw',
};

/** Without `/v3/`. */
export function gatewayPath(rpc: string): string {
  const [service = '', method = ''] = rpc.split('/');
  const rest = (method.startsWith(service) ? method.slice(service.length) : method)
    .replace(/^(User|Role|Member)/, '$1/')
    .replace(/(Grant|Revoke)(?:Role|Permission)$/, '$1');
  return PATHS[rpc] ?? `${service}/${rest}`.toLowerCase();
}

/** Undefined: it is another page, such as /health. */
export function rpcAt(target: string): string | undefined {
  const path = /^\/v3\w*\/(?:kv\/(?=lease\/))?([^?]*)/.exec(target)?.[1];
  return sharedCodec().names.find((rpc) => gatewayPath(rpc) === path);
}

/** The object in the first line of a body, without the wrapping of streams. */
export function jsonIn(body: string): Fields | undefined {
  try {
    const fields = fieldsOf(JSON.parse(body.split('\n', 1)[0] ?? ''));
    return fieldsOf(fields?.['result']) ?? fields;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** With the same values as a response of gRPC. */
export const gatewayResponse = (rpc: string, body: string): Fields =>
  withEachValue(responseTypeOf(rpc), jsonIn(body) ?? {}, (value, _name, {kind}) =>
    kind === 'bytes' ? Buffer.from(`${value}`, 'base64').toString('latin1') : value,
  );
