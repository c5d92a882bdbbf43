// library/run/hands.ts: the hands with which a case executes the operator's procedures. Each move is an input of the journal.
import type {MemberChange} from '../../cluster/operator/cluster-changes.ts';
import type {Hands, NewCluster, Work} from '../../cluster/operator/procedures.ts';
import type {MigrateSpec} from '../../cluster/port.ts';
import type {Driver} from '../journal/driver.ts';
import {errorOf} from './step-failed.ts';
import type {CaseTime} from './time.ts';

type Wait = Promise<unknown>;

/** What the hands need of a member. */
interface Handled {
  readonly name: string;
  readonly peerUrl: string;
  readonly release: string;
  readonly isRunning: boolean;
  kill(): Promise<void>;
}

interface HandledCluster<M> {
  readonly driver: Driver;
  readonly time: CaseTime;
  readonly members: readonly M[];
  readonly isOther: boolean;
  setMembers(names: readonly string[]): void;
  startAnew(members: readonly M[], how: NewCluster): Promise<void>;
}

/** Executes a procedure. Throws its failure, or what a move has thrown. */
export async function carryOut(procedure: Work<Wait>): Promise<void> {
  let next = procedure.next();
  for (; next.done !== true; next = procedure.next()) await next.value;
  if (next.value !== undefined) throw errorOf(next.value);
}

/** A move that throws its failure. */
export function* awaited(move: Wait): Work<Wait, undefined> {
  yield move;
  return undefined;
}

export function handsOf<M extends Handled>(cluster: HandledCluster<M>): Hands<M, Wait> {
  const {driver, time} = cluster;
  const others = (member: M) => cluster.members.filter((one) => one !== member).map(({name}) => name);
  /** A member that is promoted or removed gets the request only if there is no other. */
  const askedFor = (member: M, {kind, through}: MemberChange): readonly string[] => {
    if (through !== undefined) return [through];
    const isAboutItself = (kind === 'promote' || kind === 'remove') && others(member).length > 0;
    return isAboutItself ? others(member) : cluster.members.map(({name}) => name);
  };
  return {
    members: () => cluster.members,
    isUp: ({isRunning}) => isRunning,
    change(member, request) {
      const {through: _, ...change} = request;
      return awaited(driver.perform({do: 'change-member', members: askedFor(member, request), change}));
    },
    place(member, membership) {
      // A new member counts from its start on.
      if (membership === 'outside') cluster.setMembers(others(member));
    },
    awaitEnd: (member, limitUs) => awaited(time.until(() => !member.isRunning, limitUs)),
    *retire(member) {
      if (member.isRunning) yield member.kill();
    },
    startCluster: (members, how) => awaited(cluster.startAnew(members, how)),
    giveAddress: ({name, peerUrl}) => awaited(driver.perform({do: 'give-address', member: name, peerUrl})),
    migrate: ({name}, spec: MigrateSpec) => awaited(driver.perform({do: 'migrate', member: name, spec})),
    dataChanged() {
      if (!cluster.isOther) driver.perform({do: 'new-lineage', isSame: true});
    },
  };
}
