// explain/bug-report/gateway.ts: a request for etcd's JSON gateway. It takes all that etcdctl cannot send, such as
// nested transactions, or keys with a zero byte.

import type {Fields} from '../../cluster/protocol/generator/bindings.ts';
import {requestTypeOf, withEachValue} from '../script/messages.ts';
import {type Template, type Variable, variableOf} from '../script/script.ts';
import {expansionOf, textWord} from './shell-words.ts';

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
  const parts = JSON.stringify(body).split(/\ue000(\d+)\ue000/);
  return templateWord(parts.map((part, at) => (at % 2 === 1 ? variables[Number(part)] : undefined) ?? part));
}

export function templateWord(template: Template): string {
  const words = template.map((part) => {
    if (typeof part === 'string') return textWord(part);
    const isId = part.$ === 'lease' || part.$ === 'member';
    return isId ? `"$(printf %u "0x${expansionOf(part)}")"` : `"${expansionOf(part)}"`;
  });
  return words.join('') || "''";
}
