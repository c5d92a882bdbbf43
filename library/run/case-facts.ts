// library/run/case-facts.ts: what the end of a run and its judge must know, and a plan says in advance. A case shows it only by what it did.

import {InputError} from '../../base/input-error.ts';
import type {FinishedRun} from '../../cluster/control/end/judge.ts';
import type {ProbeSpec} from '../../cluster/control/end/probe.ts';
import {type CommandLine, commonTokenTtlUs, storeCheckpoints} from '../../cluster/control/end/promised-settings.ts';
import {rejectedWithoutReason} from '../../cluster/control/end/rejected-writes.ts';
import {hasV3Discovery} from '../../cluster/control/members/discovery-flag.ts';
import type {ClusterPort, StartSpec} from '../../cluster/port.ts';
import {configOfFlags} from '../../cluster/setup/start-flags.ts';
import type {ClusterEvent} from '../../history/cluster-log.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import type {JournalEntry} from '../journal/inputs.ts';

/** Longer than members wait for each other in the initial corruption check, or a leader for the receiver of a snapshot. */
const PROGRESS_US = 60_000_000;
/** A case may choose any election timeout, so the limit has room for this many in addition. */
const ELECTIONS = 10;
/** etcd's defaults. */
const TICK_MS = 100;
const ELECTION_TICKS = 10;

type NamedLine = CommandLine & {readonly name: string};

export class CaseFacts {
  /** By member of the cluster under test: how it was started last. */
  readonly started = new Map<string, StartSpec>();
  /** Members that the case has paused itself, and not resumed. */
  readonly paused = new Set<string>();
  /** A member was started with v3 discovery. It writes to the service, and no history has that. */
  hasRegistrations = false;
  private readonly starts: (StartSpec & {readonly name: string})[] = [];
  private readonly machines = new Set<string>();
  private resumedUs = 0;
  private hasForeignData = false;
  private readonly port: ClusterPort;

  constructor(port: ClusterPort, journal: readonly JournalEntry[]) {
    this.port = port;
    for (const {atUs, input} of journal) {
      if (['load-snapshot', 'write-file', 'damage-value'].includes(input.do)) this.hasForeignData = true;
      if (input.do === 'start' && input.spec.isOther === true) this.hasForeignData = true;
      if (input.do === 'start' && hasV3Discovery(input.spec)) this.hasRegistrations = true;
      if (input.do === 'add-machine') this.machines.add(input.member);
      if (input.do === 'start' && input.spec.isOther === true) this.machines.delete(input.member);
      else if (input.do === 'start') {
        this.machines.add(input.member);
        this.started.set(input.member, input.spec);
        this.starts.push({...input.spec, name: input.member});
        this.paused.delete(input.member);
      }
      if (input.do === 'signal' && input.signal === 'SIGSTOP') this.paused.add(input.member);
      if (input.do === 'signal' && input.signal === 'SIGCONT' && this.paused.delete(input.member))
        this.resumedUs = atUs;
    }
  }

  get probe(): ProbeSpec {
    const added = this.port.recorder.calls.filter(({method}) => method === 'Cluster/MemberAdd');
    return {
      members: [...this.started]
        .filter(([name]) => !this.paused.has(name))
        .map(([name, {release}]) => ({name, isV2Only: isV2Only(release)})),
      voterCountMax: this.machines.size + added.length,
      limitUs: PROGRESS_US + ELECTIONS * this.settings().electionUs,
    };
  }

  /** What the flags of all starts promise. */
  promises(): Pick<FinishedRun, 'leaseCheckpoints' | 'tokenTtlUs'> {
    const {lines, electionUs} = this.settings();
    const hasUsers = this.port.recorder.calls.some(({method}) => method === 'Auth/AuthEnable');
    return {
      leaseCheckpoints: lines !== undefined && storeCheckpoints(lines) ? {electionUs} : undefined,
      tokenTtlUs: lines !== undefined && hasUsers ? commonTokenTtlUs(lines) : undefined,
    };
  }

  /** Requests that were rejected below the limits of all starts. */
  rejections(hasHistory: boolean): Finding[] {
    const {port} = this;
    const members = this.settings().lines?.map((line) => ({
      ...line,
      databaseBytesMax: port.databaseBytesMax(line.name),
    }));
    const isRaised = port.recorder.calls.some(
      ({method, request}) => method === 'Maintenance/Alarm' && request['action'] === 'activate',
    );
    // From outside, the size of a database is seen only now and then.
    const mayHaveAlarm = isRaised || !hasHistory || this.hasForeignData || port.inside === undefined;
    return members === undefined ? [] : rejectedWithoutReason(port, members, mayHaveAlarm);
  }

  /** `lines` is undefined if a command line cannot be read: real members may have flags that the simulation does not. */
  private settings(): {readonly lines: readonly NamedLine[] | undefined; readonly electionUs: number} {
    try {
      const configs = this.starts.map(({name, release, flags}) => ({...configOfFlags(release, flags), name, release}));
      const timeoutsMs = configs.map(({tickMs = TICK_MS, electionTicks = ELECTION_TICKS}) => tickMs * electionTicks);
      const lines = configs.map(({name, release, flags = {}}) => ({name, release, flags}));
      // Throws for a flag that is not simulated.
      for (const {release, flags} of lines) qualifyFlags(release, flags);
      return {
        lines,
        electionUs: Math.max(0, ...timeoutsMs) * 1_000,
      };
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      return {lines: undefined, electionUs: TICK_MS * ELECTION_TICKS * 1_000};
    }
  }

  /** Since when nothing has disturbed the monitors of versions; undefined: a member is still paused, or they have other intervals. */
  get calmFromUs(): number | undefined {
    const isChanged = this.starts.some(({flags}) =>
      Object.keys(flags).some((name) => name.endsWith('downgrade-check-time')),
    );
    if (this.paused.size > 0 || isChanged) return undefined;
    const {timeline} = this.port.recorder;
    return timeline.reduce(
      (us, event) => (event.kind === 'fault' ? Math.max(us, event.untilUs ?? this.port.nowUs()) : us),
      this.resumedUs,
    );
  }

  /** The entry that ends a downgrade job does not say who wanted that, but the calls of the case do. */
  withCancels(event: ClusterEvent): ClusterEvent {
    if (event.kind !== 'downgrade' || event.enabled) return event;
    const isAsked = this.port.recorder.calls.some(
      ({method, request, callUs, returnUs = Number.POSITIVE_INFINITY, outcome}) =>
        method === 'Maintenance/Downgrade' &&
        request['action'] === 'cancel' &&
        callUs <= event.atUs &&
        (returnUs >= event.atUs || outcome.kind !== 'ok'),
    );
    return isAsked ? {...event, by: 'request'} : event;
  }
}
