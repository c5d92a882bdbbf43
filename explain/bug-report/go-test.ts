// explain/bug-report/go-test.ts: a failing script as a test for tests/e2e of etcd 3.6 or newer. It asserts what correct
// members do, so it fails as long as etcd has the defect.

import {SECOND_US} from '../../base/time-units.ts';
import {argumentsOf} from '../../cluster/engines/binary/real-flags.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import {requestTypeOf} from '../script/messages.ts';
import {
  type Action,
  type ActionOf,
  CALL_US,
  clientIn,
  idOf,
  isRepeated,
  PATIENCE_US,
  PROXY,
  type Request,
  type Variable,
  variableOf,
} from '../script/script.ts';
import type {Fact} from './facts.ts';
import {demandedAt, type FailingScript} from './failing-script.ts';
import {DETAIL, PROMISES} from './go-client-helpers.ts';
import {GO_CLUSTER, GO_HELPERS, GO_IMPORTS} from './go-helpers.ts';
import {goBytes, goMessage, goName, goTemplate, goText, goVariable, packageOf} from './go-literal.ts';
import {JUDGES} from './go-race-judges.ts';
import {TlsWriter} from './go-tls.ts';
import {initialClusterOf, machinesOf, memberFlags, programsOf} from './member-flags.ts';
import type {Result} from './play-script.ts';

/** The test logs this before its last step. A failure before that says nothing about the bug. */
export const VERDICT_BEGINS = 'This is what fails.';

export interface GoTestOptions {
  /** Of the test function. */
  readonly name: string;
  /** Letters and digits that no other exported test has. */
  readonly suffix: string;
  /** Lines of plain text above the test. */
  readonly comment: readonly string[];
  readonly engine: VirtualEngine;
}

export function goTest(script: FailingScript, {name, suffix, comment, engine}: GoTestOptions): string {
  const body = new BodyWriter(script, engine).lines();
  const machines = machinesOf(script.actions).map(goText).join(', ');
  const own = (code: string): string =>
    code
      .replaceAll('newOwnCluster', `newCluster${suffix}`)
      .replaceAll(/Own(Cluster|Stream|Page|Holder|Link)/g, `etcdsim$1${suffix}`);
  const statements = ['e2e.BeforeTest(t)', own(`c := newOwnCluster(t, ${machines})`), ...body];
  const test = [
    ...comment.map((line) => `// ${line.replaceAll(/[\p{Cc}\ufeff]/gu, ' ')}`.trimEnd()),
    `func ${name}(t *testing.T) {`,
    ...statements.map((line) => (line === '' ? '' : `\t${line}`)),
    '}\n',
  ].join('\n');
  let code = `${test}${own(GO_CLUSTER)}`;
  for (const [call, helper] of GO_HELPERS) if (withoutTexts(code).includes(call)) code += own(helper);
  return `package e2e\n\nimport (\n${importsOf(withoutTexts(code))}\n)\n\n${code}`;
}

/** A key can look like code. */
const withoutTexts = (code: string): string => code.replaceAll(/"(?:[^"\\\n]|\\.)*"|\/\/.*/g, '');

function importsOf(code: string): string {
  const lineOf = (entry: string): string[] => {
    const [path = '', alias] = entry.split(' ').reverse();
    const isUsed = new RegExp(`(?<![\\w.])${alias ?? path.split('/').at(-1)}\\.`).test(code);
    return isUsed ? [`\t${alias === undefined ? '' : `${alias} `}"${path}"`] : [];
  };
  return GO_IMPORTS.map((group) => group.flatMap(lineOf).join('\n')).join('\n\n');
}

class BodyWriter {
  private readonly script: FailingScript;
  private readonly engine: VirtualEngine;
  private readonly streams = new Set<number>();
  /** What the lines so far have set, by what they set. */
  private readonly settings = new Map<string, string>([['c.env', 'c.env = map[string]string{}']]);
  private readonly tls = new TlsWriter();
  private hasError = false;
  private pageCount = 0;

  constructor(script: FailingScript, engine: VirtualEngine) {
    this.script = script;
    this.engine = engine;
  }

