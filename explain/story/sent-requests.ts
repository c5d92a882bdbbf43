// explain/story/sent-requests.ts: what a transcript adds to the requests in the history. That has no negative
// revision, because it means the newest one. If a member thinks otherwise, the story must show it.

import {isDeepStrictEqual} from 'node:util';
import {valuesNamed} from '../../base/nested-fields.ts';
import type {Purpose, Transcript} from '../../cluster/control/members/transcript.ts';
import {kvRequestOf} from '../../cluster/evidence/translate.ts';
import {type Fields, fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import type {KvRequest, KvStep} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {messagesAt, plainRequest} from '../script/messages.ts';

function withRevisions(step: KvStep, sent: Fields): KvStep {
  const revision = Number(sent['revision'] ?? 0);
  if (step.kind === 'range' && revision < 0) return {...step, revision};
  if (step.kind !== 'txn') return step;
  const branch = (name: 'success' | 'failure'): KvStep[] =>
    step[name].map((one, at) => withRevisions(one, fieldsOf(Object.values(messagesAt(sent, name)[at] ?? {})[0]) ?? {}));
  return {...step, success: branch('success'), failure: branch('failure')};
}

const hasNegativeRevision = (message: unknown): boolean =>
  valuesNamed(message, 'revision').some((revision) => Number(revision) < 0);

/** By the id of their operation: the requests that were sent otherwise than the history has them. */
export function sentRequests({operations}: RunRecord, {calls}: Transcript): Map<number, KvRequest> {
  const found = new Map<number, KvRequest>();
  for (const {method, requests} of calls.filter(({method}) => /KV\/(?:Range|Txn)$/.test(method))) {
    for (const {atUs, message} of requests.filter((one) => hasNegativeRevision(one.message))) {
      const recorded = kvRequestOf(method, message);
      const operation = operations.find(
        ({request, callUs, returnUs = Number.POSITIVE_INFINITY}) =>
          callUs <= atUs && atUs < returnUs && isDeepStrictEqual(request, recorded),
      );
      if (operation !== undefined)
        found.set(operation.id, withRevisions(operation.request, plainRequest(method, message)));
    }
  }
  return found;
}

/** See Seen.asideUs. */
export function timesAside({calls}: Transcript): Set<number> {
  const timesOf = (wanted: Purpose): number[] =>
    calls.flatMap(({purpose, requests}) => (purpose === wanted ? requests.map(({atUs}) => atUs) : []));
  const tested = new Set(timesOf('test'));
  return new Set(timesOf('aside').filter((atUs) => !tested.has(atUs)));
}
