// commands/fidelity/compare/stream-log.ts: splits what arrived on a stream into sequences that must be equal. A watch stream carries
// many watches, and a response contains as many events as were available. So each watch id has its own sequence
// (created, every single event, progress, cancelled). The number of events in one response is ignored. The place where
// a response too large for one message was split (fragments) is compared: the last event before the split contains it.

import {type Fields, fieldsOf, textOf} from '../../../cluster/protocol/generator/bindings.ts';
import type {Codec, Plain, Rpc} from '../../../cluster/protocol/generator/codec.ts';
import type {StreamMessage} from '../wire/wire-calls.ts';

/** One sequence of one stream; `raw` is the decoded response with values that the server chose. */
export interface LogEntry {
  readonly sequence: string;
  readonly raw: Plain;
}

/** Splits one message. */
export function explode(codec: Codec, rpc: Rpc, message: StreamMessage): LogEntry[] {
  if (message.kind === 'end') {
    return [{sequence: 'end', raw: {code: message.code, message: message.message}}];
  }
  let answer: Fields;
  try {
    answer = fieldsOf(codec.decode(rpc, message.response)) ?? {};
  } catch (thrown) {
    return [{sequence: 'answers', raw: {undecodable: thrown instanceof Error ? thrown.message : String(thrown)}}];
  }
  if (rpc.name === 'Watch/Watch') return explodeWatch(answer);
  return [{sequence: 'answers', raw: answer}];
}

function explodeWatch(answer: Fields): LogEntry[] {
  const sequence = `watch ${textOf(answer['watch_id'])}`;
  const {events, fragment, ...rest} = answer;
  const list = Array.isArray(events) ? events : [];
  const header = fieldsOf(answer['header']) ?? {};
  const entries: LogEntry[] = [];
  const isEventsOnly = list.length > 0 && answer['created'] !== true && answer['canceled'] !== true;
  if (!isEventsOnly) entries.push({sequence, raw: {...rest, fragment: fragment ?? null}});
  for (const [index, event] of list.entries()) {
    // The revision in this header is that of the store when the response was packed: see UNEQUAL_VALUES.
    const from = {cluster_id: header['cluster_id'] ?? null, member_id: header['member_id'] ?? null};
    const isBeforeCut = fragment === true && index === list.length - 1;
    entries.push({sequence, raw: {event, from, ...(isBeforeCut ? {cutBehind: true} : {})}});
  }
  return entries;
}
