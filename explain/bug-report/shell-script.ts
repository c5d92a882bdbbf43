// explain/bug-report/shell-script.ts: a failing script for bash, with etcd and etcdctl on loopback.
// It exits with 1 if the failure shows, with 0 if it does not, and with 2 if a program is missing or the cluster does not start.

import {must} from '../../base/assert.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import {textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import {gatewayPath} from '../script/gateway-paths.ts';
import {
  type Action,
  type ActionOf,
  type Binding,
  EVENTS_US,
  idOf,
  isRepeated,
  MOVED,
  PROXY,
  type Request,
  variablesIn,
  variablesUsedBy,
} from '../script/script.ts';
import {constantPartOf} from './crash-sign.ts';
import {type EtcdctlCommand, etcdctlCommand, interactiveLine} from './etcdctl.ts';
import {demandedAt, type FailingScript} from './failing-script.ts';
import {gatewayBody, templateWord} from './gateway.ts';
import {initialClusterOf, machinesOf, memberFlags, programsOf} from './member-flags.ts';
import type {Result} from './play-script.ts';
import {printedEvents, responseCheck} from './shell-checks.ts';
import {attemptsOf, functionsFor, unpackFunction} from './shell-functions.ts';
import {textWord} from './shell-words.ts';

/** For these, etcdctl prints JSON with the fields of the gateway. */
const PRINTED_ALIKE: readonly string[] = ['KV/Range', 'KV/RangeStream', 'KV/Put', 'KV/DeleteRange'];

export interface ShellScript {
  /** The lines that are this failure's own, for people. */
  readonly steps: readonly string[];
  /** Those are the lines of the Go test, which the script runs. */
  readonly isOfTest?: true;
  /** Of the function `steps`, and of all that it calls. */
  readonly definitions: readonly string[];
  /** What those need on the PATH. */
  readonly programs: readonly string[];
  /** What it does in a checkout of etcd first. */
  readonly compilation: readonly string[];
  /** The code that calls `steps`, and exits. */
  readonly attempts: string;
}

/** Undefined: etcdctl and curl print the same for the wrong result as for the right one. */
export function shellScript(script: FailingScript, engine: VirtualEngine): ShellScript | undefined {
  const {actions} = script;
  const writer = new ShellWriter(script, engine);
  const roundsAt = actions.findIndex((action) => action.do === 'rounds');
  const inRounds = (at: number, lines: readonly string[]): string[] =>
    lines.map((line) => (roundsAt >= 0 && at > roundsAt && line !== '' ? `  ${line}` : line));
  const lines = actions.flatMap((action, at) =>
    inRounds(at, [...(at === actions.length - 1 ? ['', '# This is what fails.'] : []), ...writer.linesOf(action, at)]),
  );
  const check = writer.check();
  if (check === undefined || writer.isInexpressible) return undefined;
  const steps = [
    ...(actions.some((action) => action.do === 'cut') ? [`relay ${machinesOf(actions).join(' ')}`] : []),
    ...lines,
    ...inRounds(actions.length, check),
    ...(roundsAt < 0 ? [] : ['done']),
  ];
  const body = steps.map((line) => (line === '' ? '' : `  ${line}`)).join('\n');
  const functions = functionsFor(body);
  const machines = [...machinesOf(actions), ...(actions.some((one) => one.do === 'start-proxy') ? [PROXY] : [])];
  const cases = (offset: number, hasMoved: boolean): string[] =>
    machines.flatMap((name, at) => {
      const port = `$((port + ${2 * at + offset}))`;
      const isMoved = hasMoved && body.includes(`${name}${MOVED}`);
      const moved = isMoved ? [`${name}${MOVED}) echo http://localhost:${port};;`] : [];
      return [`${name}) echo http://127.0.0.1:${port};;`, ...moved];
    });
  const tools = ['etcdctl', 'curl', 'jq', 'python3'].filter((tool) =>
    [body, ...functions].some((code) => code.includes(`${tool} `)),
  );
  const programs = [...programsOf(actions).values(), ...tools];
  const definitions = [
    `steps() {\n${body}\n}`,
    '',
    `client() { case $1 in ${cases(0, false).join(' ')} esac; }`,
    `peer() { case $1 in ${cases(1, true).join(' ')} esac; }`,
    ...functions,
    ...actions.flatMap((action) => (action.do === 'unpack' ? [unpackFunction(action)] : [])),
  ];
  // Newer releases warn about the variable. They still serve the gateway under the only path that 3.3 has.
  const needsApi = [...programsOf(actions).keys()].some((release) => release.startsWith('3.3.'));
  const attempts = `export no_proxy='*'${needsApi ? ' ETCDCTL_API=3\ngateway=v3beta' : ''}\n${attemptsOf(script)}`;
  return {steps, definitions, programs, compilation: [], attempts};
}

