// explain/bug-report/shell-script.ts: a failing script for bash, with etcd and etcdctl on loopback.
// It exits with 1 if the failure shows, with 0 if it does not, and with 2 if a program is missing or the cluster does not start.

import {must} from '../../base/assert.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import {textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import {
  type Action,
  type ActionOf,
  EVENTS_US,
  idOf,
  isRepeated,
  MOVED,
  PATIENCE_US,
  PROXY,
  type Request,
} from '../script/script.ts';
import {type EtcdctlCommand, etcdctlCommand, interactiveLine} from './etcdctl.ts';
import type {FailingScript} from './failing-script.ts';
import {gatewayBody, gatewayPath} from './gateway.ts';
import {initialClusterOf, machinesOf, memberFlags} from './member-flags.ts';
import {EVENTS_FUNCTION, HOLDS_FUNCTION, printedEvents, responseCheck} from './shell-checks.ts';
import {textWord} from './shell-words.ts';

/** Not etcd's own ports, on which the reader may have a cluster. */
const FIRST_PORT = 23_790;
const TRIES = PATIENCE_US / SECOND_US;

const START = `start() { # member, state, initial cluster
  runs "$1" && return
  etcd --name "$1" --data-dir "$1.etcd" --initial-cluster-state "$2" --initial-cluster "$3" \\
    --listen-client-urls "$(client "$1")" --advertise-client-urls "$(client "$1")" \\
    --listen-peer-urls "$(peer "$1")" --initial-advertise-peer-urls "$(peer "$1")" "\${@:4}" >>"$1.log" 2>&1 &
  echo $! >"$1.pid"
}`;

/** Each is written if the script calls it. A function uses only those after it. */
const FUNCTIONS: readonly (readonly [name: string, code: string])[] = [
  ['start', START],
  ['stop', 'stop() { kill -"$2" "$(cat "$1.pid")"; wait "$(cat "$1.pid")"; } 2>/dev/null'],
  ['alive', 'alive() { runs "$1" || { echo "$1 has exited:"; tail -n 30 "$1.log"; false; }; }'],
  ['runs', 'runs() { kill -0 "$(cat "$1.pid")"; } 2>/dev/null'],
  ['events', EVENTS_FUNCTION],
  ['holds', HOLDS_FUNCTION],
  ['serves', 'serves() { curl -s --max-time 1 -o /dev/null "$(client "$1")/version"; }'],
  ['healthy', 'healthy() { curl -sf --max-time 5 -o /dev/null "$(client "$1")/health?exclude=NOSPACE"; }'],
  ['retry', `retry() { for _ in $(seq ${TRIES}); do "$@" && return; sleep 1; done; false; }`],
  ['ctl', `ctl() { etcdctl --endpoints "$(client "$1")" "\${@:2}"; }`],
  [
    'post',
    '# For requests that etcdctl cannot send. Keys and values are in base64.\n' +
      `post() { printf %s "$3" | curl -sN --fail-with-body "$(client "$1")/v3/$2" --data-binary @- -w '\\n' "\${@:4}"; }`,
  ],
  ['field', 'field() { grep -o "\\"$1\\":\\"[^\\"]*" | head -1 | cut -d\'"\' -f4; }'],
  ['repeat', 'repeat() { head -c "$2" /dev/zero | tr \'\\0\' "$1"; }'],
];