  lines(): string[] {
    const {actions, expected, got} = this.script;
    const roundsAt = actions.findIndex((action) => action.do === 'rounds');
    const lines = actions.flatMap((action, at) => {
      const own =
        at < actions.length - 1
          ? this.linesOf(action, demandedAt(this.script, at)?.kind === 'ok' ? {kind: 'ok', facts: []} : undefined)
          : [
              '',
              ...(action.do === 'judge' ? [] : [`t.Log(${goText(VERDICT_BEGINS)})`]),
              ...this.linesOf(action, expected),
            ];
      return own.map((line) => (roundsAt >= 0 && at > roundsAt && line !== '' ? `\t${line}` : line));
    });
    const relay = actions.some((action) => action.do === 'cut') ? ['cutLinks := c.relay()'] : [];
    const crashes = got.kind === 'exited' ? ['defer func() { t.Log(c.crashes()) }()'] : [];
    const loss = actions.some((action) => 'losesResponse' in action || action.do === 'isolate')
      ? ['link := c.link()']
      : [];
    return [...crashes, ...relay, ...loss, ...lines, ...(roundsAt < 0 ? [] : ['}'])];
  }

  /** `expected` undefined: any result will do. */
  private linesOf(action: Action, expected: Result | undefined): string[] {
    switch (action.do) {
      case 'start': {
        const names = action.starts.map(({member}) => goText(member)).join(', ');
        return [...this.configuration(action), assertion(`c.start(${names})`, expected)];
      }
      case 'start-proxy':
        return [this.startOfProxy(action)];
      case 'isolate':
        return action.isOn
          ? ['link.cut(true)']
          : ['link.isCut.Store(false)', assertion(`c.await(${this.receiverOf({member: PROXY})})`, expected)];
      case 'connect':
        return [connection(action)];
      case 'stop':
        return action === this.script.actions.at(-1)
          ? judgedStop(action)
          : [`c.stop(${goText(action.member)}, e2e.EtcdProcess.${action.signal === 'SIGKILL' ? 'Kill' : 'Stop'})`];
      case 'signal':
        return [`c.signal(${goText(action.member)}, syscall.${action.signal})`];
      case 'cut':
        return [`cutLinks(${action.links.map((link) => goText(link.join('-'))).join(', ')})`];
      case 'http':
        return this.http(action, expected);
      case 'unpack':
        return action.files.map(
          ({path, size, packed}) => `c.unpack(${goText(action.member)}, ${goText(path)}, ${size}, "${packed}")`,
        );
      case 'load':
        return [
          `c.load(${[this.receiverOf(action), `[]string{${metadataOf(action).join(', ')}}`].join(', ')}, func(ctx context.Context, conn *grpc.ClientConn) {`,
          `\t_, _ = ${callOf(action, 'ctx', 'conn')}`,
          '})',
        ];
      case 'burst':
        return this.burst(action);
      case 'judge':
        return this.judge(action);
      case 'rounds':
        return [`for range ${action.count} {`];
      case 'no-crash':
        return [`require.NotContains(t, c.crashes(), ${goText(action.sign)})`];
      case 'promise':
        return [
          'require.Empty(t, c.broken(func(event string, report map[string]any, wrong map[any]any) {',
          ...(PROMISES[action.rule] ?? []).map(
            (line) => `\t${line.replace(DETAIL, () => goText(action.detail ?? ''))}`,
          ),
          '}))',
        ];
      case 'secure':
        return this.tls.secure(action);
      case 'attempt':
        return this.tls.attempt(action);
      case 'identify':
        return [`${action.variable.name} := c.memberID(${goText(action.member)})`];
      case 'lead':
        return [`c.lead(${idOf(action.member).name}, ${action.among.map(goText).join(', ')})`];
      case 'sleep': {
        const {us} = action;
        return [
          `time.Sleep(${us % SECOND_US === 0 ? `${us / SECOND_US} * time.Second` : `${us / 1_000} * time.Millisecond`})`,
        ];
      }
      case 'await':
        return [assertion(`c.await(${goText(action.member)})`, expected)];
      case 'call':
        return this.call(action, expected);
      case 'watch':
        return this.watch(action);
      case 'events':
        return factsIn(expected).map((fact) =>
          factAssertion(
            fact,
            `stream${action.stream}.events(${[fact.value].flat().length}, ${action.hasHeaders === true})`,
          ),
        );
      case 'close':
        return [`stream${action.stream}.cancel()`];
      case 'is-running':
        return action.member !== PROXY && expected === undefined ? [] : ['time.Sleep(time.Second)', ...running(action)];
    }
  }

