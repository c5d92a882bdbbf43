// explain/bug-report/shell-words.ts: values as words for bash. Any bytes stay inside their word.

import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import {bytesOfText, escapedBytes, splitFiller} from '../script/messages.ts';
import {type Variable, variableOf} from '../script/script.ts';

/** `bytes`: one character for each, and no zero, which no argument of a program can have. */
export function bytesWord(bytes: string): string {
  const {head, filler, count} = splitFiller(bytes);
  if (count === 0 || !/[\w.-]/.test(filler)) return quoted(bytes);
  return `${head === '' ? '' : quoted(head)}"$(repeat ${filler} ${count})"`;
}

function quoted(bytes: string): string {
  if (/^[\w./:=,@+-]+$/.test(bytes)) return bytes;
  return /^[ -&(-~]*$/.test(bytes) ? `'${bytes}'` : `$'${escapedBytes(bytes, /['\\]/g)}'`;
}

export const textWord = (text: string): string => bytesWord(bytesOfText(text));

/** What gives its value inside double quotes. Ids are hexadecimal, as etcdctl wants them, and keys are in base64. */
export const expansionOf = ({$, name}: Variable): string => ($ === 'url' ? `$(peer ${name})` : `$${name}`);

/** The id of a lease or a member. */
export function idWord(value: Plain = '0'): string {
  const variable = variableOf(value);
  return variable === undefined ? BigInt(`${value}`).toString(16) : `"${expansionOf(variable)}"`;
}
