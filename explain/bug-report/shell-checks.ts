// explain/bug-report/shell-checks.ts: the facts of a correct result as a program for jq. It reads a response of etcd's JSON gateway,
// which omits default values and writes large numbers as strings, or what watches have printed.
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import {variableOf} from '../script/script.ts';
import type {Fact} from './facts.ts';
import {expansionOf, textWord} from './shell-words.ts';

const base64 = (bytes: Plain): string => Buffer.from(`${bytes}`, 'latin1').toString('base64');

/** The arguments of jq, with which it succeeds for a correct response. */
export function responseCheck(facts: readonly Fact[]): string {
  const variables = new Set<string>();
  const literal = (value: Plain, encode: (value: Plain) => string = String): string => {
    const variable = variableOf(value);
    if (variable === undefined) return JSON.stringify(encode(value));
    const name = variable.name.replaceAll(/\W/g, '_');
    const isId = variable.$ === 'lease' || variable.$ === 'member';
    variables.add(`--arg ${name} "${isId ? `$(printf %u "0x${expansionOf(variable)}")` : expansionOf(variable)}"`);
    return `$${name}`;
  };
  const member = (line: Plain): string => {
    const [role, names = ''] = `${line}`.split(' at ');
    const urls = names.split(' and ').map((name) => literal(/^[\w.]+$/.test(name) ? {$: 'url', name} : name));
    return `[${role === 'learner'}, ${urls.join(', ')}]`;
  };
  const conditions = facts.map(({path, kind, value}) => {
    const field = path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${part}`)).join('');
    const sameItems = (item: string, write: (one: Plain) => string): string =>
      `([${field}[]? | ${item}] | sort) == ([${[value]
        .flat()
        .map((one) => write(one))
        .join(', ')}] | sort)`;
    if (kind === 'count') return `(${field} | length) == ${value}`;
    if (kind === 'presence') return `${field} ${value === true ? '!=' : '=='} null`;
    if (kind === 'bool') return `(${field} // false) == ${value}`;
    if (kind === 'members') return sameItems('[.isLearner // false] + .peerURLs', member);
    if (kind === 'leases') return sameItems('.ID', literal);
    if (kind === 'keys') return sameItems('.', (key) => literal(key, base64));
    // This is the only enum among the facts, and the gateway writes its name.
    if (path.at(-1) === 'permType')
      return `(${field} // "READ" | tostring) == "${['READ', 'WRITE', 'READWRITE'][Number(value)] ?? value}"`;
    if (kind === 'number') return `(${field} // 0 | tostring) == ${literal(value)}`;
    return `(${field} // "") == ${literal(value, kind === 'bytes' ? base64 : String)}`;
  });
  return [...variables, textWord(`.result // . | ${conditions.join(' and ')}`)].join(' ');
}

/** It prints the lines of eventsFact() that `etcdctl watch` can show too, from its JSON or from that of the gateway. */
export const EVENTS_FUNCTION = `events() { # the events that a stream has delivered, one in each line
  jq -Rnr 'foreach (inputs | fromjson? | objects | .result // .) as $r (0;
    if ($r.Events // $r.events // []) == [] and ($r.Created or $r.created | not) then ($r.Header // $r.header).revision // 0 | tonumber else . end;
    . as $notified | ($r.CompactRevision // $r.compact_revision // 0 | tonumber | select(. > 0) | "compacted at revision \\(.)"),
    (select(($r.Canceled or $r.canceled) and ($r.CompactRevision // $r.compact_revision // 0 | tonumber) == 0) | "cancelled"),
    (($r.Events // $r.events)[]? | "\\(if .type then "DELETE" else "PUT" end) \\(.kv.key | @base64d)=\\(.kv.value // "" | @base64d) at revision \\(.kv.mod_revision)"
      + (if .prev_kv then ", was \\(.prev_kv.value // "" | @base64d)" else "" end)
      + (if (.kv.mod_revision | tonumber) <= $notified then ", after a notification of progress" else "" end))
    | gsub("[^ -~]+"; "?"))' "$1" || exit 2
}`;

/** Takes the arguments of responseCheck(). An error of jq says nothing about etcd. */
export const HOLDS_FUNCTION = `holds() { # is the condition true of the last response?
  grep . response | tail -n 1 | jq -e "$@" >/dev/null
  case $? in 0) true;; 1) false;; *) exit 2;; esac
}`;

/** What that function prints. The events of several watches have no order. */
export function printedEvents({value}: Fact, isSorted: boolean): string[] {
  const lines = [value].flat().map((line) => `${line}`.replace(/^watch -?\d+: /, '').replaceAll(/[^ -~]+/g, '?'));
  const shown = lines.filter((line) => !line.startsWith('created'));
  return isSorted ? shown.toSorted() : shown;
}
