// explain/script/write-script.ts: makes a script from the transcript of a run. Calls that overlapped follow each
// other in the order of their responses, and only those faults remain that a shell can cause.

import {canChange, onlyReads, rpcNameOf, serviceOf} from '../../base/rpcs.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {
  RawConnection,
  TranscribedCall,
  TranscribedPage,
  TranscribedStart,
  Transcript,
} from '../../cluster/control/members/transcript.ts';
import type {StartSpec} from '../../cluster/port.ts';
import type {Fields} from '../../cluster/protocol/generator/bindings.ts';
import {sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isIntermediary, type Through} from '../../history/through.ts';
import {ChosenValues} from '../script/chosen-values.ts';
import {faultActions, isolations} from '../script/fault-actions.ts';
import {gatewayResponse, rpcAt} from '../script/gateway-paths.ts';
import {plainRequest, plainResponse, valueAt} from '../script/messages.ts';
import {type Action, CALL_US, idOf, PROXY, type Request} from '../script/script.ts';

/** The machines from which etcdsim only looks at the cluster, and those from which it also operates it. */
const OBSERVERS: readonly string[] = ['status', 'end', 'end-of-run', 'final-read'];
const OPERATORS: readonly string[] = ['operator', 'tools', 'faults'];
/** They end by themselves, so they are like any call. */
const FINITE_STREAMS = /\/(?:RangeStream|Snapshot)$/;
/** A shorter time between two actions is that of the network. */
const PAUSE_US_MIN = 50_000;

/** Reads of users go through the log, and those of leases to the leader, so a script treats them like writes. */
const isPlainRead = (rpc: string): boolean => onlyReads(rpc) && !['Auth', 'Lease'].includes(serviceOf(rpc));
const isFailedChangeOfMembers = ({method, failure}: TranscribedCall): boolean =>
  failure !== undefined && canChange(rpcNameOf(method), 'members');
/** They name files or addresses of the simulated machines. */
const FLAGS_OF_MACHINES = /-file$|-urls$|tls|cert|^discovery|^auth-token$|^log-outputs?$|^logger$/;

/** Actions are written in the order of `endUs`, because they use the variables of earlier ones. */
interface Timed {
  readonly beginUs: number;
  readonly endUs: number;
  readonly write: () => readonly Action[];
}

/** A plan keeps its faults and pages by itself. */
type Runner = 'shell' | 'plan';

/** What the run has done until that time. Without `proxy`, each request goes to the member that its caller has meant. */
export function writeScript(
  record: RunRecord,
  transcript: Transcript,
  untilUs: number,
  runner: Runner,
  proxy?: Through,
): Action[] {
  return new ScriptWriter(record, transcript, runner, proxy).write(untilUs);
}

class ScriptWriter {
  private readonly record: RunRecord;
  private readonly transcript: Transcript;
  private readonly runner: Runner;
  private readonly proxy: Through | undefined;
  private readonly values: ChosenValues;
  /** The members that must find a leader again before they can be relied on. */
  private unsettled = new Set<string>();
  private streamCount = 0;

  constructor(record: RunRecord, transcript: Transcript, runner: Runner, proxy: Through | undefined) {
    this.proxy = proxy;
    this.runner = runner;
    this.record = record;
    this.transcript = transcript;
    this.values = new ChosenValues(record.members);
  }

  write(untilUs: number): Action[] {
    const {starts, calls} = this.transcript;
    const founders = starts.filter(
      ({member, spec}, at) =>
        spec.initialClusterState === 'new' && starts.findIndex((one) => one.member === member) === at,
    );
    const initial = founders.map(({member}) => member);
    this.values.learnIds(initial, calls);
    const later = starts.filter((one) => !founders.includes(one));
    const timed = [
      // A restart can begin in the microsecond in which the process has ended.
      ...this.stops(),
      ...later.map((start) => this.start(start)),
      ...calls.flatMap((one) => this.call(one)),
      ...(this.runner === 'shell' ? this.ofShell() : []),
    ]
      .filter(({beginUs}) => beginUs <= untilUs)
      .toSorted((a, b) => a.endUs - b.endUs);
    const actions: Action[] = [
      {do: 'start', starts: founders.map(({member, spec}) => ({member, spec: portable(spec)}))},
      ...initial.map((member) => ({do: 'identify', member, variable: idOf(member)}) as const),
      ...this.leadership(initial, timed[0]?.endUs ?? 0),
      ...(this.proxy === undefined ? [] : [{do: 'start-proxy', through: this.proxy, members: initial} as const]),
    ];
    // etcd rejects a change of members for a while after the start, and one that has failed in the run is not repeated.
    const needsAge = this.runner === 'shell' && calls.some(isFailedChangeOfMembers);
    let lastUs = needsAge ? 0 : (timed[0]?.beginUs ?? 0);
    for (const {beginUs, endUs, write} of timed) {
      const span = this.runner === 'plan' ? {span: {beginUs, endUs}} : {};
      actions.push(...pauseOf(beginUs - lastUs), ...write().map((action) => ({...action, ...span})));
      lastUs = endUs;
    }
    return withJoinedStarts([...actions, ...pauseOf(Math.min(untilUs, this.record.statistics.simulatedUs) - lastUs)]);
  }

