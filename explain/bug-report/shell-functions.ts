// explain/bug-report/shell-functions.ts: the bash around the steps of a script. A busy machine must not change the verdict,
// so each function waits for a condition, and its limit counts tries, which get slower with the machine.

import {SECOND_US} from '../../base/time-units.ts';
import {type ActionOf, PATIENCE_US} from '../script/script.ts';
import {CRASH_BEGINS} from './crash-sign.ts';
import {dependsOnTiming, type FailingScript} from './failing-script.ts';
import {EVENTS_FUNCTION, HOLDS_FUNCTION} from './shell-checks.ts';
import {textWord} from './shell-words.ts';

const PAUSE_SECONDS = 0.1;
const TRIES = PATIENCE_US / SECOND_US / PAUSE_SECONDS;
/** For what never happens if etcd has the bug. */
const TRIES_FOR_EVENTS = 40;
/** The exit code of an attempt that has shown the failure. bash itself exits with 1 for some mistakes. */
const SHOWS = 10;

/** Real time has races that no simulated run has shown, so even steps that always fail there get several attempts. */
const ATTEMPTS = 3;
const ATTEMPTS_FOR_RACE = 20;

/** A busy machine can cause these errors. */
export const TIMEOUT_WORDS = 'timed out|deadline ?exceeded|no leader|leader changed';

/** Where a member listens for peers if a relay has its own port, as an offset. */
const BEHIND_RELAY = 100;

const START = `start() { # member, state, initial cluster, flags
  runs "$1" && return
  "\${program:-etcd}" --name "$1" --data-dir "$1.etcd" --initial-cluster-state "$2" --initial-cluster "$3" \\
    --listen-client-urls "$(client "$1")" --advertise-client-urls "$(client "$1")" \\
    --listen-peer-urls "$(port=$((port + behind_relay)) peer "$1")" --initial-advertise-peer-urls "$(peer "$1")" "\${@:4}" >>"$1.log" 2>&1 &
  echo $! >"$1.pid"
}`;

const READY = `ready() { # Until a process says so, its port may belong to another program.
  for name; do retry has_started "$name" && alive "$name" || cannot; done
}
has_started() { ! runs "$1" || grep -Eqs 'ready to (serve|proxy) client requests|listening for (gRPC proxy|grpc-proxy) client' "$1.log"; }`;

const WATCH = `watch() { # stream, member, command. Returns when the member has answered.
  local before=$(watch_responses "$2")
  exec=exec "\${@:3}" >>"$1.out" 2>&1 &
  echo $! >>"$1.pids"
  retry has_answered "$2" "$before" $! || cannot
}`;

const WATCH_RESPONSES = `watch_responses() {
  curl -s --max-time 5 "$(client "$1")/metrics" | awk '/^grpc_server_msg_sent_total.*"Watch"/ {n += $2} END {print n + 0}'
}`;

const AWAIT_EVENTS = `await_events() { # stream, how many
  local seen=
  for _ in $(seq ${TRIES_FOR_EVENTS}); do
    [ "$seen" != "$(wc -c <"$1.out")" ] && seen=$(wc -c <"$1.out") && [ "$(events "$1.out" | wc -l)" -ge "$2" ] && break
    sleep ${PAUSE_SECONDS}
  done
  events "$1.out"
}`;

const HTTP = `http() { # member, method, path, body, options of curl. Sets $status, and writes the file \`response\`.
  status=$(printf %s "$4" | curl -sS --max-time 5 --path-as-is -g -X "$2" "$(client "$1")$3" \${4:+--data-binary @-} "\${@:5}" -o response -w '%{http_code}')
  echo "$2 $3: $status $(head -c 300 response)"
  [ "$status" = 200 ]
}`;

const LOAD = `load() { # Sends a request of the gateway over and over, on several connections.
  while :; do post "$1" "$2?[1-500]" "\${@:3}" --parallel --parallel-max 4 || sleep 0.02; done >/dev/null 2>&1 &
}`;

const CRASHED = `crashed() { # Has a log a crash with these words?
  local crash=$(awk 'FNR == 1 {left = 0} /${CRASH_BEGINS}/ {left = 40} left-- > 0' ./*.log)
  grep -qF -- "$1" <<<"$crash" && echo "$crash"
}`;

/** A shell without root has no firewall, and the members of etcd all dial from the same address. */
const RELAY = `relay() { # Passes on the connections between these members, unless the file \`cut\` has the ports of both ends.
  behind_relay=${BEHIND_RELAY}
  : >cut
  python3 - $(for name; do peer "$name" | cut -d: -f3; done) >relay.log 2>&1 <<'END' &
import re, select, socket, sys, threading
def carry(near, port):
    sender = None
    try:
        with near, socket.create_connection(('127.0.0.1', port + ${BEHIND_RELAY})) as far:
            while True:
                for side in select.select([near, far], [], [])[0]:
                    data = side.recv(65536)
                    sender = sender or re.search(rb'(?i)x-peerurls: \\S*:(\\d+)', data)
                    with open('cut') as cut:
                        if not data or sender and {port, int(sender[1])} in [set(map(int, line.split())) for line in cut]:
                            return
                    (far if side is near else near).sendall(data)
    except OSError:
        pass
def serve(server, port):
    while True:
        threading.Thread(target=carry, args=(server.accept()[0], port)).start()
for server, port in [(socket.create_server(('127.0.0.1', int(port))), int(port)) for port in sys.argv[1:]]:
    threading.Thread(target=serve, args=(server, port)).start()
print('ready to proxy client requests', flush=True)
END
  echo $! >relay.pid
  ready relay
}`;

