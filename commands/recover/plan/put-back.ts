// commands/recover/plan/put-back.ts: the commands that write keys again: deleted ones from the history, or those of dropped-values.ts.
import type {ByteString} from '../../../base/byte-string.ts';
import {byHand, continued, prose, shell, word} from '../../../deployment/plan/lines.ts';
import {counted} from '../../../reports/format.ts';
import type {PlanLine, PlanPart} from '../../../reports/upgrade/upgrade-page.ts';
import type {Deletion} from '../deletions.ts';

/** A key can have any bytes. An argument cannot have a zero, so the end of a range gets the next byte in its place. */
function keyWord(key: ByteString): string {
  if (/^[\x20-\x7e]*$/.test(key)) return word(key);
  const escaped = (char: string): string => `\\x${Math.max(1, char.charCodeAt(0)).toString(16).padStart(2, '0')}`;
  return `$'${key.replace(/[^\w./:-]/g, escaped)}'`;
}

const rangeOf = ({key, rangeEnd}: Deletion): string[] => ['--', keyWord(key), keyWord(rangeEnd)];

export function readCommand(deletion: Deletion): string {
  const {prefix, revision} = deletion;
  const range = prefix === '' || prefix.startsWith('-') ? rangeOf(deletion) : ['--prefix', keyWord(prefix)];
  return `etcdctl get --rev ${revision - 1} ${range.join(' ')}`;
}

/** It leaves a key alone that was written again since. etcdctl adds a line break to a value, and takes no empty one from a pipe. */
function linesOf(deletion: Deletion): PlanLine[] {
  const at = `--rev ${deletion.revision - 1}`;
  return [
    prose(
      `For the ${counted(deletion.keyCount, 'key')} of revision ${deletion.revision}, in the shell of one machine:`,
    ),
    ...[
      ...continued([`etcdctl get ${at} --keys-only`, ...rangeOf(deletion), '| grep -a . | while IFS= read -r key; do']),
      '  now=$(etcdctl get --keys-only -- "$key") || break; [ ! "$now" ] || continue',
      `  etcdctl get ${at} --print-value-only -- "$key" >value.tmp || break`,
      '  if [ "$(wc -c <value.tmp)" -le 1 ]; then etcdctl put -- "$key" \'\'',
      '  else head -c -1 value.tmp | etcdctl put -- "$key"; fi || break',
      'done',
    ].map(shell),
  ];
}

export function putBackParts(deletions: readonly Deletion[]): PlanPart[] {
  if (deletions.length === 0) return [];
  const introduction = prose(
    'This writes each key of that range again that existed before the deletion, and does not exist now. The keys get new revisions, and no leases.',
  );
  return [{title: 'Only to put deleted keys back', lines: [introduction, ...deletions.flatMap(linesOf)]}];
}

export const SAVED_KEYS_FILE = 'dropped-keys.jsonl';

/** `etcdctl txn` reads Go's string literals, so a key or a value can have any bytes. */
const PUT_SAVED_KEYS = String.raw`field_of() { sed -n "s/.*\"$1\": *\"\?\([^\",}]*\).*/\1/p" <<<"$line"; }
literal_of() { field_of "$1" | base64 -d | od -An -v -tx1 | tr -d '\n' | sed 's/ /\\x/g'; }
grep -v '"lease":' ${SAVED_KEYS_FILE} | while IFS= read -r line; do
  key=$(literal_of key)
  case $(field_of fate) in
    lost | taken-back) request="put -- \"$key\" \"$(literal_of value)\"" ;;
    brought-back) request="del -- \"$key\"" ;;
    *) continue ;;
  esac
  said=$(printf 'mod("%s") = "%s"\n\n%s\n\n\n' "$key" "$(field_of keptRevision)" "$request" | etcdctl txn) || exit
  [[ $said = SUCCESS* ]] || echo "Left as it is, because it has changed since: $(field_of name)"
done`;

export const SAVED_KEYS_PART: PlanPart = {
  title: 'Only to put the saved keys back',
  lines: [
    prose(
      "First let the application's owner remove the lines that are not wanted. This writes or deletes each other key, unless it has changed since, has a lease, or was only perhaps deleted.",
    ),
    prose('On one machine:'),
    byHand(`copy the file with the saved keys to ${SAVED_KEYS_FILE} in the folder of this shell`),
    ...PUT_SAVED_KEYS.split('\n').map(shell),
  ],
};