/** Undefined: etcdctl and curl print the same for the wrong result as for the right one. */
export function shellScript(script: FailingScript, engine: VirtualEngine): string | undefined {
  const {actions} = script;
  const writer = new ShellWriter(script, engine);
  const steps = actions.flatMap((action, at) => [
    ...(at === actions.length - 1 ? ['', '# This is what fails.'] : []),
    ...writer.linesOf(action, at === actions.length - 1),
  ]);
  const check = writer.check();
  if (check === undefined || writer.needsMoreOfProxy) return undefined;
  const body = [...steps, `${check} || { echo 'The failure shows.'; exit 1; }`, "echo 'The failure does not show.'"];
  let used = body.join('\n');
  const functions = FUNCTIONS.flatMap(([name, code]) => {
    if (!new RegExp(`(?:^|[ (])${name} `, 'm').test(used)) return [];
    used += `\n${code}`;
    return [code];
  });
  const machines = [...machinesOf(actions), ...(actions.some((one) => one.do === 'start-proxy') ? [PROXY] : [])];
  const cases = (offset: number, hasMoved: boolean): string[] =>
    machines.flatMap((name, at) => {
      const port = FIRST_PORT + 2 * at + offset;
      const isMoved = hasMoved && used.includes(`${name}${MOVED}`);
      const moved = isMoved ? [`${name}${MOVED}) echo http://localhost:${port};;`] : [];
      return [`${name}) echo http://127.0.0.1:${port};;`, ...moved];
    });
  return [
    `hash etcd etcdctl curl${/\bjq /.test(used) ? ' jq' : ''} && cd "$(mktemp -d)" || exit 2`,
    "trap 'kill -KILL $(jobs -p) 2>/dev/null' EXIT",
    `client() { case $1 in ${cases(0, false).join(' ')} esac; }`,
    `peer() { case $1 in ${cases(1, true).join(' ')} esac; }`,
    ...functions,
    '',
    ...body,
  ].join('\n');
}

function startOfProxy({through: {program, flags = {}}, members}: ActionOf<'start-proxy'>): string[] {
  const address = (name: string): string => `$(client ${name} | cut -d/ -f3)`;
  const words = [
    `--endpoints "${members.map(address).join()}"`,
    `--listen-addr "${address(PROXY)}"`,
    ...argumentsOf(flags).map(textWord),
  ];
  return [
    `etcd ${program} start ${words.join(' ')} >>${PROXY}.log 2>&1 &`,
    `echo $! >${PROXY}.pid; retry serves ${PROXY}; alive ${PROXY} || exit 2`,
  ];
}

class ShellWriter {
  /** grpc-proxy has no JSON gateway. It also joins watches, so it matters that etcdctl leaves when its own has ended. */
  needsMoreOfProxy = false;
  private readonly script: FailingScript;
  private readonly actions: readonly Action[];
  private readonly last: Action;
  private readonly engine: VirtualEngine;
  private readonly streams = new Set<number>();
  private flags = '';
  /** False: only the Go test can send some message of a stream. */
  private isWhole = true;

  constructor(script: FailingScript, engine: VirtualEngine) {
    this.script = script;
    this.actions = script.actions;
    this.last = must(script.actions.at(-1), 'a script has an action');
    this.engine = engine;
  }

  /** The command that succeeds if the last action has had the right result. */
  check(): string | undefined {
    const {last, actions} = this;
    const {expected, got} = this.script;
    const stream = actions.filter(
      (one): one is ActionOf<'watch'> => one.do === 'watch' && 'stream' in last && one.stream === last.stream,
    );
    const members = (last.do === 'start' ? last.starts : 'member' in last ? [last] : stream.slice(0, 1)).map(
      ({member}) => member,
    );
    if (got.kind === 'exited') return `sleep 1; ${members.map((member) => `alive ${member}`).join(' && ')}`;
    if (last.do === 'call' && expected.kind === 'rejected')
      return `grep -qF -- ${textWord(expected.error.replace(/".*/s, ''))} response`;
    const facts = expected.kind === 'ok' ? expected.facts : [];
    if (last.do === 'call')
      return facts.length === 0 ? '[ "$status" = 0 ]' : `[ "$status" = 0 ] && holds ${responseCheck(facts)}`;
    if (last.do === 'await') return `healthy ${last.member}`;
    const [right, wrong] = [facts[0], got.kind === 'ok' ? got.facts[0] : undefined];
    if (last.do !== 'events' || right === undefined || wrong === undefined || !this.isWhole) return undefined;
    const isSorted = stream.filter(({request}) => request['create_request'] !== undefined).length > 1;
    const [lines = '', wrongLines] = [right, wrong].map((fact) => printedEvents(fact, isSorted).join('\n'));
    const printed = `events watch${last.stream}.out${isSorted ? ' | LC_ALL=C sort' : ''}`;
    return lines === wrongLines ? undefined : `[ "$(${printed})" = ${textWord(lines)} ]`;
  }