const CUT_LINKS = `cut_links() { # Pairs of members, such as m1-m2. All other links work again.
  for link; do echo $(peer "\${link%-*}" | cut -d: -f3) $(peer "\${link#*-}" | cut -d: -f3); done >cut.new
  mv cut.new cut
}`;

const RETRY = `retry() { # A try that waits by itself counts as several.
  local left=${TRIES} since
  while ((left > 0)); do
    since=$SECONDS
    "$@" && return
    sleep ${PAUSE_SECONDS}
    left=$((left - 1 - (SECONDS - since) / 2 * 10))
  done
  false
}`;

const POST = `post() { # member, path, body. For requests that etcdctl cannot send. Keys and values are in base64.
  # In the background, curl takes the place of the subshell, so that it can be killed.
  \${exec:-} curl -sSN --fail-with-body "$(client "$1")/\${gateway:-v3}/$2" --data-binary @- -w '\\n' "\${@:4}" <<<"$3"
}`;

/** Each is written if the script calls it. A function uses only those after it. */
const FUNCTIONS: readonly (readonly [name: string, code: string])[] = [
  ['start', START],
  ['relay', RELAY],
  ['cut_links', CUT_LINKS],
  ['ready', READY],
  ['signal', 'signal() { kill -"$2" "$(cat "$1.pid")"; }'],
  ['crashed', CRASHED],
  ['load', LOAD],
  ['http', HTTP],
  ['stop', 'stop() { kill -"$2" "$(cat "$1.pid")"; retry has_ended "$1" || cannot; } 2>/dev/null'],
  ['has_ended', 'has_ended() { ! runs "$1"; }'],
  ['survives', 'survives() { sleep 1; retry serves_or_exited "$1"; alive "$1"; }'],
  [
    'serves_or_exited',
    'serves_or_exited() { ! runs "$1" || curl -s --max-time 1 -o /dev/null "$(client "$1")/version"; }',
  ],
  ['alive', 'alive() { runs "$1" || { echo "$1 has exited:"; tail -n 30 "$1.log"; false; }; }'],
  ['runs', 'runs() { kill -0 "$(cat "$1.pid")"; } 2>/dev/null'],
  ['watch', WATCH],
  ['has_answered', 'has_answered() { [ "$(watch_responses "$1")" -gt "$2" ] || ! kill -0 "$3" 2>/dev/null; }'],
  ['watch_responses', WATCH_RESPONSES],
  ['await_events', AWAIT_EVENTS],
  ['events', EVENTS_FUNCTION],
  ['holds', HOLDS_FUNCTION],
  ['healthy', 'healthy() { curl -sf --max-time 5 -o /dev/null "$(client "$1")/health?exclude=NOSPACE"; }'],
  ['timed_out', `timed_out() { grep -Eqi '${TIMEOUT_WORDS}|^curl: \\((7|52|56)\\)' response; }`],
  ['retry', RETRY],
  ['ctl', `ctl() { etcdctl --endpoints "$(client "$1")" "\${@:2}"; }`],
  ['post', POST],
  ['field', 'field() { grep -o "\\"$1\\":\\"[^\\"]*" | head -1 | cut -d\'"\' -f4 | grep .; }'],
  ['repeat', 'repeat() { head -c "$2" /dev/zero | tr \'\\0\' "$1"; }'],
  ['shows', `shows() { exit ${SHOWS}; }`],
  ['cannot', "cannot() { echo 'A step has failed that says nothing about the bug.'; exit 2; }"],
];

/** The definitions of those that this code needs. */
export function functionsFor(code: string): string[] {
  let used = code;
  return FUNCTIONS.flatMap(([name, definition]) => {
    if (!new RegExp(`(?:^|[ (])${name}(?:[ ;]|$)`, 'm').test(used)) return [];
    used += `\n${definition}`;
    return [definition];
  });
}

export function unpackFunction({member, files}: ActionOf<'unpack'>): string {
  const lines = files.map(
    ({path, size, packed}) => `  left ${textWord(`${member}.etcd/${path}`)} ${size} <<<${packed} &&`,
  );
  return [
    `left() { mkdir -p -m 700 "\${1%%/*}" "\${1%/*}" && base64 -d | gunzip >"$1" && dd if=/dev/null of="$1" bs=1 seek="$2" 2>/dev/null; }`,
    `unpack_${member}() { # The data directory as the run has left it: the path, size and content of each file.`,
    ...lines,
    '  true',
    '}',
  ].join('\n');
}

function attemptCountOf(script: FailingScript): number {
  const hasRounds = script.actions.some(
    (action) => (action.do === 'rounds' && action.count > 1) || action.do === 'judge',
  );
  return hasRounds || !dependsOnTiming(script) ? ATTEMPTS : ATTEMPTS_FOR_RACE;
}

/** Calls `steps` on a new cluster, until the failure shows. The ports are below those that Linux gives to clients. */
export const attemptsOf = (
  script: FailingScript,
): string => `attempts=\${ATTEMPTS:-${attemptCountOf(script)}} passed=0 behind_relay=0
for attempt in $(seq "$attempts"); do
  folder=$(mktemp -d) || exit 2
  port=$((21000 + RANDOM % 11000))
  echo "Attempt $attempt of at most $attempts:"
  (
    trap '{ kill -KILL $(jobs -p); wait; } 2>/dev/null' EXIT
    cd "$folder" || exit 2
    steps
    exit 0
  )
  case $? in
    0) passed=$((passed + 1));;
    ${SHOWS}) echo "The failure shows, in attempt $attempt. The logs and the data directories are in $folder."; exit 1;;
  esac
  rm -rf "$folder"
done
((2 * passed > attempts)) || { echo "Only $passed of $attempts attempts came to their end."; exit 2; }
echo "The failure does not show, in $passed attempts."`;
