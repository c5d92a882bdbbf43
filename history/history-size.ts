// history/history-size.ts: about how many bytes of memory the parts of a history need while they are checked.
import type {KeyValue, KvStep, Operation, StepResponse} from './operation.ts';
import type {WatchLogEntry} from './watch-log.ts';

/** The objects of the history, and those that the checks make for them. */
const OPERATION_BYTES = 1_000;
const PAIR_BYTES = 200;

const sum = <T>(items: readonly T[], sizeOf: (item: T) => number): number =>
  items.reduce((bytes, item) => bytes + sizeOf(item), 0);

const pairSize = (kv: Pick<KeyValue, 'key' | 'value'> | undefined): number =>
  kv === undefined ? 0 : PAIR_BYTES + kv.key.length + kv.value.length;

function requestSize(step: KvStep): number {
  if (step.kind === 'txn') return sum(step.success, requestSize) + sum(step.failure, requestSize);
  return step.kind === 'put' ? pairSize(step) : PAIR_BYTES;
}

function responseSize(response: StepResponse): number {
  switch (response.kind) {
    case 'range':
      return sum(response.kvs, pairSize);
    case 'put':
      return pairSize(response.prevKv);
    case 'delete-range':
      return sum(response.prevKvs ?? [], pairSize);
    case 'txn':
      return sum(response.responses, responseSize);
    case 'lease-revoke':
      return 0;
  }
}

export const operationSize = ({request, outcome}: Operation): number =>
  OPERATION_BYTES + requestSize(request) + (outcome.kind === 'ok' ? responseSize(outcome.response) : 0);

export const watchEntrySize = (entry: WatchLogEntry): number =>
  PAIR_BYTES + (entry.kind === 'events' ? sum(entry.events, (event) => pairSize(event) + pairSize(event.prevKv)) : 0);