/** `fed` gives the JSON of the gateway to a command. */
function bindingOf({variable: {$, name}, path}: Binding, fed: (command: string) => string): string {
  const isId = $ === 'lease' || $ === 'member';
  return `${name}=$(${fed(`field ${path.at(-1)}`)})${isId ? ` && ${name}=$(printf %x "$${name}")` : ''}`;
}

function httpLine({member, method, path, headers, body, binds}: ActionOf<'http'>): string {
  const options = Object.entries(headers).map(([name, text]) => {
    const [first, ...others] = text;
    const line = typeof first === 'string' ? [`${name}: ${first}`, ...others] : [`${name}: `, ...text];
    return ` -H ${templateWord(line)}`;
  });
  const sent = `http ${member} ${textWord(method)} ${textWord(path)} ${templateWord(body)}${options.join('')}`;
  return binds === undefined ? sent : `${sent} && ${bindingOf(binds, (field) => `${field} <response`)}`;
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

/** JSON escapes quotes, so only what comes before the first is compared. */
const errorWord = (error: string): string => textWord(error.replace(/".*/s, ''));

const saysError = (error: string): string => `grep -qF -- ${errorWord(error)} response`;

/** An error that is neither the right one nor that of the failure says nothing about it. */
function excuseOfCall(expected: Result, got: Result): string[] {
  if (got.kind === 'unavailable') return [];
  const words = got.kind === 'rejected' ? constantPartOf(got.error) : undefined;
  if (got.kind === 'rejected' && words === undefined) return ['[ "$status" != 0 ] && timed_out && cannot'];
  const known = [...(expected.kind === 'rejected' ? [expected.error] : []), ...(words === undefined ? [] : [words])];
  return [['[ "$status" = 0 ]', ...known.map(saysError), 'cannot'].join(' || ')];
}

class ShellWriter {
  /** The JSON gateway lacks RangeStream, and grpc-proxy has none. It also joins watches, so it matters that etcdctl leaves when its own has ended. */
  isInexpressible = false;
  private readonly script: FailingScript;
  private readonly actions: readonly Action[];
  private readonly last: Action;
  private readonly engine: VirtualEngine;
  private readonly streams = new Set<number>();
  private flags = 'flags=()';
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
    const {expected, got, sign} = this.script;
    if (last.do === 'no-crash') return [`crashed ${textWord(last.sign)} && shows`];
    const stream = actions.filter(
      (one): one is ActionOf<'watch'> => one.do === 'watch' && 'stream' in last && one.stream === last.stream,
    );
    const members = (last.do === 'start' ? last.starts : 'member' in last ? [last] : stream.slice(0, 1)).map(
      ({member}) => member,
    );
    const verdict = sign === undefined ? 'shows' : `{ crashed ${textWord(sign)} >/dev/null && shows; cannot; }`;
    if (got.kind === 'exited') return members.map((member) => `survives ${member} || ${verdict}`);
    if (last.do === 'stop') return [`retry has_ended ${last.member} || shows`];
    if (last.do === 'http') return this.checkOfPage();
    const excuse = last.do === 'call' ? excuseOfCall(expected, got) : [];
    if (last.do === 'call' && expected.kind === 'rejected') return [...excuse, `${saysError(expected.error)} || shows`];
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

  private checkOfPage(): string[] {
    const {expected, got} = this.script;
    const statuses = new Set([expected, got].map((one) => ('httpStatus' in one ? one.httpStatus : 200)));
    const isKnown = [...statuses].map((status) => `[ "$status" = ${status} ]`);
    const excuse = got.kind === 'unavailable' ? [] : [`${isKnown.join(' || ')} && ! timed_out || cannot`];
    const conditions =
      expected.kind === 'rejected'
        ? [`[ "$status" = ${expected.httpStatus} ]`, ...(expected.error === '' ? [] : [saysError(expected.error)])]
        : [
            '[ "$status" = 200 ]',
            ...(expected.kind === 'ok' && expected.facts.length > 0 ? [`holds ${responseCheck(expected.facts)}`] : []),
          ];
    return [...excuse, `${conditions.join(' && ')} || shows`];
  }

  linesOf(action: Action, at: number): string[] {
    const isLast = at === this.actions.length - 1;
    const correct = demandedAt(this.script, at);
    const isInRounds = this.actions.slice(0, at).some((one) => one.do === 'rounds');
    const isBinding = 'binds' in action && action.binds !== undefined && !isInRounds;
    const orStop = correct?.kind === 'ok' || isBinding ? ' || cannot' : '';
    switch (action.do) {
      case 'start':
        return this.start(action, isLast);
      case 'judge':
      case 'burst':
      case 'isolate':
      case 'connect':
      case 'secure':
      case 'attempt':
        this.isInexpressible = true;
        return [];
      case 'start-proxy':
        this.isInexpressible ||= action.through.program === 'clientv3';
        return startOfProxy(action);
      case 'stop':
        return [`${isLast ? 'signal' : 'stop'} ${action.member} ${action.signal.slice('SIG'.length)}`];
      case 'signal':
        return [`signal ${action.member} ${action.signal.slice('SIG'.length)}`];
      case 'cut':
        return [['cut_links', ...action.links.map((link) => link.join('-'))].join(' ')];
      case 'http':
        if (isLast) return [httpLine(action)];
        return [
          `${httpLine(action)}${correct?.kind === 'rejected' ? `; [ "$status" = ${correct.httpStatus} ] || cannot` : orStop}`,
        ];
      case 'unpack':
        return [
          `unpack_${action.member} || cannot`,
          '# The files name simulated peers. This proxy, at which nothing listens, keeps etcd from dialling them.',
          'export HTTP_PROXY=http://127.0.0.1:$((port + 99)) HTTPS_PROXY=http://127.0.0.1:$((port + 99)) no_proxy=127.0.0.1',
        ];
      case 'load':
        return [this.load(action)];
      case 'rounds':
        return [`for round in $(seq ${action.count}); do`];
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
          : this.call(action, this.commandOf(action)).map((line) =>
              correct?.kind === 'rejected' && !isBinding
                ? `${line} 2>&1 | grep -F -- ${errorWord(correct.error)} || cannot`
                : `${line}${orStop}`,
            );
      case 'watch':
        this.isInexpressible ||= action.count !== undefined;
        return this.watch(action);
      case 'events':
        return isLast ? [] : [`sleep ${EVENTS_US / SECOND_US}`];
      case 'close':
        return [`kill $(cat watch${action.stream}.pids)`];
      case 'is-running':
      case 'promise':
      case 'no-crash':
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
      const program = programsOf(this.actions).get(spec.release);
      const prefix = `${environment.join('')}${program === 'etcd' ? '' : `program=${program} `}`;
      const line = `${prefix}start ${member} ${spec.initialClusterState} "${peers.join(',')}"${args.length === 0 ? '' : ` "\${flags[@]}"`}`;
      return isNew && args.length > 0 ? [flags, line] : [line];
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
      const {$, name} = binds.variable;
      // etcdctl logs in by itself.
      return $ === 'token' && !this.needsToken(name) ? [] : [bindingOf(binds, (field) => `${sent} | ${field}`)];
    }
    const {words, lines} = command;
    const sent = [`${retry}ctl ${member}`, ...this.userOf(action), ...words];
    const line = `${lines === undefined ? '' : `printf '%s\\n' ${lines.join(' ')} | `}${sent.join(' ')}`;
    return [binds === undefined ? line : `${binds.variable.name}=$(${line} | awk 'NR == 1 {print $2}' | grep .)`];
  }

  private load(action: ActionOf<'load'>): string {
    const command = this.commandOf(action);
    if (command === undefined) return this.post(action).replace(/^post/, 'load');
    return `while :; do ${this.call({...action, do: 'call'}, command).join('; ')}; done >/dev/null 2>&1 &`;
  }

  private watch(action: ActionOf<'watch'>): string[] {
    const {stream, member, request} = action;
    const own = this.actions.filter((one): one is typeof action => one.do === 'watch' && one.stream === stream);
    const isOpen = this.streams.has(stream);
    this.isInexpressible ||= this.streams.size > 0 && this.isGrpcProxy(member);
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
    const bindsRevision = (action as Partial<ActionOf<'call'>>).binds?.variable.$ === 'revision';
    if (hasOwnToken || bindsRevision || action.requiresLeader === true) return undefined;
    const command = etcdctlCommand(action.rpc, action.request);
    // A process for each request is too slow for a race.
    const prefersGateway = isExamined || this.actions.some((one) => one.do === 'load' && Object.is(one, action));
    if (!prefersGateway) return command;
    if (this.hasGateway(action)) return undefined;
    if (!isExamined) return command;
    // etcdctl prints ids as numbers, which jq rounds.
    const isExact = expected.facts.every(({value}) => variablesIn(value).length === 0);
    const isPrinted = isExact && PRINTED_ALIKE.includes(action.rpc) && action.request['count_only'] === undefined;
    return isPrinted && command !== undefined ? {words: [...command.words, '--write-out=json']} : undefined;
  }

  private hasGateway({member, rpc}: Request): boolean {
    return !this.isGrpcProxy(member) && rpc !== 'KV/RangeStream';
  }

  private isGrpcProxy(name: string): boolean {
    return (
      name === PROXY && this.actions.some((one) => one.do === 'start-proxy' && one.through.program === 'grpc-proxy')
    );
  }

  private needsToken(name: string): boolean {
    const users = this.actions.filter((one) => variablesUsedBy(one).some((variable) => variable.name === name));
    return users.some((one) => !('rpc' in one) || this.commandOf(one) === undefined);
  }

  private userOf({token}: Request): string[] {
    const login = this.actions.find(
      (one) => one.do === 'call' && typeof token === 'object' && one.binds?.variable.name === token.name,
    );
    if (login?.do !== 'call') return [];
    const [name, password] = [textOf(login.request['name']), textOf(login.request['password'])];
    return /^[^:\0]+$/.test(name) && /^[^\0]+$/.test(password) ? [`--user=${textWord(`${name}:${password}`)}`] : [];
  }

  private post(action: Request, limit = ' --max-time 5'): string {
    const {member, rpc, request, token, requiresLeader} = action;
    this.isInexpressible ||= !this.hasGateway(action);
    const authorization =
      typeof token === 'object' ? `"Authorization: $${token.name}"` : textWord(`Authorization: ${token}`);
    const headers = [
      ...(token === undefined ? [] : [` -H ${authorization}`]),
      ...(requiresLeader === true ? [" -H 'Grpc-Metadata-Hasleader: true'"] : []),
    ];
    return `post ${member} ${gatewayPath(rpc)} ${gatewayBody(rpc, request)}${headers.join('')}${limit}`;
  }
}
