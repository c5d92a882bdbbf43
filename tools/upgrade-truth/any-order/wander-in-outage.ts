// tools/upgrade-truth/any-order/wander-in-outage.ts: the steps of a recovery, by an operator who keeps no order.
import type {Desk} from '../outages/desk.ts';
import {AskAgain, type Shift} from '../outages/follow-steps.ts';
import {RealFailure} from '../waiting.ts';
import {Wanderer} from './wanderer.ts';

const ACTION_COUNT = 14;

/** Throws AskAgain, or RealFailure if `next` stops for another reason. The trial of the outage judges the quorum and the loss. */
export async function wanderInOutage(desk: Desk, {random, score, client}: Shift): Promise<void> {
  const check = async (action: string): Promise<void> => {
    if (client !== undefined) client.lastAction = action;
    await client?.settle();
  };
  const consentTo = (stop: string, isAtEnd: boolean): string | undefined => {
    // `next` has been on every machine before, so a member that runs already has its new data.
    const [, sure] = /set sure='([^']*)'/.exec(stop) ?? [];
    if (isAtEnd && sure !== undefined) return `sure=${sure}`;
    if (!stop.includes('downtime=yes')) return undefined;
    score.note('consent to downtime');
    client?.allowDowntime();
    return 'downtime=yes';
  };
  const habits = {actionCount: ACTION_COUNT, headStarts: [0, 0, 3, 5], optionalSteps: [], optionalPercent: 0};
  const wanderer = new Wanderer(desk, {...habits, check, consentTo}, random, score);
  await wanderer.wander();
  const end = await wanderer.followNext();
  if (end !== undefined && /ask again/i.test(end.stop)) throw new AskAgain(end.stop, end.machine);
  score.judge('next', end?.stop ?? false);
  if (end !== undefined) throw new RealFailure('command', end.stop);
}