  private startOfProxy({through, members}: ActionOf<'start-proxy'>): string {
    const args = [`[]string{${members.map(goText).join(', ')}}`, ...argumentsOf(through.flags ?? {}).map(goText)];
    const isWatched = this.script.actions.some((one) => one.do === 'is-running' && one.member === PROXY);
    const start = through.program === 'clientv3' ? 'startClient(' : `startProxy(${goText(through.program)}, `;
    return `${isWatched ? 'proxy := ' : ''}c.${start}${args.join(', ')})`;
  }

  private configuration({starts}: ActionOf<'start'>): string[] {
    return starts.flatMap(({member, spec}) => {
      const {args, variables} = memberFlags(spec, this.engine);
      const pairs = Object.entries(variables).map(([name, text]) => `${goText(name)}: ${goText(text)}`);
      const peers = initialClusterOf(spec).map(({name, at}) => `${goText(`${name}=`)}+c.peerURL(${goText(at)})`);
      const shared = [
        ...this.once('c.flags', `c.flags = []string{${args.map(goText).join(', ')}}`),
        ...this.once('c.env', `c.env = map[string]string{${pairs.join(', ')}}`),
      ];
      const own = `c.configure(${[goText(member), goText(spec.initialClusterState), ...peers].join(', ')})`;
      const programs = programsOf(this.script.actions);
      const program = `c.useProgram(${goText(member)}, ${goText(programs.get(spec.release) ?? '')})`;
      return [
        ...shared,
        ...(programs.size > 1 ? [program] : []),
        ...this.once(member, own, JSON.stringify([own, args, variables])),
      ];
    });
  }

  private receiverOf({member, meant}: Pick<Request, 'member' | 'meant'>): string {
    const client = member === PROXY ? clientIn(this.script.actions) : undefined;
    return goText(client === undefined ? member : `${meant ?? client.members[0]}.${PROXY}`);
  }

  private once(what: string, line: string, state = line): string[] {
    const isNew = this.settings.get(what) !== state;
    this.settings.set(what, state);
    return isNew ? [line] : [];
  }

  private call(action: ActionOf<'call'>, expected: Result | undefined): string[] {
    const {rpc, binds} = action;
    const [, method] = rpc.split('/');
    const call = callOf(action, `c.ctx(${metadataOf(action).join(', ')})`, `c.conn(${this.receiverOf(action)})`);
    const facts = factsIn(expected);
    const response = binds === undefined ? (facts.length === 0 ? '_' : 'resp') : `${binds.variable.name}Resp`;
    const isDeclared = isRepeated(action) ? this.hasError : this.hasError && response === '_';
    const assign = isDeclared ? '=' : ':=';
    this.hasError = true;
    const sent = isRepeated(action)
      ? [
          ...(response === '_' ? [] : [`var ${response} *pb.${method}Response`]),
          `err ${assign} c.repeat(func() (err error) {`,
          `\t${response}, err = ${call}`,
          '\treturn err',
          '})',
        ]
      : [`${response}, err ${assign} ${call}`];
    return [
      ...sent,
      binds === undefined ? assertion('err', expected) : 'require.NoError(t, err)',
      ...(binds === undefined ? [] : [`${binds.variable.name} := ${response}.${binds.path.map(goName).join('.')}`]),
      ...facts.map((fact) => factAssertion(fact, response)),
    ];
  }

  private judge(action: ActionOf<'judge'>): string[] {
    const body = [
      `req := ${goMessage('RangeRequest', action.request)}`,
      ...JUDGES[action.judge](callOf(action, 'ctx', 'conn', 'req')),
    ];
    return [
      `complaint := c.overAndOver(${this.receiverOf(action)}, []string{${metadataOf(action).join(', ')}}, func(ctx context.Context, conn *grpc.ClientConn) (string, error) {`,
      ...body.map((line) => `\t${line}`),
      '})',
      `t.Log(${goText(VERDICT_BEGINS)})`,
      'require.Empty(t, complaint)',
    ];
  }

