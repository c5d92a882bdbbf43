// runs/baseline/experiments/actions/catalog.ts: all actions that a cluster can have, and which of them are worth meeting first.
import type {Move, MoveOf} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {missingRestoreTool} from '../../../../scenarios/plan/setup-problem.ts';
import {isEvent, type Site} from '../draft.ts';
import type {Side} from '../task.ts';
import type {Action, Subject} from './action.ts';
import {eventActions} from './events.ts';
import {formsOf, requestActions} from './requests.ts';
import {stepActions} from './steps.ts';
import {wideActions} from './wide-requests.ts';

const AROUND_KEYS: readonly Subject[] = ['keys', 'history', 'watches', 'leases', 'locks'];
/** More than the distance of any planned experiment. */
const UNRELATED = 9;

let ofRequests: readonly Action[] | undefined;

export function allRequests(): readonly Action[] {
  if (ofRequests !== undefined) return ofRequests;
  const single = requestActions(formsOf);
  ofRequests = [...wideActions(single), ...single];
  return ofRequests;
}

export class Catalog {
  private readonly sides: readonly Side[];
  private readonly bySite = new Map<string, readonly Action[]>();

  /** `sides`: the build first. */
  constructor(sides: readonly Side[]) {
    this.sides = sides;
  }

  at({memberCount, member}: Pick<Site, 'memberCount' | 'member'>): readonly Action[] {
    const key = `${memberCount} ${member}`;
    const canRestore = (): boolean =>
      this.sides.every(({release, build}) => missingRestoreTool(release, build) === undefined);
    const actions = this.bySite.get(key) ?? [
      ...allRequests().filter(({needsPeers}) => memberCount > 1 || needsPeers !== true),
      ...eventActions(memberCount, member),
      ...stepActions({release: this.sides[0]?.release ?? '', memberCount}).filter(
        ({kind}) => kind !== 'snapshot-restore' || canRestore(),
      ),
    ];
    this.bySite.set(key, actions);
    return actions;
  }
}

export const isCrash = (move: Move): move is MoveOf<'fault'> =>
  move.do === 'fault' && ['kill', 'power-off'].includes(move.fault.kind);

/** What held code has half done is on the disk after the next commit. */
export const killsAfterCommit = ({kind, moves}: Action): boolean => kind === 'kill' && moves[0]?.do === 'wait';

/** Does the action end the process of this member? */
export const takesDown = ({moves}: Action, member: string): boolean =>
  moves.some(
    (move) =>
      (isCrash(move) && (move.fault.target.who !== 'named' || move.fault.target.names.includes(member))) ||
      (move.do === 'step' && move.step.kind === 'stop' && move.step.member === member),
  );

/** How unlikely `second` is to disturb `first`, which is held on `member`. 0: they concern the same data. */
export function distanceBetween(first: Action, second: Action, member: string): number {
  if (isEvent(second)) {
    // A snapshot from the leader replaces all that the held code works on.
    if (second.kind === 'snapshot' && second.usesUpCluster === true && !takesDown(second, member)) return second.rank;
    if (second.usesUpCluster === true || second.kind === 'snapshot' || second.kind === 'time') return 2 + second.rank;
    const isSharpest = takesDown(second, member)
      ? killsAfterCommit(second)
      : !second.subjects.includes('short leases') && !killsAfterCommit(second);
    return 2 * second.rank + Number(!isSharpest);
  }
  const {meetsAllKeys = false} = second;
  if (isEvent(first)) return meetsAllKeys ? 1 : second.rank === 0 && second.isRead !== true ? 3 : UNRELATED;
  const isAroundKeys = (one: Action): boolean => one.subjects.every((subject) => AROUND_KEYS.includes(subject));
  if (meetsAllKeys) return isAroundKeys(first) ? 0 : 1;
  if (second === first) return Number(first.isRead === true);
  const isOfSubject = second.subjects.some((subject) => subject !== 'keys' && first.subjects.includes(subject));
  if (isOfSubject) return 2 * second.rank + Number(second.isRead === true);
  if (second.rank > 0 || second.subjects.includes('locks')) return UNRELATED;
  return (isAroundKeys(first) && isAroundKeys(second) ? 1 : 3) + Number(second.isRead === true);
}