  linesOf(action: Action, isLast: boolean): string[] {
    switch (action.do) {
      case 'start':
        return this.start(action, isLast);
      case 'start-proxy':
        return startOfProxy(action);
      case 'stop':
        return [`stop ${action.member} ${action.signal.slice('SIG'.length)}`];
      case 'identify':
        return [`${action.variable.name}=$(ctl ${action.member} endpoint status | cut -d, -f2 | tr -d ' ')`];
      case 'lead': {
        const endpoints = action.among.map((member) => `$(client ${member})`).join(',');
        return [`etcdctl --endpoints "${endpoints}" move-leader "$${idOf(action.member).name}"`];
      }
      case 'sleep':
        return [`sleep ${action.us / SECOND_US}`];
      case 'await':
        return [`retry healthy ${action.member}`];
      case 'call':
        return isLast
          ? this.call({...action, binds: undefined}, this.commandOf(action)).map(
              (line) => `${line} >response 2>&1; status=$?; cat response`,
            )
          : this.call(action, this.commandOf(action));
      case 'watch':
        return this.watch(action);
      case 'events':
        return [`sleep ${EVENTS_US / SECOND_US}; events watch${action.stream}.out`];
      case 'close':
        return [`kill $(cat watch${action.stream}.pids)`];
      case 'is-running':
        return [];
    }
  }

  private start(action: ActionOf<'start'>, isLast: boolean): string[] {
    const {starts} = action;
    const started = starts.flatMap(({member, spec}) => {
      const {args, variables} = memberFlags(spec, this.engine);
      const flags = `flags=(${args.map(textWord).join(' ')})`;
      const isNew = flags !== this.flags;
      this.flags = flags;
      const peers = initialClusterOf(spec).map(({name, at}) => `${name}=$(peer ${at})`);
      const environment = Object.entries(variables).flatMap(([name, text]) =>
        /^\w+$/.test(name) ? [`${name}=${textWord(text)} `] : [],
      );
      const line = `${environment.join('')}start ${member} ${spec.initialClusterState} "${peers.join(',')}" "\${flags[@]}"`;
      return isNew ? [flags, line] : [line];
    });
    // If a port is in use, the member exits, and another program may answer there.
    const check = (member: string): string =>
      action === this.actions[0] && !isLast ? `; alive ${member} || exit 2` : '';
    return [...started, ...starts.map(({member}) => `retry serves ${member}${check(member)}`)];
  }

  private call(action: ActionOf<'call'>, command: EtcdctlCommand | undefined): string[] {
    const {member, binds} = action;
    const retry = isRepeated(action) ? 'retry ' : '';
    if (command === undefined) {
      const sent = `${retry}${this.post(action)}`;
      if (binds === undefined) return [sent];
      const {variable, path} = binds;
      // etcdctl logs in by itself.
      if (variable.$ === 'token' && !this.needsToken(variable.name)) return [];
      const value = `${sent} | field ${path.at(-1)}`;
      const isId = variable.$ === 'lease' || variable.$ === 'member';
      return [`${variable.name}=$(${isId ? `printf %x "$(${value})"` : value})`];
    }
    const {words, lines} = command;
    const sent = [`${retry}ctl ${member}`, ...this.userOf(action), ...words];
    const line = `${lines === undefined ? '' : `printf '%s\\n' ${lines.join(' ')} | `}${sent.join(' ')}`;
    return [binds === undefined ? line : `${binds.variable.name}=$(${line} | awk 'NR == 1 {print $2}')`];
  }