  private burst(action: ActionOf<'burst'>): string[] {
    const {count, counted, request, timeoutUs = CALL_US} = action;
    const turn = counted === undefined ? {} : {[counted]: {$: 'lease', name: `${request[counted]} + turn`}};
    const args = [
      this.receiverOf(action),
      count,
      `${timeoutUs}*time.Microsecond`,
      `[]string{${metadataOf(action).join(', ')}}`,
    ];
    return [
      ...(action.losesResponse === true ? ['link.loseResponse()'] : []),
      `c.burst(${args.join(', ')}, func(ctx context.Context, conn *grpc.ClientConn, turn int64) {`,
      `\t_, _ = ${callOf({...action, request: {...request, ...turn}}, 'ctx', 'conn')}`,
      '})',
    ];
  }

  private http({member, method, path, headers, body, binds}: ActionOf<'http'>, expected: Result | undefined): string[] {
    const pairs = Object.entries(headers).flatMap(([name, text]) => [goText(name), goTemplate(text)]);
    const page = `page${++this.pageCount}`;
    const sent = `${page} := c.http(${[goText(member), goText(method), goText(path), goTemplate(body), ...pairs].join(', ')})`;
    const hasStatus = (status: number | undefined): string =>
      `require.Equal(t, ${status}, ${page}.status, ${page}.body)`;
    if (expected?.kind === 'rejected')
      return [
        sent,
        hasStatus(expected.httpStatus),
        `require.Contains(t, ${page}.body, ${goText(expected.error.replace(/".*/s, ''))})`,
      ];
    if (expected === undefined && binds === undefined) return [sent, `t.Log("this may fail:", ${page}.status)`];
    return [
      sent,
      hasStatus(200),
      ...(binds === undefined
        ? []
        : [`${binds.variable.name} := ${page}.${READERS[binds.variable.$](pathIn(binds.path))}`]),
      ...factsIn(expected).map((fact) => pageAssertion(fact, page)),
    ];
  }

  private watch(action: ActionOf<'watch'>): string[] {
    const stream = `stream${action.stream}`;
    const opened = `${stream} := c.watch(${[this.receiverOf(action), ...metadataOf(action)].join(', ')})`;
    const isOpen = this.streams.has(action.stream);
    this.streams.add(action.stream);
    const message = goMessage('WatchRequest', action.request);
    const sent = action.count === undefined ? `send(${message})` : `sendMany(${action.count}, ${message})`;
    return [...(isOpen ? [] : [opened]), `${stream}.${sent}`];
  }
}

function connection({member, listener, then, sends}: ActionOf<'connect'>): string {
  const parts = sends.map((part) =>
    typeof part === 'string' ? goBytes(part) : `strings.Repeat(${goBytes(part.text)}, ${part.count})`,
  );
  return `c.connect(${[...[member, listener, then].map(goText), ...parts].join(', ')})`;
}

const running = ({member}: ActionOf<'is-running'>): string[] =>
  member === PROXY
    ? [
        '_, running := proxy.ExitCode()',
        'require.ErrorIs(t, running, expect.ErrProcessRunning, "the proxy has exited")',
      ]
    : [`require.True(t, c.procs[${goText(member)}].IsRunning(), "the member has exited")`];

const judgedStop = ({member, signal}: ActionOf<'stop'>): string[] => [
  `c.signal(${goText(member)}, syscall.${signal})`,
  `hasEnded := func() bool { return !c.procs[${goText(member)}].IsRunning() }`,
  `require.Eventually(t, hasEnded, ${PATIENCE_US / SECOND_US}*time.Second, time.Second, "the member still runs")`,
];

const factsIn = (result: Result | undefined): readonly Fact[] => (result?.kind === 'ok' ? result.facts : []);

/** The streams that a helper treats like a call. */
const STREAM_HELPERS: Readonly<Record<string, string>> = {
  'Lease/LeaseKeepAlive': 'keepAlive',
  'KV/RangeStream': 'rangeStream',
  'Maintenance/Snapshot': 'snapshot',
};

/** `context` and `connection`: Go expressions. */
function callOf(
  {rpc, request}: Request,
  context: string,
  connection: string,
  message = goMessage(requestTypeOf(rpc), request),
): string {
  const [service = '', method] = rpc.split('/');
  const helper = STREAM_HELPERS[rpc];
  return helper === undefined
    ? `${packageOf(service)}.New${service}Client(${connection}).${method}(${context}, ${message})`
    : `c.${helper}(${context}, ${connection}, ${message})`;
}

