// cluster/evidence/program-rules/outages.ts: when a client could not expect the cluster, or one member, to serve it.
import type {TimelineEvent} from '../../../history/timeline.ts';

type Span = readonly [fromUs: number, untilUs: number];

/** Spans may overlap. */
function coveredUs(spans: readonly Span[], fromUs: number, untilUs: number): number {
  let [sum, reachedUs] = [0, fromUs];
  for (const [beginUs, endUs] of spans.toSorted((a, b) => a[0] - b[0])) {
    const lengthUs = Math.min(endUs, untilUs) - Math.max(beginUs, reachedUs);
    if (lengthUs <= 0) continue;
    sum += lengthUs;
    reachedUs = Math.min(endUs, untilUs);
  }
  return sum;
}

const FOR_EVER = Number.POSITIVE_INFINITY;

export class Outages {
  private readonly faults: Span[] = [];
  private readonly leaderless: Span[] = [];
  /** By member: it answers nothing, or has no leader, and no connection is closed. */
  private readonly silences = new Map<string, Span[]>();

  constructor(timeline: readonly TimelineEvent[]) {
    const events = timeline.toSorted((a, b) => a.atUs - b.atUs);
    const members = new Set(events.flatMap((event) => (event.kind === 'start' ? [event.member] : [])));
    const leaders = new Set<string>();
    const poweredOff = new Map<string, number>();
    let leaderlessFromUs: number | undefined = 0;
    for (const event of events) {
      if (event.kind === 'fault') this.addFault(event, members);
      if (event.kind === 'stop' && event.how === 'power-off') poweredOff.set(event.member, event.atUs);
      if (event.kind === 'start') {
        this.addSilence(event.member, [poweredOff.get(event.member) ?? event.atUs, event.atUs]);
        poweredOff.delete(event.member);
      }
      if (event.kind === 'role' && event.role === 'leader') leaders.add(event.member);
      else if (event.kind === 'role' || event.kind === 'stop') leaders.delete(event.member);
      if (leaders.size === 0) leaderlessFromUs ??= event.atUs;
      else if (leaderlessFromUs !== undefined) {
        this.leaderless.push([leaderlessFromUs, event.atUs]);
        leaderlessFromUs = undefined;
      }
    }
    if (leaderlessFromUs !== undefined) this.leaderless.push([leaderlessFromUs, FOR_EVER]);
    for (const [member, fromUs] of poweredOff) this.addSilence(member, [fromUs, FOR_EVER]);
  }

  private addFault(event: Extract<TimelineEvent, {kind: 'fault'}>, all: ReadonlySet<string>): void {
    const {fault, partition, atUs, untilUs = FOR_EVER} = event;
    this.faults.push([atUs, untilUs]);
    // Replicas of the program are targets too.
    const members = event.members.filter((name) => all.has(name));
    if (fault !== 'pause' && fault !== 'silence-member' && partition?.shape !== 'isolate') return;
    // A paused leader keeps its role, also if no other member can take over.
    if (2 * members.length >= all.size) this.leaderless.push([atUs, untilUs]);
    for (const member of members) this.addSilence(member, [atUs, untilUs]);
  }

  private addSilence(member: string, span: Span): void {
    const spans = this.silences.getOrInsert(member, []);
    spans.push(span);
  }

  /** The time without a fault and with a leader. */
  calmUs(fromUs: number, untilUs: number): number {
    return untilUs - fromUs - coveredUs([...this.faults, ...this.leaderless], fromUs, untilUs);
  }

  /** The time in which this member was of no use, while the others had a leader. */
  uselessUs(member: string, fromUs: number, untilUs: number): number {
    const all = [...(this.silences.get(member) ?? []), ...this.leaderless];
    return coveredUs(all, fromUs, untilUs) - coveredUs(this.leaderless, fromUs, untilUs);
  }
}
