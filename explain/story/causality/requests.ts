// explain/story/causality/requests.ts: what clients sent and received: operations, other calls, renewals of leases, and the watch of the finding.
import {describeBytes} from '../../../base/byte-string.ts';
import {type LoggedCall, TOKEN_OWNER} from '../../../history/call-log.ts';
import {describeEvent} from '../../../history/findings/describe-watch.ts';
import {isWrongData} from '../../../history/findings/same-failure.ts';
import {isReadOnly, type Operation, revisionOf} from '../../../history/operation.ts';
import type {WatchLog, WatchLogEntry} from '../../../history/watch-log.ts';
import {code, strong, type Text} from '../../../reports/story/story.ts';
import {isOutdated, lastWriteBefore} from '../lost-write.ts';
import {clientName, type Seen} from '../seen.ts';
import {DIRECT, type Happening, happening, need, Thing} from './happening.ts';
import type {AppliedEntry} from './log.ts';
import {passwordText} from './permissions.ts';
import {errorText, fieldsText, keysText, memberOf, outcomeText, requestText, through, writtenKeys} from './phrases.ts';
import type {Subject} from './subject.ts';

const who = ({client, user}: Pick<Operation, 'client' | 'user'>, {topic}: Subject): string =>
  `${clientName(client)}${user === undefined || user === TOKEN_OWNER || !['auth', 'other'].includes(topic) ? '' : ` (user ${describeBytes(user)})`}`;

/** What is wrong with a response, if the other operations of the finding show it. Undefined: only the finding can say it. */
export function contradiction(
  operation: Operation,
  {record, finding}: Seen,
  {operations}: Subject,
): string | undefined {
  const {request, outcome, callUs} = operation;
  if (!isWrongData(finding) || outcome.kind !== 'ok' || request.serializable === true) return undefined;
  const said = outcomeText(operation);
  const before = operations.filter(
    (one) => one.outcome.kind === 'ok' && one !== operation && (one.returnUs ?? 0) <= callUs,
  );
  if (!isReadOnly(request))
    return before.some((one) => !isReadOnly(one.request) && outcomeText(one) === said) ? `${said} again` : undefined;
  const {response} = outcome;
  if (response.kind === 'range' && isOutdated(operation, record)) {
    const acknowledged = lastWriteBefore(operation, record);
    const write = acknowledged?.request;
    const [found] = response.kvs;
    if (found === undefined) return said;
    // The value is the right one, or an equal one of an earlier write.
    if (write?.kind !== 'put' || write.value !== found.value) return `the old value ${said}`;
    return `${said}, although its last write has revision ${revisionOf(acknowledged)}`;
  }
  const newest = Math.max(...before.map(revisionOf));
  return newest > response.revision ? `${said}, although revision ${newest} was acknowledged before` : undefined;
}

/** `isSplit`: something between the request and its response belongs to the story, so they are two events. */
export function operationHappenings(
  seen: Seen,
  subject: Subject,
  entries: readonly AppliedEntry[],
  isSplit: (operation: Operation) => boolean,
): Happening[] {
  const entryOf = new Map(entries.map((entry) => [entry.operation, entry]));
  return seen.record.operations.flatMap((operation) => {
    const {id, client, request, outcome, callUs, returnUs = callUs} = operation;
    const entry = entryOf.get(operation);
    const lane = clientName(client);
    const isNamed = subject.operations.includes(operation);
    const sent: Text = [
      `${who(operation, subject)} `,
      ...requestText(seen.sent?.get(id) ?? request),
      through(memberOf(operation), seen),
    ];
    // Without a recording of the members, the response says what a write has made.
    const made =
      seen.steps.changes.all.length === 0 && outcome.kind === 'ok' && !isReadOnly(request)
        ? [Thing.revision(revisionOf(operation))]
        : [];
    const touches: Thing[] = [
      Thing.operation(id),
      'request',
      ...(entry?.touches ?? made),
      ...(seen.steps.outside.starts.length > 0 && outcome.kind === 'ok' ? writtenKeys(operation).map(Thing.key) : []),
      ...(isNamed ? ['failure' as const] : []),
    ];
    const wrong = isNamed ? contradiction(operation, seen, subject) : undefined;
    const answer = wrong === undefined ? outcomeText(operation) : strong(wrong);
    const event = happening({
      atUs: returnUs,
      lane,
      text: [],
      isBad: wrong !== undefined,
      touches,
      needs: entry?.needs ?? [],
    });
    if (!isNamed || !isSplit(operation)) {
      const isAboutLog =
        entry !== undefined && (subject.lostWrite === operation || ['state', 'raft', 'exit'].includes(subject.topic));
      return [{...event, text: [...sent, ': ', answer, isAboutLog ? ` (entry ${entry.change.index})` : '']}];
    }
    const becomes = entry === undefined ? '' : `; it becomes entry ${entry.change.index}`;
    return [
      happening({atUs: callUs, lane, text: [...sent, becomes], touches: ['failure']}),
      {...event, text: [`${lane} receives: `, answer]},
    ];
  });
}

