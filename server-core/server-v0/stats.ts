// server-core/server-v0/stats.ts: what a member of etcd 0.4 counts of raft's appends. etcd 0.4: server/raft_server_stats.go, raft_follower_stats.go. Latencies are zero, as in
// newer members here.
import type {ByteString} from '../../base/byte-string.ts';
import type {Clock} from '../../base/env/env.ts';
import {AppendRate, durationText, followerJson, timeText} from '../v2api/raft-stats.ts';
import {goJsonString} from '../v2store/go-json.ts';

interface Counts {
  success: number;
  fail: number;
}

export class Etcd0Stats {
  private readonly clock: Clock;
  private readonly name: ByteString;
  private readonly startedUs: number;
  private readonly sentRate = new AppendRate();
  private readonly receivedRate = new AppendRate();
  private readonly followers = new Map<ByteString, Counts>();
  /** As of the last append in either direction; a member without others never has one. */
  private state: '' | 'leader' | 'follower' = '';
  private leader: ByteString = '';
  private ledSinceUs: number;

  constructor(clock: Clock, name: ByteString) {
    this.clock = clock;
    this.name = name;
    this.startedUs = clock.wallUs();
    this.ledSinceUs = this.startedUs;
  }

  private follow(leader: ByteString): void {
    if (this.leader === leader) return;
    this.leader = leader;
    this.ledSinceUs = this.clock.wallUs();
  }

  received(leader: ByteString, sizeBytes: number): void {
    this.state = 'follower';
    this.follow(leader);
    this.receivedRate.add(this.clock.wallUs(), sizeBytes);
  }

  sent(sizeBytes: number): void {
    this.state = 'leader';
    this.follow(this.name);
    this.sentRate.add(this.clock.wallUs(), sizeBytes);
  }

  replied(follower: ByteString, result: keyof Counts): void {
    const counts = this.followers.get(follower);
    // The first reply only adds the follower.
    if (counts === undefined) this.followers.set(follower, {success: 0, fail: 0});
    else counts[result]++;
  }

  joined(follower: ByteString): void {
    if (follower !== this.name) this.followers.set(follower, {success: 0, fail: 0});
  }

  removed(follower: ByteString): void {
    this.followers.delete(follower);
  }

  /** The body of /v2/stats/self. */
  selfJson(isLeader: boolean): string {
    const {clock, startedUs, ledSinceUs, sentRate, receivedRate, name, state} = this;
    if (isLeader) this.leader = name;
    const nowUs = clock.wallUs();
    const leaderInfo =
      `"leader":${goJsonString(this.leader)},"uptime":"${durationText(nowUs - ledSinceUs)}",` +
      `"startTime":"${timeText(ledSinceUs)}"`;
    return (
      `{"name":${goJsonString(name)},"state":"${state}","startTime":"${timeText(startedUs)}","leaderInfo":{${leaderInfo}},` +
      `"recvAppendRequestCnt":${receivedRate.count}${receivedRate.fields(nowUs, 'recv')},` +
      `"sendAppendRequestCnt":${sentRate.count}${sentRate.fields(nowUs, 'send')}}`
    );
  }

  /** The body of /v2/stats/leader. */
  leaderJson(): string {
    const shown = [...this.followers.keys()].sort().map((follower) => {
      const {success = 0, fail = 0} = this.followers.get(follower) ?? {};
      return followerJson(follower, success, fail);
    });
    return `{"leader":${goJsonString(this.name)},"followers":{${shown.join(',')}}}`;
  }
}
