// library/run/case-intermediary.ts: the client or proxy of etcd through which the clients of a case connect. All that it
// does follows from inputs of the journal, so a replay needs nothing else.

import {hostOf} from '../../base/address.ts';
import {InputError} from '../../base/input-error.ts';
import {Intermediary, type IntermediaryOptions} from '../../cluster/clients/intermediary/intermediary.ts';
import {throughSchema} from '../../cluster/clients/intermediary/through-schema.ts';
import {LOOK_EVERY_US, type Phases} from '../../cluster/control/end/phases.ts';
import type {Probe} from '../../cluster/control/end/probe.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {INTERMEDIARIES, type Through} from '../../history/through.ts';
import type {CaseOptions} from '../api/case.ts';

/** The option of a case as a plan has it. Throws InputError. */
export function throughOf({through}: Pick<CaseOptions, 'through'>, place = 'cluster'): Through | undefined {
  if (through === undefined) return undefined;
  const {flags, ...rest} = typeof through === 'string' ? {program: through, flags: undefined} : {...through};
  const texts = Object.entries(flags ?? {}).map(([name, value]) => [name, String(value)]);
  const parsed = throughSchema.safeParse({...rest, ...(texts.length > 0 && {flags: Object.fromEntries(texts)})});
  if (parsed.success && typeof (flags ?? {}) === 'object') return parsed.data;
  throw new InputError(
    `${place}: through: use one of ${INTERMEDIARIES.join(', ')}, or {program: 'grpc-proxy', flags: {'max-send-bytes': 1000}}`,
  );
}

export class CaseIntermediary {
  readonly process: Intermediary;
  /** What is demanded of it at the end of the case is decided. */
  isFinished = false;
  private readonly port: ClusterPort;
  private readonly members: readonly string[];

  /** Throws InputError. */
  constructor(port: ClusterPort, options: IntermediaryOptions) {
    this.port = port;
    this.members = options.members;
    this.process = new Intermediary(port, {...options, firstCaller: 0});
  }

  /** Where a client connects in place of these members. Those of a second cluster are reached directly. */
  endpointsFor(endpoints: readonly string[]): string[] {
    const {port, process} = this;
    return endpoints.map((one) =>
      port.historyOf(one).recorder === port.recorder ? process.addressOf(hostOf(one)) : one,
    );
  }

  /** False: the case has replaced or stopped all members that it was given. */
  get hasMember(): boolean {
    return this.port.serving.some((name) => this.members.includes(name));
  }

  /** The faults have ended. Once the members have made progress, the same is demanded of it. */
  finishAfter(probe: Probe): void {
    this.process.heal();
    this.play(this.phases(probe));
  }

  private *phases(probe: Probe): Phases {
    while (!probe.isMet()) yield {untilUs: this.port.nowUs() + LOOK_EVERY_US};
    if (probe.proven.some((name) => this.members.includes(name))) yield* this.process.finish();
    this.isFinished = true;
  }

  /** In events of the simulation, because the judge of a case takes no part in a replay. */
  private play(phases: Phases): void {
    const {port} = this;
    const next = phases.next(true);
    if (next.done === true) return;
    const {untilUs, unless} = next.value;
    const wait = (): void =>
      void port.at(Math.min(untilUs, port.nowUs() + LOOK_EVERY_US), () =>
        port.nowUs() >= untilUs || unless?.() === true ? this.play(phases) : wait(),
      );
    wait();
  }
}