  private watch(action: ActionOf<'watch'>): string[] {
    const {stream, member, request} = action;
    const own = this.actions.filter((one): one is typeof action => one.do === 'watch' && one.stream === stream);
    const isOpen = this.streams.has(stream);
    this.needsMoreOfProxy ||= this.streams.size > 0 && this.isGrpcProxy(member);
    this.streams.add(stream);
    const etcdctl = [`etcdctl --endpoints "$(client ${member})"`, ...this.userOf(action)].join(' ');
    const output = `>>watch${stream}.out 2>&1`;
    const remember = `echo $! >>watch${stream}.pids`;
    // Only a request for progress must be on the same stream as its watches.
    if (
      own.some((one) => one.request['progress_request'] !== undefined) &&
      own.every((one) => interactiveLine(one.request))
    ) {
      const opened = `exec {watch${stream}}> >(exec ${etcdctl} watch --interactive --write-out=json ${output}); ${remember}; sleep 0.5`;
      return [...(isOpen ? [] : [opened]), `echo ${interactiveLine(request)} >&"$watch${stream}"; sleep 0.02`];
    }
    this.isWhole &&= request['create_request'] !== undefined;
    if (request['create_request'] === undefined)
      return [`# Only the Go test can send this on the stream of watch${stream}: ${gatewayBody(action.rpc, request)}`];
    const command = this.commandOf(action);
    const sent =
      command === undefined
        ? this.post(action, ' --max-time 30')
        : `${etcdctl} ${command.words.join(' ')} --write-out=json`;
    return [`${sent} ${output} &`, `${remember}; sleep 0.5`];
  }

  /** Undefined: the request needs the gateway. */
  private commandOf(action: Request): ReturnType<typeof etcdctlCommand> {
    const hasOwnToken = action.token !== undefined && this.userOf(action).length === 0;
    // Only the gateway writes every response in the same way, with the names of the API.
    const {expected} = this.script;
    const isExamined = Object.is(action, this.last) && expected.kind === 'ok' && expected.facts.length > 0;
    return isExamined || hasOwnToken || action.requiresLeader === true
      ? undefined
      : etcdctlCommand(action.rpc, action.request);
  }

  private isGrpcProxy(name: string): boolean {
    return (
      name === PROXY && this.actions.some((one) => one.do === 'start-proxy' && one.through.program === 'grpc-proxy')
    );
  }

  private needsToken(name: string): boolean {
    return this.actions.some(
      (one) => 'rpc' in one && typeof one.token === 'object' && one.token.name === name && !this.commandOf(one),
    );
  }

  private userOf({token}: Request): string[] {
    const login = this.actions.find(
      (one) => one.do === 'call' && typeof token === 'object' && one.binds?.variable.name === token.name,
    );
    if (login?.do !== 'call') return [];
    const [name, password] = [textOf(login.request['name']), textOf(login.request['password'])];
    return /^[^:\0]+$/.test(name) && /^[^\0]+$/.test(password) ? [`--user=${textWord(`${name}:${password}`)}`] : [];
  }

  private post({member, rpc, request, token, requiresLeader}: Request, limit = ' --max-time 5'): string {
    this.needsMoreOfProxy ||= this.isGrpcProxy(member);
    const authorization =
      typeof token === 'object' ? `"Authorization: $${token.name}"` : textWord(`Authorization: ${token}`);
    const headers = [
      ...(token === undefined ? [] : [` -H ${authorization}`]),
      ...(requiresLeader === true ? [" -H 'Grpc-Metadata-Hasleader: true'"] : []),
    ];
    return `post ${member} ${gatewayPath(rpc)} ${gatewayBody(rpc, request)}${headers.join('')}${limit}`;
  }
}
