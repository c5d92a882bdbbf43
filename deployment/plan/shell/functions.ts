// deployment/plan/shell/functions.ts: the functions of bash that printed steps are made of, and how a plan defines them.
//
// All functions in this folder keep these rules:
// - A function that cannot find out what it is asked fails. A question with several answers prints its answer, so
//   that a failure matches none of them.
// - A function can be called again, also after an interruption.
// - A function that ends a step says why, and what to do, with `stop`.
//
// They read these variables, which describe the member on this machine: `name`, `client` and `peer` (its URLs), `dir`,
// `wal` (empty without --wal-dir), `owner` (empty if no file shows it), and `work` (a folder in `dir` for what the steps
// leave). `all` has the client URLs of all members, with commas.
import {SHELL_WIDTH} from '../lines.ts';

/** By name. A body of several lines begins with a line break, or with a comment. */
export type Functions = Readonly<Record<string, string>>;

const WAIT_SECONDS = 300;

/** Needs `member_log`, which prints the end of the member's log. */
export const BASIC_FUNCTIONS: Functions = {
  stop: `echo "STOP: $1" >&2; shift; [ $# = 0 ] || printf '      %s\\n' "$@" >&2; false`,
  wrong_password: `stop 'the password is wrong.' 'Give it again, or correct ETCDCTL_PASSWORD or ETCDCTL_USER.'`,
  last_error: `
  local log; log=$(member_log 2>&1) || { echo "it cannot be read: \${log##*$'\\n'}"; return; }
  log=$(sed '/look like a TLS handshake/{/peer/!d}' <<<"$log")   # port_state causes that.
  { grep -E '"(fatal|panic)"|^panic| C \\| ' <<<"$log" || grep -Ei 'error|warn|fail|denied| [EW] \\| ' <<<"$log" ||
    echo 'no error'; } | tail -n 1 | sed 's/,"stacktrace".*//' | cut -c -500`,
  within: `# WHAT COMMAND...
  local said end=$((SECONDS + ${WAIT_SECONDS}))
  until said=$("\${@:2}" 2>&1); do
    case $said in *STOP:*) echo "$said" >&2; return 1 ;; *'invalid user ID or pass'*) wrong_password; return ;; esac
    printf 'Waiting for %s. %s\\n  The log of %s: %s\\n' "$1" "\${said##*$'\\n'}" "$name" "$(last_error)"
    [ "$SECONDS" -lt "$end" ] || stop "waited ${WAIT_SECONDS / 60} minutes for $1." || return
    sleep 2
  done`,
  // The step then waits for the result, so it needs no terminal.
  ask_for: `echo "Now $1."; [ ! -t 0 ] || read -rp 'Then press Enter. '`,
  private_folder: '[ -d "$1" ] || { mkdir -p "$(dirname "$1")" && mkdir -m 700 "$1"; }',
  slowly: 'ETCDCTL_COMMAND_TIMEOUT=1h "$@"',
  on_url: `ETCDCTL_ENDPOINTS=$1 "\${@:2}"`,
  revision_in: `awk -F' : ' '/^"Revision"/ && !seen++ {print $2}' | grep .`,
};

/** A function of a subshell can change its folder and variables, and set traps. */
export const IN_SUBSHELL = '# In a subshell.';

function definitionOf(name: string, body: string): string[] {
  const line = `${name}() { ${body}; }`;
  if (!body.includes('\n')) return line.length <= SHELL_WIDTH ? [line] : [`${name}() {`, `  ${body}`, '}'];
  const [open, close] = body.startsWith(IN_SUBSHELL) ? '()' : '{}';
  return `${name}() ${open}${body.startsWith('#') ? '   ' : ''}${body}\n${close}`.split('\n');
}

/** Defines the functions that `text` calls, and those that they call, in the order of `all`. */
export function functionLines(all: Functions, text: string): string[] {
  const used = new Set<string>();
  const add = (caller: string): void => {
    for (const name of caller.split(/[\s;()|&]+/))
      if (Object.hasOwn(all, name) && !used.has(name) && used.add(name)) add(all[name] ?? '');
  };
  add(text);
  return Object.entries(all).flatMap(([name, body]) => (used.has(name) ? definitionOf(name, body) : []));
}
