// cluster/evidence/v2-writes.ts: records the changes of the v2 API that are not those of a plain key, for the check of migrations.
// Their methods are `HTTP/PUT` and so on. The other checks of the v2 API know only the requests for plain keys, which are `V2/PUT` and so on.
import {fromUtf8Text} from '../../base/byte-string.ts';
import type {HttpAnswer} from '../protocol/etcdctl/commands.ts';
import {jsonOf, type V2Request} from '../protocol/etcdctl/v2-commands.ts';
import type {Recorder} from './recorder.ts';

const KEYS = /^\/v2\/keys(\/[^?]*)/;

interface Node {
  readonly key?: string;
  readonly value?: string;
}

/** JSON has text; the history has bytes. */
const inBytes = ({key = '/', value, ...rest}: Node): Node => ({
  ...rest,
  key: fromUtf8Text(key),
  ...(value === undefined ? {} : {value: fromUtf8Text(value)}),
});

/** Returns what records the response, or that there was none. Other requests are not recorded. */
export function recordV2Write(
  recorder: Recorder,
  member: string,
  {method, target}: Pick<V2Request, 'method' | 'target'>,
): (answer: HttpAnswer | undefined) => void {
  const [, path] = KEYS.exec(target) ?? [];
  if (path === undefined || method === 'GET' || method === 'HEAD') return () => undefined;
  const unescaped = fromUtf8Text(path).replaceAll(/%([0-9a-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  const key = unescaped.replaceAll(/\/+/g, '/').replace(/(?<=.)\/$/, '');
  const returned = recorder.log({client: 0, method: `HTTP/${method}`, request: {key}});
  return (answer) => {
    const shown = jsonOf(answer);
    // After an error of the server, a write may still take effect.
    if (answer === undefined || answer.status >= 500 || (answer.status < 300 && shown === undefined))
      return returned({kind: 'error', error: answer?.body ?? 'no response', effect: 'unknown'});
    const {action, node}: {readonly action?: string; readonly node?: Node} = Object(shown);
    const response = {status: answer.status, ...(node === undefined ? {} : {action, node: inBytes(node)})};
    returned({kind: 'ok', response, member});
  };
}
