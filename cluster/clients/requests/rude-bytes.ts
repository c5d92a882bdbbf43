// cluster/clients/requests/rude-bytes.ts: what the bytes of a listed connection amount to. A shrunk plan has other bytes than the
// drawn one, so everything follows from the bytes alone.
import {printable} from '../../../base/printable.ts';
import type {CallOf} from './request-schema.ts';

type Connect = CallOf<'connect'>;

export const HTTP2_PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
/** The type of a record of TLS that has a part of the handshake. */
export const TLS_HANDSHAKE = '\x16';

/** Enough for the headers of a request. */
const BEGINNING_BYTES = 2_000;
const REQUEST_LINE = /^([A-Z]+) (\/[^ ?]*)\S* HTTP\/1\.[01]\r\n/;

export const sizeOf = ({sends}: Connect): number =>
  sends.reduce((sum, part) => sum + (typeof part === 'string' ? part.length : part.text.length * part.count), 0);

const beginningOf = ({sends}: Connect): string =>
  sends
    .map((part) => (typeof part === 'string' ? part : part.text.repeat(Math.min(part.count, BEGINNING_BYTES))))
    .join('');

/** Peers are only listened to if they know these. */
export const namesIdentity = (call: Connect): boolean => /\{(?:cluster|member|version)\}/.test(beginningOf(call));

/** All routes of the JSON gateway share their code, so they are one. */
export function routeOf(call: Connect): string {
  const beginning = beginningOf(call);
  const path = REQUEST_LINE.exec(beginning)?.[2];
  if (path === undefined) return beginning.startsWith(HTTP2_PREFACE) ? 'HTTP/2' : 'no route';
  if (/^upgrade: websocket/im.test(beginning)) return 'a WebSocket';
  return path.startsWith('/v3') ? 'the JSON gateway' : path;
}

/** `nothing`: no protocol can be recognised yet. */
export type Unfinished = 'nothing' | 'a header of HTTP' | 'a handshake of TLS';

/** Where the bytes stop, if a server must wait for more before it has any request. */
export function unfinishedPartOf(call: Connect): Unfinished | undefined {
  const beginning = beginningOf(call);
  if (call.tls === 'none')
    return beginning === '' || beginning.startsWith(TLS_HANDSHAKE) ? 'a handshake of TLS' : undefined;
  if (beginning === '') return 'nothing';
  const isHalfHeader = call.tls !== 'h2' && REQUEST_LINE.test(beginning) && !beginning.includes('\r\n\r\n');
  return isHalfHeader ? 'a header of HTTP' : undefined;
}

const ENDS: Readonly<Record<Connect['then'], string>> = {
  read: 'stays open',
  ignore: 'never reads',
  close: 'is closed',
  reset: 'is reset',
};
const SHOWN_LENGTH = 48;

export function describeConnection(call: Connect): string {
  const {listener, tls, then} = call;
  const size = sizeOf(call);
  const [firstLine = ''] = beginningOf(call).split('\r\n');
  const bytes = size === 0 ? 'nothing' : `${size} bytes ("${printable(firstLine.slice(0, SHOWN_LENGTH))}…")`;
  const how = tls === undefined ? '' : tls === 'none' ? ' for TLS, without a handshake,' : ' with TLS';
  return `a connection to the ${listener} listener${how} sends ${bytes} and ${ENDS[then]}`;
}