  private leadership(among: readonly string[], atUs: number): Action[] {
    const elected = this.record.timeline.flatMap((one) => (one.kind === 'role' && one.role === 'leader' ? [one] : []));
    const leader = elected.findLast((one) => one.atUs <= atUs) ?? elected[0];
    return among.length > 1 && leader !== undefined && among.includes(leader.member)
      ? [{do: 'lead', member: leader.member, among}]
      : [];
  }

  private disturbing(atUs: number, action: Action): Timed {
    const write = (): Action[] => {
      this.unsettled = new Set(this.record.members);
      return [action];
    };
    return {beginUs: atUs, endUs: atUs, write};
  }

  private start({atUs, member, spec}: TranscribedStart): Timed {
    return this.disturbing(atUs, {do: 'start', starts: [{member, spec: portable(spec)}]});
  }

  private stops(): Timed[] {
    return this.record.timeline.flatMap((event) => {
      if (event.kind !== 'stop' || event.how === 'panic' || isIntermediary(event.member)) return [];
      const signal = event.how === 'stop' ? 'SIGTERM' : 'SIGKILL';
      return [this.disturbing(event.atUs, {do: 'stop', member: event.member, signal})];
    });
  }

  private ofShell(): Timed[] {
    return [
      ...faultActions(this.record).map(({atUs, action}) =>
        // A member without a quorum would never be ready.
        (action.do === 'cut' && action.links.length > 0) || (action.do === 'signal' && action.signal === 'SIGSTOP')
          ? {beginUs: atUs, endUs: atUs, write: () => [action]}
          : this.disturbing(atUs, action),
      ),
      ...(this.proxy === undefined ? [] : isolations(this.record)).map(({atUs, action}) => ({
        beginUs: atUs,
        endUs: atUs,
        write: () => [action],
      })),
      ...this.transcript.pages.flatMap((page) => this.page(page)),
      ...this.transcript.connections.map(({atUs, ...sent}) => ({
        beginUs: atUs,
        endUs: atUs,
        write: () => [{do: 'connect', ...sent, sends: sent.sends.map(withOwnUrl)} as const],
      })),
    ];
  }

  private page({purpose, member, through, atUs, request, response, rest = ''}: TranscribedPage): Timed[] {
    const {method, path, headers = {}, body = ''} = request;
    const gatewayRpc = rpcAt(path);
    const isEndless = gatewayRpc !== undefined && sharedCodec().rpc(gatewayRpc).streaming;
    if (purpose === 'aside' || (isEndless && gatewayRpc !== 'Lease/LeaseKeepAlive')) return [];
    const write = (): Action[] => {
      const sent = {
        member: this.proxy !== undefined && through !== undefined ? PROXY : member,
        headers: Object.fromEntries(Object.entries(headers).map(([name, text]) => [name, this.values.inText(text)])),
        body: this.values.inText(body),
      };
      const isAnswered = gatewayRpc !== undefined && response?.status === 200;
      const binds = isAnswered
        ? this.values.bind(gatewayRpc, gatewayResponse(gatewayRpc, response.body + rest))
        : undefined;
      const waits = isAnswered && !isPlainRead(gatewayRpc) && this.unsettled.delete(member);
      return [
        ...(waits ? [{do: 'await', member} as const] : []),
        {do: 'http', ...sent, method, path, gatewayRpc, binds},
      ];
    };
    return [{beginUs: atUs, endUs: response?.atUs ?? atUs, write}];
  }

