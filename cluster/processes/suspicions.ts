// cluster/processes/suspicions.ts: what a process still holds when all clients have left, and should not need. No baseline
// says what is usual, so this is generous: only the repetition of the actions decides.
import type {Fiber} from '../../base/env/fiber.ts';
import {groupBy} from '../../base/group-by.ts';
import type {Goroutine} from '../../sim/inspection.ts';
import {isOfEtcd} from '../evidence/go-stacks.ts';
import type {Action, ActionLog, Period} from './action-log.ts';
import {gaugesOf, isSurplus} from './holdings.ts';
import type {Examined, ProcessSite} from './site.ts';

/** These libraries start a few goroutines for each connection, and end them with it. */
const OF_CONNECTIONS = /^(?:http|http2|transport|grpc|grpcsync|cmux|tcpproxy)\./;
const servesConnection = (goroutine: Goroutine): boolean =>
  OF_CONNECTIONS.test(goroutine.createdBy.name) &&
  goroutine.stack().every(({name}) => !/^v3rpc\.|^etcdserver\.|^grpcproxy\.|^client\./.test(name));

/** A member has these for each peer, and for 30 s after it has sent a snapshot. Neither can be repeated. etcd: sendMergedSnap. */
const isOfPeer = (goroutine: Goroutine): boolean =>
  /^(?:rafthttp|probing)\./.test(goroutine.createdBy.name) ||
  goroutine.stack().some(({name}) => name.includes('.sendMergedSnap'));

/** Its `go` statement is another one after a restart. etcd: StartNode and RestartNode of raft. */
const runsRaft = ({createdBy}: Goroutine): boolean => createdBy.name.startsWith('raft.');

const isExpected = (goroutine: Goroutine): boolean =>
  servesConnection(goroutine) || isOfPeer(goroutine) || runsRaft(goroutine);

/** A client starts one of each for its first session, and so does a member for its locks. etcd: lessor.KeepAlive. */
const keepsLeasesAlive = (goroutine: Goroutine): boolean =>
  [goroutine.createdBy, ...goroutine.stack()].some(({name}) => name.includes('KeepAlive'));

/** The driver has a client for each member and user. */
const marksClientWithSession = (goroutine: Goroutine): boolean =>
  goroutine.stack().some(({name}) => name.endsWith('(*lessor).deadlineLoop'));

/** Of each kind of which it has more than at first, the newest that an action can have created. */
function goroutineBirths(process: Examined, log: ActionLog): Period[] {
  const {inspection} = process;
  const all = (inspection.goroutines() ?? []).filter(isOfEtcd).toSorted((a, b) => b.id - a.id);
  const sessionCount = Math.max(1, all.filter(marksClientWithSession).length);
  return [...groupBy(all, ({createdBy}) => `${createdBy.name}:${createdBy.line}`).values()].flatMap((kind) => {
    const newest = kind.find((one) => log.birthOf(inspection, one) !== undefined);
    if (newest === undefined || isExpected(newest)) return [];
    const usual = Math.max(log.usualCountOf(process, newest.createdBy), keepsLeasesAlive(newest) ? sessionCount : 0);
    return kind.length > usual ? (log.birthOf(inspection, newest) ?? []) : [];
  });
}

function descriptorBirths({inspection}: Examined, log: ActionLog): Period[] {
  const opened = inspection.opened();
  const left = opened.filter(
    (one) => one.atUs >= log.firstUsOf(inspection) && (one.kind === 'file' ? isSurplus(one, opened) : one.isOrphan),
  );
  return left.slice(-1).map(({atUs}) => ({fromUs: atUs, untilUs: atUs + 1}));
}

export interface Suspicion {
  readonly actions: readonly Action[];
  /** One of its gauges has not returned to zero. */
  readonly isOfGauge: boolean;
}

const usesStream = (action: Action): boolean => 'calls' in action && action.calls.some(({op}) => op === 'send');
/** A gauge does not say when it has risen. */
const ACTIONS_FOR_GAUGE = 3;

export function* suspicionOf(process: Examined, site: ProcessSite, log: ActionLog): Fiber<Suspicion> {
  const ofResources = [...goroutineBirths(process, log), ...descriptorBirths(process, log)].flatMap((period) =>
    log.during(period),
  );
  const gauges = yield* gaugesOf(process, site);
  const isOfGauge = gauges.some(({amount}) => amount > 0);
  const whole = {fromUs: log.firstUsOf(process.inspection), untilUs: Number.POSITIVE_INFINITY};
  const ofGauges = isOfGauge ? log.during(whole).filter(usesStream).slice(-ACTIONS_FOR_GAUGE) : [];
  return {actions: [...ofResources, ...ofGauges], isOfGauge};
}
