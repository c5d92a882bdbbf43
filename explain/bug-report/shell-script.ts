// explain/bug-report/shell-script.ts: a failing script for bash, with etcd and etcdctl on loopback.
// It exits with 1 if the failure shows, with 0 if it does not, and with 2 if a program is missing or the cluster does not start.

import {must} from '../../base/assert.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import {textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import {type Action, type ActionOf, EVENTS_US, idOf, isRepeated, MOVED, PROXY, type Request} from '../script/script.ts';
import {type EtcdctlCommand, etcdctlCommand, interactiveLine} from './etcdctl.ts';
import type {FailingScript} from './failing-script.ts';
import {gatewayBody, gatewayPath} from './gateway.ts';
import {initialClusterOf, machinesOf, memberFlags} from './member-flags.ts';
import {printedEvents, responseCheck} from './shell-checks.ts';
import {attemptsOf, functionsFor} from './shell-functions.ts';
import {textWord} from './shell-words.ts';

/** Real time has races that no simulated run has shown, so even steps that always fail there get several attempts. */
const ATTEMPTS = 3;
const ATTEMPTS_FOR_RACE = 20;

/** Undefined: etcdctl and curl print the same for the wrong result as for the right one. */
export function shellScript(script: FailingScript, engine: VirtualEngine): string | undefined {
  const {actions, failedCount, runCount} = script;
  const writer = new ShellWriter(script, engine);
  const steps = actions.flatMap((action, at) => [
    ...(at === actions.length - 1 ? ['', '# This is what fails.'] : []),
    ...writer.linesOf(action, at),
  ]);
  const check = writer.check();
  if (check === undefined || writer.needsMoreOfProxy) return undefined;
  const body = [...steps, ...check].map((line) => (line === '' ? '' : `  ${line}`)).join('\n');
  const functions = functionsFor(body);
  const machines = [...machinesOf(actions), ...(actions.some((one) => one.do === 'start-proxy') ? [PROXY] : [])];
  const cases = (offset: number, hasMoved: boolean): string[] =>
    machines.flatMap((name, at) => {
      const port = `$((port + ${2 * at + offset}))`;
      const isMoved = hasMoved && body.includes(`${name}${MOVED}`);
      const moved = isMoved ? [`${name}${MOVED}) echo http://localhost:${port};;`] : [];
      return [`${name}) echo http://127.0.0.1:${port};;`, ...moved];
    });
  return [
    `steps() {\n${body}\n}`,
    '',
    `client() { case $1 in ${cases(0, false).join(' ')} esac; }`,
    `peer() { case $1 in ${cases(1, true).join(' ')} esac; }`,
    ...functions,
    '',
    `hash etcd etcdctl curl${functions.some((code) => /\bjq /.test(code)) ? ' jq' : ''} || exit 2`,
    "export ETCDCTL_API=3 no_proxy='*'",
    attemptsOf(failedCount === runCount ? ATTEMPTS : ATTEMPTS_FOR_RACE),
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
    `echo $! >${PROXY}.pid; ready ${PROXY}; retry serves_or_exited ${PROXY}`,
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

  /** The lines that judge the result of the last action. */
  check(): string[] | undefined {
    const {last, actions} = this;
    const {expected, got} = this.script;
    const stream = actions.filter(
      (one): one is ActionOf<'watch'> => one.do === 'watch' && 'stream' in last && one.stream === last.stream,
    );
    const members = (last.do === 'start' ? last.starts : 'member' in last ? [last] : stream.slice(0, 1)).map(
      ({member}) => member,
    );
    if (got.kind === 'exited') return members.map((member) => `survives ${member} || shows`);
    const excuse =
      last.do === 'call' && got.kind !== 'unavailable' ? ['[ "$status" != 0 ] && timed_out && cannot'] : [];
    if (last.do === 'call' && expected.kind === 'rejected')
      return [...excuse, `grep -qF -- ${textWord(expected.error.replace(/".*/s, ''))} response || shows`];
    const facts = expected.kind === 'ok' ? expected.facts : [];
    const holds = facts.length === 0 || last.do !== 'call' ? '' : ` && holds ${responseCheck(facts)}`;
    if (last.do === 'call') return [...excuse, `[ "$status" = 0 ]${holds} || shows`];
    if (last.do === 'await') return [`retry healthy ${last.member} || shows`];
    const [right, wrong] = [facts[0], got.kind === 'ok' ? got.facts[0] : undefined];
    if (last.do !== 'events' || right === undefined || wrong === undefined || !this.isWhole) return undefined;
    const isSorted = stream.filter(({request}) => request['create_request'] !== undefined).length > 1;
    const [lines = [], wrongLines = []] = [right, wrong].map((fact) => printedEvents(fact, isSorted));
    const printed = `events watch${last.stream}.out${isSorted ? ' | LC_ALL=C sort' : ''}`;
    if (lines.join('\n') === wrongLines.join('\n')) return undefined;
    return [
      `await_events watch${last.stream} ${Math.max(lines.length, wrongLines.length)}`,
      `[ "$(${printed})" = ${textWord(lines.join('\n'))} ] || shows`,
    ];
  }

  linesOf(action: Action, at: number): string[] {
    const isLast = at === this.actions.length - 1;
    // The verdict means nothing after a step that has failed here, but never on correct members.
    const orStop = this.script.correct[at]?.kind === 'ok' ? ' || cannot' : '';
    switch (action.do) {
      case 'start':
        return this.start(action, isLast);
      case 'start-proxy':
        return startOfProxy(action);
      case 'stop':
        return [`stop ${action.member} ${action.signal.slice('SIG'.length)}`];
      case 'identify':
        return [
          `${action.variable.name}=$(ctl ${action.member} endpoint status | cut -d, -f2 | tr -d ' ' | grep .) || cannot`,
        ];
      case 'lead': {
        const endpoints = action.among.map((member) => `$(client ${member})`).join(',');
        return [`retry etcdctl --endpoints "${endpoints}" move-leader "$${idOf(action.member).name}" || cannot`];
      }
      case 'sleep':
        return [`sleep ${action.us / SECOND_US}`];
      case 'await':
        return isLast && this.script.got.kind !== 'exited'
          ? []
          : [`retry healthy ${action.member}${isLast ? '' : orStop}`];
      case 'call':
        return isLast
          ? this.call({...action, binds: undefined}, this.commandOf(action)).map(
              (line) => `${line} >response 2>&1; status=$?; cat response`,
            )
          : this.call(action, this.commandOf(action)).map((line) => `${line}${orStop}`);
      case 'watch':
        return this.watch(action);
      case 'events':
        return isLast ? [] : [`sleep ${EVENTS_US / SECOND_US}`];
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
    const members = starts.map(({member}) => member);
    if (action === this.actions[0] && !isLast) return [...started, `ready ${members.join(' ')}`];
    return [...started, ...members.map((member) => `retry serves_or_exited ${member}`)];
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
      const {name} = variable;
      return [`${name}=$(${value})${isId ? ` && ${name}=$(printf %x "$${name}")` : ''}`];
    }
    const {words, lines} = command;
    const sent = [`${retry}ctl ${member}`, ...this.userOf(action), ...words];
    const line = `${lines === undefined ? '' : `printf '%s\\n' ${lines.join(' ')} | `}${sent.join(' ')}`;
    return [binds === undefined ? line : `${binds.variable.name}=$(${line} | awk 'NR == 1 {print $2}' | grep .)`];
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
      const opened = `exec {watch${stream}}> >(exec ${etcdctl} watch --interactive --write-out=json ${output}); ${remember}`;
      const line = `echo ${interactiveLine(request)} >&"$watch${stream}"`;
      // A request for progress may rightly get no answer.
      const sent =
        request['create_request'] === undefined
          ? [line]
          : [
              `before=$(watch_responses ${member}); ${line}`,
              `retry has_answered ${member} "$before" "$(cat watch${stream}.pids)" || cannot`,
            ];
      return [...(isOpen ? [] : [opened]), ...sent];
    }
    this.isWhole &&= request['create_request'] !== undefined;
    if (request['create_request'] === undefined)
      return [`# Only the Go test can send this on the stream of watch${stream}: ${gatewayBody(action.rpc, request)}`];
    const command = this.commandOf(action);
    const sent =
      command === undefined ? this.post(action, '') : `${etcdctl} ${command.words.join(' ')} --write-out=json`;
    return [`watch watch${stream} ${member} ${sent}`];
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
