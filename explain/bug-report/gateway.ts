// explain/bug-report/gateway.ts: a request for etcd's JSON gateway. It takes all that etcdctl cannot send, such as
// nested transactions, or keys with a zero byte.

import type {Fields} from '../../cluster/protocol/generator/bindings.ts';
import {requestTypeOf, withEachValue} from '../script/messages.ts';
import {type Variable, variableOf} from '../script/script.ts';
import {expansionOf, textWord} from './shell-words.ts';

/** Where the path is not the service and the rest of the method's name. */
const PATHS: Readonly<Record<string, string>> = {
  'KV/Compact': 'kv/compaction',
  'Watch/Watch': 'watch',
  'Lock/Lock': 'lock/lock',
  'Maintenance/MoveLeader': 'maintenance/transfer-leadership',
  'Auth/Authenticate': 'auth/authenticate',
  'Auth/UserChangePassword': 'auth/user/changepw',
};

export function gatewayPath(rpc: string): string {
  const [service = '', method = ''] = rpc.split('/');
  const rest = (method.startsWith(service) ? method.slice(service.length) : method)
    .replace(/^(User|Role|Member)/, '$1/')
    .replace(/(Grant|Revoke)(?:Role|Permission)$/, '$1');
  return PATHS[rpc] ?? `${service}/${rest}`.toLowerCase();
}

/** A character for private use, which marks the places of variables. */
const MARK = '\ue000';

/** The body, as one word for the shell. */
export function gatewayBody(rpc: string, request: Fields): string {
  const variables: Variable[] = [];
  const body = withEachValue(requestTypeOf(rpc), request, (value, _name, {kind}) => {
    const variable = variableOf(value);
    if (variable !== undefined) return `${MARK}${variables.push(variable) - 1}${MARK}`;
    return kind === 'bytes' ? Buffer.from(`${value}`, 'latin1').toString('base64') : value;
  });
  const words = JSON.stringify(body)
    .split(/\ue000(\d+)\ue000/)
    .map((part, at) => {
      const variable = at % 2 === 1 ? variables[Number(part)] : undefined;
      if (variable === undefined) return textWord(part);
      const isId = variable.$ === 'lease' || variable.$ === 'member';
      return isId ? `"$(printf %u "0x${expansionOf(variable)}")"` : `"${expansionOf(variable)}"`;
    });
  return words.join('');
}
