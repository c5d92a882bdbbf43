// cluster/control/end/probe.ts: the demand for progress in a run that has no clients of its own for it. Each voter that runs must complete a write and
// a read, if a quorum of its member list runs. The lists come from the members, because a case may change them with any call.
import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {excused} from '../../../history/findings/excuse.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {MemberMessage} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import type {ClusterPort} from '../../port.ts';
import {ownListOf, type ProbeAnswer, type ProbedMember, probeMember} from './probe-requests.ts';
import {busyComputer, type ProgressDemand, wholeSeconds} from './run-end.ts';

const AGAIN_US = 200_000;

/** Plain data, because a journal has it. */
export interface ProbeSpec {
  /** Members that were started, and not paused on purpose. */
  readonly members: readonly ProbedMember[];
  /** The cluster has at most this many voters. It decides if no member shows its list. */
  readonly voterCountMax: number;
  readonly limitUs: number;
}

type Lists = ReadonlyMap<string, readonly MemberMessage[]>;

export class Probe implements ProgressDemand {
  readonly limitUs: number;
  /** Voters that must make progress, and learners that must follow them, as of the last look. */
  voters: readonly string[] = [];
  learners: readonly string[] = [];
  private readonly answers = new Map<string, ProbeAnswer>();
  private isDone = false;
  private readonly port: ClusterPort;
  private readonly spec: ProbeSpec;

  constructor(port: ClusterPort, spec: ProbeSpec) {
    this.port = port;
    this.spec = spec;
    this.limitUs = spec.limitUs;
    port.host('end-of-run').spawn('probe', (env) => this.run(env));
  }

  isMet(): boolean {
    return this.isDone;
  }

  /** Members that have completed a write and a read. */
  get proven(): readonly string[] {
    return [...this.answers].flatMap(([name, {kind}]) => (kind === 'done' ? [name] : []));
  }

  missed(): Finding | undefined {
    const {port} = this;
    const member = this.voters.find((name) => this.isOpen(name) && this.isRunning(name));
    if (member === undefined) return undefined;
    const answer = this.answers.get(member);
    const {request, error} = answer?.kind === 'failed' ? answer : {request: 'write' as const, error: undefined};
    const facts = {member, request, error, seconds: wholeSeconds(this.limitUs), ...port.place()};
    return excused(finding('member-without-progress', facts), busyComputer(port));
  }

  private isOpen(name: string): boolean {
    return (this.answers.get(name)?.kind ?? 'failed') === 'failed';
  }

  private isRunning(name: string): boolean {
    const {kind} = this.port.stateOf(name);
    return kind === 'serving' || kind === 'starting';
  }

  private *run(env: Env): Fiber<void> {
    for (;;) {
      yield* this.look(env);
      const open = this.spec.members.filter(({name}) => this.voters.includes(name) && this.isOpen(name));
      for (const member of open) this.answers.set(member.name, yield* probeMember(env, member));
      if (!this.voters.some((name) => this.isOpen(name))) break;
      yield* sleepUs(env.clock, AGAIN_US);
    }
    this.isDone = true;
  }

  private *look(env: Env): Fiber<void> {
    const {port, spec} = this;
    const lists = new Map<string, readonly MemberMessage[]>();
    for (const member of spec.members) {
      if (port.stateOf(member.name).kind !== 'serving') continue;
      const list = yield* ownListOf(env, member, port.recorder.root);
      if (list !== undefined) lists.set(member.name, list);
    }
    const running = spec.members.map(({name}) => name).filter((name) => this.isRunning(name));
    if (lists.size === 0) {
      this.voters = running.length * 2 > spec.voterCountMax ? running : [];
      return;
    }
    const roles = running.map((name) => ({name, role: this.roleOf(name, lists, running)}));
    this.voters = roles.flatMap(({name, role}) => (role === 'voter' ? [name] : []));
    this.learners = roles.flatMap(({name, role}) => (role === 'learner' ? [name] : []));
  }

  /** Undefined: it is in no list, like a proxy or a removed member, or its cluster has no quorum. */
  private roleOf(name: string, lists: Lists, running: readonly string[]): 'voter' | 'learner' | undefined {
    const list = lists.get(name) ?? [...lists.values()].find((one) => this.entryOf(name, one) !== undefined) ?? [];
    const own = this.entryOf(name, list);
    if (own === undefined) return undefined;
    const present = running.filter((other) => {
      // A machine with the URL of a voter may run another cluster, which does not list this member.
      const isSame = lists.get(other)?.some(({id}) => id === own.id) ?? true;
      return isSame && this.entryOf(other, list)?.isLearner === false;
    });
    if (present.length * 2 <= list.filter(({isLearner}) => !isLearner).length) return undefined;
    return own.isLearner ? 'learner' : 'voter';
  }

  private entryOf(name: string, list: readonly MemberMessage[]): MemberMessage | undefined {
    const urls = [this.port.urls(name).peerUrl, this.port.otherPeerUrl(name)];
    return list.find(({peerUrls}) => peerUrls.some((url) => urls.includes(url)));
  }
}
