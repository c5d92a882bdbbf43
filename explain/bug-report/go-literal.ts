// explain/bug-report/go-literal.ts: values and messages of etcd's API as Go expressions. Any bytes stay inside their literal.

import {type Fields, fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import {type FieldShape, type Plain, sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import {bytesOfText, escapedBytes, splitFiller} from '../script/messages.ts';
import {type Template, type Variable, variableOf} from '../script/script.ts';

/** The types that are not in etcdserverpb. */
const PACKAGES: readonly (readonly [types: RegExp, name: string])[] = [
  [/^(?:Permission|UserAddOptions)$/, 'authpb'],
  [/^(?:Election|LeaderKey|(?:Campaign|Proclaim|Resign|Leader)Request)$/, 'v3electionpb'],
  [/^(?:Lock|(?:Lock|Unlock)Request)$/, 'v3lockpb'],
];

export const packageOf = (type: string): string => PACKAGES.find(([types]) => types.test(type))?.[1] ?? 'pb';

/** As protoc names a field. */
export const goName = (name: string): string =>
  name.replaceAll(/(?:^|_)(\w)/g, (_, letter: string) => letter.toUpperCase());

/** `bytes`: one character for each. */
export function goBytes(bytes: string): string {
  const quoted = (text: string): string => `"${escapedBytes(text, /["\\]/g)}"`;
  const {head, filler, count} = splitFiller(bytes);
  if (count === 0) return quoted(head);
  const repeated = `strings.Repeat(${quoted(filler)}, ${count})`;
  return head === '' ? repeated : `${quoted(head)} + ${repeated}`;
}

export const goText = (text: string): string => goBytes(bytesOfText(text));

export const goVariable = ({$, name}: Variable): string => ($ === 'url' ? `c.peerURL(${goText(name)})` : name);

export function goTemplate(template: Template): string {
  const parts = template.map((part) => {
    if (typeof part === 'string') return goText(part);
    if (part.$ === 'key') return `base64.StdEncoding.EncodeToString(${part.name})`;
    return part.$ === 'lease' || part.$ === 'member' ? `fmt.Sprint(${part.name})` : goVariable(part);
  });
  return parts.join('+') || '""';
}

export function goMessage(type: string, message: Fields): string {
  const own = `${packageOf(type)}.${type}`;
  const parts = [...sharedCodec().fieldsOf(type)].flatMap(([name, field]) => {
    const given = message[name];
    if (given === undefined) return [];
    const assigned = `${goName(name)}: ${Array.isArray(given) ? goList(type, field, given) : goValue(type, field, given)}`;
    return [field.oneof === undefined ? assigned : `${goName(field.oneof)}: &${own}_${goName(name)}{${assigned}}`];
  });
  return `&${own}{${parts.join(', ')}}`;
}

function goList(owner: string, field: FieldShape, items: readonly Plain[]): string {
  const {kind, message} = field;
  const values = items.map((item) => goValue(owner, field, item));
  if (message === undefined)
    return `[]${kind === 'enum' ? 'pb.WatchCreateRequest_FilterType' : 'string'}{${values.join(', ')}}`;
  const type = `${packageOf(message)}.${message}`;
  return `[]*${type}{${values.map((value) => value.slice(`&${type}`.length)).join(', ')}}`;
}

function goValue(owner: string, {kind, message, values}: FieldShape, value: Plain): string {
  const variable = variableOf(value);
  if (variable !== undefined) return goVariable(variable);
  if (message !== undefined) return goMessage(message, fieldsOf(value) ?? {});
  if (kind === 'bytes') return `[]byte(${goBytes(`${value}`)})`;
  if (kind === 'string') return goText(`${value}`);
  if (kind !== 'enum' || typeof value === 'number') return `${value}`;
  // The names of these constants differ between releases.
  if (owner === 'Permission') return `${values.indexOf(`${value}`)} /* ${value} */`;
  return `pb.${values.includes('NOSPACE') ? 'AlarmType' : owner}_${value}`;
}
