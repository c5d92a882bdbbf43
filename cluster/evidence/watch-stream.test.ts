// What a correct member may send on a stream of watches, and what it may not. tools/ways-in/ tests the paths to this class.
import {expect, test} from 'vitest';
import {checkRun} from '../../checkers/check-run.ts';
import {timelineEventSchema} from '../../history/timeline-schema.ts';
import {responseHeader} from '../../server-core/etcdserverpb/header-message.ts';
import {watchCreateRequest, watchRequest, watchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {RecordedWatches} from '../clients/outside/history-watches.ts';
import {Recorder} from './recorder.ts';

const create = watchRequest.make({create: watchCreateRequest.make({key: 'a', startRevision: 1})});
const cancel = (watchId = 0) => watchRequest.make({cancel: {watchId}});
const response = (fields = {}) => watchResponse.make({header: responseHeader.make({revision: 1}), ...fields});
const [created, progress, cancelled] = [response({created: true}), response(), response({canceled: true})];
const compacted = response({canceled: true, compactRevision: 2});
const rejected = response({created: true, canceled: true, watchId: -1});

function record(messages) {
  const recorder = new Recorder(() => 1);
  const watches = [];
  const stream = new RecordedWatches({recorder, client: 0, user: undefined}, 'm1', watches);
  for (const message of messages) 'create' in message ? stream.sent(message) : stream.received(message);
  const timeline = recorder.timeline.map((event) => timelineEventSchema.parse(JSON.parse(JSON.stringify(event))));
  return {operations: [], timeline, watches};
}

const ABOUT_STREAMS = ['protocol', 'watch-end'];
const rulesIn = (evidence) =>
  checkRun(evidence).flatMap(({check, rule}) => (ABOUT_STREAMS.includes(check) ? rule : []));

test.each([
  ['responses that were on their way when the client cancelled', [create, created, cancel(), progress, cancelled]],
  ['the confirmation for a compacted watch', [create, created, compacted, cancel(), cancelled]],
  ['a compaction that overtakes the cancellation', [create, created, cancel(), compacted, cancelled]],
  ['a cancellation before the creation is answered', [create, cancel(), created, progress, cancelled]],
  ['an id that is used again', [create, created, cancel(), create, cancelled, created, progress]],
  ['a notification for all watches after the last has ended', [create, created, compacted, response({watchId: -1})]],
  ['a rejection with the id of another watch', [create, created, create, {...rejected, watchId: 0}, progress]],
  ['a rejection without a header', [create, create, {...rejected, header: undefined}, created, progress]],
  ['a watch whose client has chosen the id -1', [create, {...created, watchId: -1}, {...compacted, watchId: -1}]],
])('no finding: %s', (_, messages) => {
  expect(record(messages).timeline).toEqual([]);
});

test.each([
  ['a second end, although the client has cancelled', [create, created, compacted, cancel(), compacted, cancelled]],
  ['a confirmation without a cancellation', [create, created, compacted, cancelled]],
  ['a notification after the confirmation', [create, created, cancel(), cancelled, progress]],
])('a response after the end: %s', (_, messages) => {
  expect(rulesIn(record(messages))).toEqual(['response-after-end']);
});

test('a response before the creation is for no watch', () => {
  expect(rulesIn(record([create, progress, created]))).toEqual(['response-for-unknown-watch']);
});

test('a late response is reported although a long run has forgotten its watch, and repetitions add no notes', () => {
  const evidence = record([create, created, compacted, compacted, compacted]);
  expect(evidence.timeline).toHaveLength(1);
  expect(rulesIn({...evidence, watches: []})).toEqual(['response-for-unknown-watch']);
});
