// cluster/evidence/program-rules/silence-rule.ts: a client must not keep waiting for a member that is silent, with a watch
// or with a request.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {type ClientRule, type Hindsight, type ProgramClient, Recent} from './program-client.ts';

/** kube-apiserver notices a dead connection after 40 s. */
const SILENCE_US = 45 * SECOND_US;

export interface Wait {
  readonly member: string;
  /** When the client has last heard of it. */
  readonly heardUs: number;
  /** Such as "watch of a". */
  readonly call: () => string;
}

export class SilenceRule implements ClientRule {
  private readonly client: ProgramClient;
  private readonly open = new Map<object, Wait>();
  /** The long waits that are over, and when they ended. */
  private readonly past = new Recent<Wait, number>();

  constructor(client: ProgramClient) {
    this.client = client;
  }

  /** `id` tells the call from others. A new wait ends the one before. */
  waits(id: object, member: string, call: () => string): void {
    this.ends(id);
    this.open.set(id, {member, call, heardUs: this.client.nowUs()});
  }

  ends(id: object): void {
    const wait = this.open.get(id);
    this.open.delete(id);
    const nowUs = this.client.nowUs();
    if (wait !== undefined && nowUs - wait.heardUs >= SILENCE_US) this.past.set(wait, nowUs);
  }

  judge({untilUs, outages}: Hindsight): Finding[] {
    const {replica} = this.client;
    const lasting = [...this.open.values()].map((wait) => [wait, untilUs] as const);
    return [...this.past, ...lasting].flatMap(([{member, heardUs, call}, atUs]) => {
      const waitedUs = atUs - heardUs < SILENCE_US ? 0 : outages.uselessUs(member, heardUs, atUs);
      return waitedUs < SILENCE_US
        ? []
        : [finding('stays-on-dead-member', {replica, call: call(), member, waitedUs, atUs})];
    });
  }
}
