// explain/story/causality/subject.ts: what a finding is about: its requests, members, keys, leases and users. It is taken from the fields of the finding, and
// from the request that was answered at its time.

import {type LoggedCall, TOKEN_OWNER} from '../../../history/call-log.ts';
import type {Topic} from '../../../history/findings/checks/check.ts';
import {checkNamed} from '../../../history/findings/checks.ts';
import {isExit, isWrongData} from '../../../history/findings/same-failure.ts';
import type {Operation} from '../../../history/operation.ts';
import type {WatchLog} from '../../../history/watch-log.ts';
import {lastWriteBefore, lostWriteIn} from '../lost-write.ts';
import {endOf, type Seen} from '../seen.ts';
import {auditedWatch} from './audit-streams.ts';
import {tokenOwner} from './permissions.ts';
import {type KeyRange, leasesOf, memberOf, rangesOf} from './phrases.ts';

export interface Subject {
  readonly topic: Topic;
  /** The operations that show it. */
  readonly operations: readonly Operation[];
  /** One of them, which was acknowledged and is lost. */
  readonly lostWrite: Operation | undefined;
  readonly call: LoggedCall | undefined;
  readonly watch: WatchLog | undefined;
  /** Those that have answered, or broken the rule. */
  readonly members: readonly string[];
  readonly ranges: readonly KeyRange[];
  readonly leases: readonly string[];
  readonly users: readonly string[];
  /** Nothing after this time can have caused it. */
  readonly untilUs: number;
}

const OPERATIONS_MAX = 3;
/** An auditor judges a response as soon as it has it. */
const JUDGED_WITHIN_US = 20_000;

function topicOf({finding}: Seen, call: LoggedCall | undefined): Topic {
  const {topic} = checkNamed(finding.check);
  if (topic !== 'other') return topic;
  if (isExit(finding)) return 'exit';
  if (finding.lease !== undefined || call?.method.startsWith('Lease/')) return 'lease';
  return call?.method.startsWith('Auth/') ? 'auth' : 'other';
}