/** Calls that change something are shown by their entries, unless the finding is about their response. */
export function callHappenings(seen: Seen, subject: Subject): Happening[] {
  return (seen.record.calls ?? [])
    .filter((call) => call === subject.call || /^(Lease|Lock|Election|V2)\//.test(call.method))
    .map((call) => callHappening(seen, subject, call));
}

export function callHappening(seen: Seen, subject: Subject, call: LoggedCall): Happening {
  const {client, method, request, callUs, returnUs = callUs} = call;
  const isNamed = call === subject.call;
  const name = `${method.startsWith('V2/') ? method : method.replace(/^.*\//, '')} ${fieldsText(request)}`.trim();
  const member = call.outcome.kind === 'ok' ? call.outcome.member : undefined;
  const text: Text = [
    `${who(call, subject)} calls `,
    code(name),
    isNamed ? passwordText(seen, call) : '',
    through(member, seen),
    `: ${resultText(call, isNamed)}`,
  ];
  const touches: Thing[] = [isNamed ? 'failure' : 'request'];
  return happening({atUs: returnUs, lane: clientName(client), text, touches});
}

/** Each change of members returns all of them, which matters only if the finding is about that response. */
function resultText({outcome}: LoggedCall, isNamed: boolean): string {
  if (outcome.kind === 'ok') return fieldsText({...outcome.response, ...(!isNamed && {members: undefined})}) || 'ok';
  return outcome.kind === 'open' ? 'no response' : errorText(outcome.error);
}

export function renewalHappenings({record}: Seen): Happening[] {
  return (record.leases ?? []).flatMap(({lease, renewals, calledUs}) => {
    const grant = record.calls?.find(({method, callUs}) => method === 'Lease/LeaseGrant' && callUs === calledUs);
    const lane = grant === undefined ? (record.members[0] ?? '') : clientName(grant.client);
    return renewals.map(({returnUs, ttl}) => {
      const text =
        ttl > 0 ? `a keep-alive renews lease ${lease} for ${ttl} s` : `a keep-alive does not find lease ${lease}`;
      return happening({atUs: returnUs, lane, text: [text], touches: [Thing.renewal(lease)]});
    });
  });
}

function watchText({request: {key, rangeEnd = '', startRevision = 0, filters = [], prevKv, fragment}}: WatchLog): Text {
  const options = [
    ...filters.map((name) => `filter ${name}`),
    prevKv ? 'prev_kv' : [],
    fragment ? 'fragments' : [],
  ].flat();
  return [
    code(keysText(key, rangeEnd)),
    startRevision > 0 ? ` from revision ${startRevision}` : '',
    options.length > 0 ? ` (${options.join(', ')})` : '',
  ];
}

function receivedText(entry: WatchLogEntry): string | undefined {
  if (entry.kind === 'cancelled') return `its cancellation: ${errorText(entry.reason)}`;
  if (entry.kind === 'compacted') return `its cancellation: revision ${entry.compactRevision} is compacted`;
  if (entry.kind === 'progress') return `a progress notification at revision ${entry.revision}`;
  const last = entry.kind === 'events' ? entry.events.at(-1) : undefined;
  if (entry.kind !== 'events' || last === undefined) return undefined;
  return `${entry.events.length > 1 ? `${entry.events.length} events, up to ` : ''}${describeEvent(last)}`;
}

export function watchOpening(seen: Seen, subject: Subject, watch: WatchLog): Happening {
  const text: Text = [`${who(watch, subject)} watches `, ...watchText(watch), through(watch.endpoint, seen)];
  return happening({atUs: watch.openedUs, lane: clientName(watch.client), text, touches: ['failure']});
}

/** The request of the watch, its last new stream, and the last response before the finding. */
export function watchHappenings(seen: Seen, subject: Subject): Happening[] {
  const {watch, untilUs} = subject;
  if (watch === undefined) return [];
  const {client, endpoint, entries} = watch;
  const lane = clientName(client);
  const events = [watchOpening(seen, subject, watch)];
  const resumed = entries.findLast(({kind, atUs}) => kind === 'resumed' && atUs <= untilUs);
  if (resumed?.kind === 'resumed') {
    const continues = `the watch of ${lane} continues${through(resumed.endpoint, seen)} from revision ${resumed.startRevision}`;
    const needs = endpoint === undefined ? [] : [need(DIRECT, Thing.fault(endpoint))];
    events.push(happening({atUs: resumed.atUs, lane, text: [continues], touches: ['failure'], needs}));
  }
  // The finding of a watch shows the response of its own time.
  const beforeUs = seen.finding.watch === undefined ? untilUs + 1 : (seen.finding.atUs ?? untilUs);
  const last = entries.findLast((entry) => entry.atUs < beforeUs && receivedText(entry) !== undefined);
  if (last !== undefined)
    events.push(
      happening({
        atUs: last.atUs,
        lane,
        text: [`the watch of ${lane} receives ${receivedText(last)}`],
        touches: ['delivery'],
      }),
    );
  return events;
}
