// commands/recover/plan/put-back.ts: the commands that write keys again: deleted ones from the history, or those of dropped-values.ts.

import type {ByteString} from '../../../base/byte-string.ts';
import {byHand, word} from '../../../deployment/plan/lines.ts';
import type {Part} from '../../../deployment/plan/runbook.ts';
import {type Functions, IN_SUBSHELL} from '../../../deployment/plan/shell/functions.ts';
import {counted} from '../../../reports/format.ts';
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

/** runbookOf() fills in the id, so the script of another choice of side does not take this file. */
export const SAVED_KEYS_FILE = 'dropped-keys-$plan.jsonl';

/** `etcdctl txn` reads Go's string literals, and `-w fields` prints them, so a key or a value can have any bytes. */
export const PUT_BACK_FUNCTIONS: Functions = {
  unless_changed: `# KEY REVISION REQUEST NAME
  local said; said=$(printf 'mod(%s) = "%s"\\n\\n%s\\n\\n\\n' "$1" "$2" "$3" | etcdctl txn) || return
  if [[ $said = SUCCESS* ]]; then echo "Put back: $4"; else echo "Skipped, because it was written since: $4"; fi`,
  put_deleted_keys: `# REVISION RANGE...
  local keys key value; keys=$(slowly etcdctl get --keys-only -w fields --rev "$@") || return
  while IFS= read -r key; do
    [[ $key = '"Key" : '* ]] || continue; key=\${key#* : }
    value=$(printf '\\nget --rev %s -- %s\\n\\n\\n' "$1" "$key" | etcdctl txn -w fields | grep -a '^"Value" : ') &&
      unless_changed "$key" 0 "put -- $key \${value#* : }" "$key" || return
  done <<<"$keys"`,
  saved_field: `
  local pattern="\\"$1\\": *\\"?([^\\",}]*)"
  [[ $line =~ $pattern ]] || stop "a line of $saved_keys has no $1." 'Only remove whole lines.' || return
  echo "\${BASH_REMATCH[1]}"`,
  saved_name: `
  local pattern='"name": *"(([^"\\]|\\\\.)*)"'
  [[ $line =~ $pattern ]] && printf '%s\\n' "\${BASH_REMATCH[1]}"`,
  saved_bytes: `${IN_SUBSHELL}
  set -o pipefail; saved_field "$1" | base64 -d | od -An -v -tx1 | escaped`,
  put_saved_keys: `
  local line key kept request; [ -r "$saved_keys" ] || stop "$saved_keys is missing in $PWD." || return
  while read -r line || [ "$line" ]; do
    case $line in
      '') continue ;;
      *'"lease":'*) echo "Skipped, because it has a lease: $(saved_name)"; continue ;;
      *'"mayBeOlder":'*) echo "Skipped, because its value may be older: $(saved_name)"; continue ;;
    esac
    key=$(saved_bytes key) && kept=$(saved_field keptRevision) || return
    case $(saved_field fate) in
      lost | taken-back) request="put -- \\"$key\\" \\"$(saved_bytes value)\\"" || return ;;
      brought-back) request="del -- \\"$key\\"" ;;
      *) continue ;;
    esac
    unless_changed "\\"$key\\"" "$kept" "$request" "$(saved_name)" || return
  done <"$saved_keys"`,
};

const where = 'On one machine';

export function deletedKeysPart(deletion: Deletion, number: number): Part {
  const {keyCount, revision} = deletion;
  const commands = [[`put_deleted_keys ${revision - 1}`, ...rangeOf(deletion)]];
  return {
    title: 'Only to put deleted keys back',
    contents: [
      `Revision ${revision} has deleted ${counted(keyCount, 'key')}. This writes each key of that range again that existed before, and does not exist now. The keys get new revisions, and no leases.`,
      {where, steps: [{number: `${number}`, byHand: [], commands}]},
    ],
  };
}

export function savedKeysPart(number: number): Part {
  const copy = byHand(`copy the file with the saved keys to ${SAVED_KEYS_FILE} in the folder of this shell`);
  return {
    title: 'Only to put the saved keys back',
    contents: [
      "First let the application's owner remove the lines that are not wanted. This writes or deletes each other key, unless it has changed since, has a lease, may be older than the kept value, or was only perhaps deleted. Of several lines for one key, the first counts.",
      {where, steps: [{number: `${number}`, byHand: [copy], commands: ['put_saved_keys']}]},
    ],
  };
}