export function subjectOf(seen: Seen): Subject {
  const {finding, record} = seen;
  const lost = lostWriteIn(record, finding);

  const named = lost === undefined ? namedOperations(seen) : [lost.write, lost.read ?? lost.reuse ?? []].flat();
  const answered = named.length === 0 && finding.watch === undefined ? answeredThen(seen) : undefined;
  const watch =
    answered !== undefined && 'entries' in answered ? answered : record.watches?.find(({id}) => id === finding.watch);
  const call = answered !== undefined && 'method' in answered ? answered : undefined;
  const operations = answered !== undefined && 'id' in answered && 'outcome' in answered ? [answered] : named;
  // A write is lost after it was acknowledged: until the response that shows it, or else until the end of the run.
  const isEnd = lost !== undefined || finding.atEvent === record.statistics.eventCount;
  const shownUs = (lost?.read ?? lost?.reuse)?.returnUs;
  const untilUs = Math.max(
    shownUs ?? (isEnd ? record.statistics.simulatedUs : endOf(seen)),
    ...operations.map(({returnUs = 0}) => returnUs),
  );
  const streams = watch?.entries.flatMap((one) =>
    one.kind === 'resumed' && one.atUs <= untilUs ? [one.endpoint] : [],
  );
  const last = operations.toSorted((a, b) => a.callUs - b.callUs).at(-1);
  const asked =
    call?.method.startsWith('Auth/User') || call?.method === 'Auth/Authenticate' ? call.request['name'] : undefined;
  const request = call ?? last;
  const owner =
    finding.check === 'audit' && request !== undefined
      ? tokenOwner(seen, request.callUs, request.returnUs ?? untilUs)
      : undefined;
  const ofCheck = topicOf(seen, call);
  // An audit sends a request as another user than root only to test permissions.
  const topic =
    owner !== undefined && owner !== 'root' ? 'auth' : ofCheck === 'other' && watch !== undefined ? 'watch' : ofCheck;
  return {
    topic,
    operations,
    lostWrite: lost?.write,
    call,
    watch,
    members: names(
      finding.member?.replace(/#\d+$/, ''),
      streams?.at(-1) ?? watch?.endpoint,
      last && memberOf(last),
      call?.outcome.kind === 'ok' ? call.outcome.member : undefined,
    ),
    ranges: [
      ...(finding.key === undefined ? [] : [{key: finding.key}]),
      ...(watch === undefined ? [] : [{key: watch.request.key, end: watch.request.rangeEnd}]),
      ...operations.flatMap(({request}) => rangesOf(request)),
    ],
    leases:
      finding.lease === undefined
        ? names(call?.request['id'], call?.request['lease'], ...operations.flatMap(({request}) => leasesOf(request)))
        : [finding.lease],
    users: names(
      finding.user,
      watch?.user,
      last?.user,
      topic === 'auth' && owner !== 'root' ? owner : undefined,
      asked ?? call?.user,
    ).filter((user) => user !== TOKEN_OWNER),
    untilUs,
  };
}

const names = (...given: readonly unknown[]): string[] => [
  ...new Set(given.filter((one): one is string => typeof one === 'string' && !/^0*$/.test(one))),
];

function namedOperations(seen: Seen): Operation[] {
  const {record, finding} = seen;
  if (finding.check === 'liveness') return firstRejected(seen);
  const named = (finding.operations ?? []).slice(0, OPERATIONS_MAX);
  const operations = named.flatMap((id) => record.operations.find((one) => one.id === id) ?? []);
  if (operations.length > 1 || !isWrongData(finding)) return operations;
  // A read alone does not show what it should have returned.
  return [...operations.flatMap((read) => lastWriteBefore(read, record) ?? []), ...operations];
}

/** Of the client that got the error of the finding last: its last request that succeeded, and the first one after it with that error. */
function firstRejected({record: {operations}, finding: {error}}: Seen): Operation[] {
  const isRejected = ({outcome}: Operation) => outcome.kind === 'error' && outcome.error === error;
  const client = operations.findLast(isRejected)?.client;
  const own = operations.filter((one) => one.client === client);
  const good = own.findLastIndex(({outcome}) => outcome.kind === 'ok');
  return [own[good] ?? [], own.slice(good + 1).find(isRejected) ?? []].flat();
}

/** These checks look into the members, not at responses. */
const INNER: readonly Topic[] = ['state', 'raft', 'exit', 'cluster'];

/** The request or watch whose response the finding is about, if it names none. */
function answeredThen(seen: Seen): Operation | LoggedCall | WatchLog | undefined {
  const {record, finding} = seen;
  const {atUs, atEvent, check} = finding;
  if (atUs === undefined || (INNER.includes(topicOf(seen, undefined)) && atEvent !== undefined)) return undefined;
  // An outcome is judged when its experiment has ended, whichever request follows.
  if (finding.rule.includes('outcome')) return undefined;
  const isOwnTest = check === 'audit' || check === 'expectation';
  const fromUs = isOwnTest ? atUs - JUDGED_WITHIN_US : atUs;
  const requests = [...record.operations, ...(record.calls ?? [])];
  const audited = check === 'audit' ? auditedWatch(seen, atUs) : undefined;
  const watches = isOwnTest ? [...(record.watches ?? []), ...(audited === undefined ? [] : [audited])] : [];
  const answers = [
    ...watches.map((one) => ({one, us: one.entries.findLast((entry) => entry.atUs <= atUs)?.atUs ?? -1})),
    ...requests.map((one) => ({one, us: one.returnUs ?? -1})),
  ].filter(({us}) => us >= fromUs && us <= atUs);
  // An audit judges the responses of a watch when it has sent its writes, or has waited in vain.
  if (audited !== undefined && /watch|event|progress|fragment|requested-response/.test(finding.expectation ?? ''))
    return audited;
  return answers.toSorted((a, b) => a.us - b.us).at(-1)?.one ?? requests.find(({callUs}) => callUs === atUs);
}
