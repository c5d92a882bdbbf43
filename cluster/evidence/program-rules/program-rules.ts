// cluster/evidence/program-rules/program-rules.ts: judges the user's programs by their requests. It only listens, so it
// changes no run. Guarantee: its memory does not grow with the length of a session.
import type {Finding} from '../../../history/findings/finding.ts';
import type {Operation} from '../../../history/operation.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {ClientCalls, type JudgedCall} from './client-calls.ts';
import {Locks} from './locks.ts';
import {Outages} from './outages.ts';
import {ProgramClient, Recent} from './program-client.ts';

/** More of one rule would only repeat the same mistake. */
const FINDINGS_OF_RULE_MAX = 3;
/** All connections whose process is not known. */
const UNKNOWN_PROCESS = -1;

export class ProgramRules {
  readonly locks = new Locks();
  /** False: the program only passes on etcdsim's own requests, whose mistakes are deliberate. */
  isOfUser = true;
  private readonly nowUs: () => number;
  private readonly operations: () => readonly Operation[];
  private readonly byProcess = new Recent<number, ClientCalls>();
  private readonly byConnection = new Map<number, ClientCalls>();
  /** The processes outside the simulation whose end will be told. */
  private readonly living = new Set<number>();

  /** `operations`: of all clients, as far as they are recorded. */
  constructor(nowUs: () => number, operations: () => readonly Operation[]) {
    this.nowUs = nowUs;
    this.operations = operations;
  }

  /** `name`: of the machine of a Go program. */
  joined(c: number, process = UNKNOWN_PROCESS, name?: string): ClientCalls {
    const calls = this.byProcess.getOrInsertComputed(
      process,
      () => new ClientCalls(new ProgramClient(name, this.nowUs), this.locks, this.operations),
    );
    this.byConnection.set(c, calls);
    calls.client.connectionCount++;
    if (name === undefined) calls.client.endedUs = undefined;
    const clients = name === undefined ? [] : [...this.byProcess.values()].map(({client}) => client);
    if (clients.some((other) => other.name !== name)) for (const client of clients) client.replica = client.name;
    return calls;
  }

  /** The machine from which this connection comes. */
  replicaOf(c: number): string | undefined {
    return this.byConnection.get(c)?.client.name;
  }

  follow(c: number, method: Method, member: string): JudgedCall {
    const calls = this.byConnection.get(c) ?? this.joined(c);
    const call = calls.follow(method, member);
    // If several processes look like one, the end of one of them looks like a lost connection.
    const isKnown = calls !== this.byProcess.get(UNKNOWN_PROCESS);
    return {
      sent: call.sent,
      received: (message) => {
        calls.client.answered();
        call.received(message);
      },
      ended: (end) => call.ended(end === 'lost' && !isKnown ? undefined : end),
    };
  }

  closed(c: number): void {
    const client = this.byConnection.get(c)?.client;
    this.byConnection.delete(c);
    if (client === undefined || --client.connectionCount > 0 || client.name !== undefined) return;
    // As long as nothing else is known, a process without a connection counts as ended.
    if (![...this.living].some((process) => this.byProcess.get(process)?.client === client))
      client.endedUs ??= this.nowUs();
  }

  followed(process: number, hasEnded: boolean): void {
    if (!hasEnded) this.living.add(process);
    else if (this.living.delete(process)) this.ended(process);
  }

  /** A process has ended, or is asked to. */
  ended(process: number): void {
    const client = this.byProcess.get(process)?.client;
    if (client !== undefined) client.endedUs ??= this.nowUs();
  }

  judge(timeline: readonly TimelineEvent[]): Finding[] {
    if (this.byProcess.size === 0 || !this.isOfUser) return [];
    const outages = new Outages(timeline);
    const counts = new Map<string, number>();
    // Several watches of one key can have the same fate.
    const said = new Set<string>();
    return [...this.byProcess.values()]
      .flatMap((calls) => calls.judge(outages))
      .sort((a, b) => (a.atUs ?? 0) - (b.atUs ?? 0))
      .filter(({message}) => !said.has(message) && said.add(message))
      .filter(({rule}) => (counts.set(rule, (counts.get(rule) ?? 0) + 1).get(rule) ?? 0) <= FINDINGS_OF_RULE_MAX);
  }
}
