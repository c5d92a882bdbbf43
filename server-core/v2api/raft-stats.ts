// server-core/v2api/raft-stats.ts: what a member counts of raft's appends, for /v2/stats/self and /v2/stats/leader. etcd: api/v2stats
// (stats/ up to 3.3). Sizes are those of the entries; sending takes no time here, so all latencies are zero.

import {fromUtf8Text} from '../../base/byte-string.ts';
import type {Clock} from '../../base/env/env.ts';
import type {MemberId} from '../../base/ids.ts';
import {formatId, NO_MEMBER} from '../../base/ids.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Message} from '../raftpb/types.ts';
import {goJsonString, goTime} from '../v2store/go-json.ts';

/** Appends that a rate is computed from. queueCapacity. */
const SAMPLES_MAX = 200;
/** The smallest latency of a follower that has received nothing: 1 << 63. */
const NO_MINIMUM = 2 ** 63;

/** The newest appends in one direction, each in the place of the oldest one. etcd: statsQueue. */
export class AppendRate {
  private readonly timesUs = new Float64Array(SAMPLES_MAX);
  private readonly sizesBytes = new Float64Array(SAMPLES_MAX);
  private sampleCount = 0;
  count = 0;

  add(atUs: number, sizeBytes: number): void {
    const place = this.count++ % SAMPLES_MAX;
    this.timesUs[place] = atUs;
    this.sizesBytes[place] = sizeBytes;
    if (this.sampleCount < SAMPLES_MAX) this.sampleCount++;
  }

  /** The JSON fields of the rates per second; none after a second without appends, or without a time between them. */
  fields(nowUs: number, name: string): string {
    const {count, sampleCount} = this;
    if (sampleCount === 0) return '';
    const places = Array.from({length: sampleCount}, (_, index) => (count - sampleCount + index) % SAMPLES_MAX);
    const [firstUs = 0, lastUs = 0] = [places[0], places.at(-1)].map((place = 0) => this.timesUs[place]);
    if (nowUs - lastUs > SECOND_US) {
      this.sampleCount = 0;
      return '';
    }
    const seconds = (lastUs - firstUs) / SECOND_US;
    if (seconds === 0) return '';
    const bytes = places.reduce((sum, place) => sum + (this.sizesBytes[place] ?? 0), 0);
    const bandwidth = bytes === 0 ? '' : `,"${name}BandwidthRate":${bytes / seconds}`;
    return `,"${name}PkgRate":${sampleCount / seconds}${bandwidth}`;
  }
}

export class RaftStats {
  private readonly clock: Clock;
  private readonly id: MemberId;
  private readonly startedUs: number;
  private readonly sentRate = new AppendRate();
  private readonly receivedRate = new AppendRate();
  /** Appends by follower. */
  private readonly successes = new Map<MemberId, number>();
  private readonly failures = new Map<MemberId, number>();
  private leader: MemberId = NO_MEMBER;
  private ledSinceUs: number;

  constructor(clock: Clock, id: MemberId) {
    this.clock = clock;
    this.id = id;
    this.startedUs = clock.wallUs();
    this.ledSinceUs = this.startedUs;
  }

  /** This member or another one leads, as its appends show. */
  follow(leader: MemberId): void {
    if (this.leader === leader) return;
    this.leader = leader;
    this.ledSinceUs = this.clock.wallUs();
  }

  sent(message: Message): void {
    if (message.type !== 'MsgApp') return;
    this.follow(this.id);
    this.sentRate.add(this.clock.wallUs(), sizeOf(message));
    this.successes.set(message.to, (this.successes.get(message.to) ?? 0) + 1);
  }

  received(message: Message): void {
    if (message.type !== 'MsgApp') return;
    this.follow(message.from);
    this.receivedRate.add(this.clock.wallUs(), sizeOf(message));
  }

  /** A message did not reach the member. */
  failed(id: MemberId): void {
    this.failures.set(id, (this.failures.get(id) ?? 0) + 1);
  }

  /** The body of /v2/stats/self. */
  selfJson(name: string): string {
    const {leader, id, clock, startedUs, ledSinceUs, sentRate, receivedRate} = this;
    const nowUs = clock.wallUs();
    const state = leader === id ? 'StateLeader' : 'StateFollower';
    const leaderInfo = [
      `"leader":"${leader === NO_MEMBER ? '' : formatId(leader)}"`,
      `"uptime":"${durationText(nowUs - ledSinceUs)}"`,
      `"startTime":"${timeText(ledSinceUs)}"`,
    ];
    return (
      `{"name":${goJsonString(fromUtf8Text(name))},"id":"${formatId(id)}","state":"${state}",` +
      `"startTime":"${timeText(startedUs)}","leaderInfo":{${leaderInfo.join(',')}},` +
      `"recvAppendRequestCnt":${receivedRate.count}${receivedRate.fields(nowUs, 'recv')},` +
      `"sendAppendRequestCnt":${sentRate.count}${sentRate.fields(nowUs, 'send')}}`
    );
  }

  /** The body of /v2/stats/leader. `followers`: all peers since the start. */
  leaderJson(followers: readonly MemberId[]): string {
    const shown = followers.toSorted().map((id) => {
      return followerJson(formatId(id), this.successes.get(id) ?? 0, this.failures.get(id) ?? 0);
    });
    return `{"leader":"${formatId(this.id)}","followers":{${shown.join(',')}}}`;
  }
}

function sizeOf({entries}: Message): number {
  let size = 0;
  for (const {data} of entries) size += data?.length ?? 0;
  return size;
}

/** A follower in /v2/stats/leader, with its numbers of appends. */
export function followerJson(name: string, success: number, fail: number): string {
  const minimum = success === 0 ? BigInt(NO_MINIMUM) : 0;
  const latency = `"current":0,"average":0,"standardDeviation":0,"minimum":${minimum},"maximum":0`;
  return `"${name}":{"latency":{${latency}},"counts":{"fail":${fail},"success":${success}}}`;
}

/** RFC 3339. */
export const timeText = (us: number): string => goTime(BigInt(us) * 1000n);

/** Go: time.Duration.String. */
export function durationText(us: number): string {
  if (us <= 0) return '0s';
  if (us < 1000) return `${us}µs`;
  if (us < SECOND_US) return `${us / 1000}ms`;
  const seconds = (us % (60 * SECOND_US)) / SECOND_US;
  const minutes = Math.floor(us / (60 * SECOND_US));
  if (minutes === 0) return `${seconds}s`;
  const hours = Math.floor(minutes / 60);
  return `${hours === 0 ? '' : `${hours}h`}${minutes % 60}m${seconds}s`;
}
