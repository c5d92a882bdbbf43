// checkers/member-knowledge.ts: what a member has certainly applied. Any member may lag, but one that has answered a linearizable request has
// everything that was acknowledged before that request, until it starts again. So a local answer of it can be checked during any fault.

import type {Operation} from '../history/operation.ts';
import type {TimelineEvent} from '../history/timeline.ts';

interface Answered {
  readonly callUs: number;
  readonly returnUs: number;
}

export class MemberKnowledge {
  private readonly timeline: readonly TimelineEvent[];
  /** Linearizable requests with a response, by the member that answered. */
  private readonly answered = new Map<string, Answered[]>();

  /** `operations`: in order of ids. */
  constructor(operations: readonly Operation[], timeline: readonly TimelineEvent[] = []) {
    this.timeline = timeline;
    for (const {callUs, returnUs, outcome, request} of operations) {
      if (outcome.kind !== 'ok' || returnUs === undefined || request.serializable === true) continue;
      const {member} = outcome.response;
      const list = this.answered.get(member);
      if (list === undefined) this.answered.set(member, [{callUs, returnUs}]);
      else list.push({callUs, returnUs});
    }
  }

  /** Had the member applied at `beforeUs` everything that was acknowledged until `sinceUs`? It does not forget it until `untilUs`. */
  hasApplied(member: string | undefined, sinceUs: number, beforeUs: number, untilUs: number): boolean {
    // The empty name stands for all members that are not known.
    if (member === undefined || member === '') return false;
    // The last one, because it may follow a restart.
    const proof = this.answered
      .get(member)
      ?.findLast(({callUs, returnUs}) => callUs >= sinceUs && returnUs <= beforeUs);
    if (proof === undefined) return false;
    return !this.timeline.some((event) => {
      return event.kind === 'start' && event.member === member && event.atUs >= proof.callUs && event.atUs <= untilUs;
    });
  }
}