const pathIn = (path: Fact['path']): string =>
  path.map((part) => (typeof part === 'number' ? part : goText(part))).join(', ');

/** The call of a page that gives the value of each kind of variable. */
const READERS: Readonly<Record<Variable['$'], (path: string) => string>> = {
  lease: (path) => `number(${path}).Int64()`,
  revision: (path) => `number(${path}).Int64()`,
  member: (path) => `number(${path}).Uint64()`,
  key: (path) => `bytes(${path})`,
  token: (path) => `text(${path})`,
  url: (path) => `text(${path})`,
};

/** The gateway omits fields that have their default. */
function pageAssertion({path, kind, value}: Fact, page: string): string {
  const at = pathIn(path);
  const variable = variableOf(value);
  const equal = (literal: string, got: string): string => `require.Equal(t, ${literal}, ${got})`;
  if (variable !== undefined) return equal(goVariable(variable), `${page}.${READERS[variable.$](at)}`);
  switch (kind) {
    case 'count':
      return value === 0 ? `require.Empty(t, ${page}.at(${at}))` : `require.Len(t, ${page}.at(${at}), ${value})`;
    case 'presence':
      return `require.${value === true ? 'NotNil' : 'Nil'}(t, ${page}.at(${at}))`;
    case 'bool':
      return equal(`${value}`, `${page}.at(${at}) == true`);
    case 'number':
      return equal(goText(`${value}`), `${page}.number(${at}).String()`);
    case 'bytes':
      return equal(goBytes(`${value}`), `string(${page}.bytes(${at}))`);
    default:
      return equal(goText(`${value}`), `${page}.text(${at})`);
  }
}

function metadataOf({token, requiresLeader}: Request): string[] {
  const ofToken = token === undefined ? [] : ['"token"', typeof token === 'string' ? goText(token) : token.name];
  return [...ofToken, ...(requiresLeader === true ? ['"hasleader"', '"true"'] : [])];
}

/** `error`: a Go expression. */
function assertion(error: string, expected: Result | undefined): string {
  if (expected?.kind === 'ok') return `require.NoError(t, ${error})`;
  if (expected?.kind === 'rejected') return `require.ErrorContains(t, ${error}, ${goText(expected.error)})`;
  return `t.Log("this may fail:", ${error})`;
}

function factAssertion({path, kind, value}: Fact, response: string): string {
  const field = path.reduce<string>((above, part) => {
    if (typeof part === 'number') return `${above}[${part}]`;
    // The members of a oneof have only getters.
    return part.startsWith('response_') ? `${above}.Get${goName(part)}()` : `${above}.${goName(part)}`;
  }, response);
  const literal = (one: Plain, write: (text: string) => string = String): string => {
    const variable = variableOf(one);
    return variable === undefined ? write(`${one}`) : goVariable(variable);
  };
  const bytes = (one: Plain): string => literal(one, (text) => `[]byte(${goBytes(text)})`);
  const list = (write: (one: Plain) => string): string => (value as readonly Plain[]).map(write).join(', ');
  const lines = (): string => `[]string{${list((one) => literal(one, goBytes))}}`;
  switch (kind) {
    case 'count':
      return `require.Len(t, ${field}, ${value})`;
    case 'presence':
      return `require.${value === true ? 'NotNil' : 'Nil'}(t, ${field})`;
    case 'bool':
      return `require.${value === true ? 'True' : 'False'}(t, ${field})`;
    case 'number':
      return `require.EqualValues(t, ${literal(value)}, ${field})`;
    case 'string':
      return `require.Equal(t, ${literal(value, goText)}, ${field})`;
    case 'bytes':
      return `require.Equal(t, ${variableOf(value) ? `string(${bytes(value)})` : goBytes(`${value}`)}, string(${field}))`;
    case 'members':
      return `require.ElementsMatch(t, ${lines()}, c.members(${field}))`;
    case 'leases':
      return `require.ElementsMatch(t, []int64{${list((one) => literal(one))}}, c.leases(${field}))`;
    case 'keys':
      return `require.ElementsMatch(t, [][]byte{${list(bytes)}}, ${field})`;
    case 'events':
      return `require.Equal(t, ${lines()}, ${response})`;
  }
}