  private call(call: TranscribedCall): Timed[] {
    const {host, method, requests, responses} = call;
    const rpc = rpcNameOf(method);
    const codec = sharedCodec();
    if (OBSERVERS.includes(host) || !codec.names.includes(rpc) || rpc.startsWith('Health/')) return [];
    // An operator asks and repeats until a step is done. Only its successes have changed something.
    const isStep = OPERATORS.includes(host) && (this.runner === 'plan' || call.purpose === 'aside');
    if (isStep && (isPlainRead(rpc) || responses.length === 0)) return [];
    if (rpc === 'Watch/Watch') return this.watchStream(call);
    const isCall = rpc === 'Lease/LeaseKeepAlive' || FINITE_STREAMS.test(rpc);
    // The other streams of responses only read.
    if (codec.rpc(rpc).streaming && !isCall) return [];
    return requests.map(({atUs, message}, at) => {
      const response = responses[at];
      const plain = response && plainResponse(method, response.message);
      return {beginUs: atUs, endUs: response?.atUs ?? atUs, write: () => this.unary(call, message, plain, atUs)};
    });
  }

  private unary(call: TranscribedCall, message: object, response: Fields | undefined, sentUs: number): Action[] {
    const request = this.requestOf(call, message);
    const {cancelledUs, failure} = call;
    const isGivenUp = this.runner === 'shell' && cancelledUs !== undefined && failure === undefined;
    if (response === undefined)
      return [{do: 'call', ...request, ...(isGivenUp && {timeoutUs: Math.min(CALL_US, cancelledUs - sentUs)})}];
    const {rpc} = request;
    const {member} = call;
    const binds = this.values.bind(rpc, response);
    // A write that reaches a member without a leader can be lost. A read at that moment may be what fails.
    const waits = !isPlainRead(rpc) && this.unsettled.delete(member);
    return [
      ...(waits ? [{do: 'await', member} as const] : []),
      {do: 'call', ...request, binds, revision: Number(valueAt(response, ['header', 'revision']) ?? 0)},
    ];
  }

  private watchStream(call: TranscribedCall): Timed[] {
    const stream = ++this.streamCount;
    const at = (atUs: number, write: Timed['write']): Timed => ({beginUs: atUs, endUs: atUs, write});
    const sent = call.requests.map(({atUs, message}) =>
      at(atUs, () => [{do: 'watch', stream, ...this.requestOf(call, message)}]),
    );
    const {cancelledUs} = call;
    return cancelledUs === undefined || sent.length === 0
      ? sent
      : [...sent, at(cancelledUs, () => [{do: 'close', stream}])];
  }

  private requestOf(
    {member: meant, through, method, token, requiresLeader}: TranscribedCall,
    message: object,
  ): Request {
    const member = this.proxy !== undefined && through !== undefined ? PROXY : meant;
    const rpc = rpcNameOf(method);
    const request = this.values.withVariables(rpc, plainRequest(method, message));
    const isOfClient = member === PROXY && this.proxy?.program === 'clientv3';
    return {member, ...(isOfClient && {meant}), rpc, request, token: this.values.tokenFor(token), requiresLeader};
  }
}

/** A real member would dial a URL that a peer names, so each becomes its own. */
const withOwnUrl = (part: RawConnection['sends'][number]): typeof part =>
  typeof part === 'string' ? part.replaceAll(/https?:\/\/[\w.-]+:\d+/g, '{url}') : part;

/** Long pauses mostly wait for a lease to end, which takes up to a second more on a busy computer. */
function pauseOf(us: number): Action[] {
  if (us < PAUSE_US_MIN) return [];
  const unitUs = us < SECOND_US ? PAUSE_US_MIN : SECOND_US;
  return [{do: 'sleep', us: Math.ceil(us / unitUs) * unitUs + (us < SECOND_US ? 0 : SECOND_US)}];
}

export function portable({flags, discovery: _discovery, clientUrls: _clientUrls, ...spec}: StartSpec): StartSpec {
  const own = Object.entries(flags).filter(([name]) => !FLAGS_OF_MACHINES.test(name.replace(/^.*:/, '')));
  // Without those flags, peers have no TLS.
  const initialCluster = spec.initialCluster.map((one) => ({...one, peerUrl: one.peerUrl.replace(/^https:/, 'http:')}));
  return {...spec, initialCluster, flags: Object.fromEntries(own)};
}

/** A start waits until its members serve, which they cannot do alone if they need each other for a quorum. */
function withJoinedStarts(actions: readonly Action[]): Action[] {
  const joined: Action[] = [];
  for (const action of actions) {
    const at = joined.findLastIndex((one) => one.do !== 'sleep');
    const last = joined[at];
    if (action.do !== 'start' || last?.do !== 'start') joined.push(action);
    else {
      const byMember = Map.groupBy([...last.starts, ...action.starts], ({member}) => member);
      joined[at] = {do: 'start', starts: [...byMember.values()].flatMap((starts) => starts.slice(-1))};
    }
  }
  return joined;
}
