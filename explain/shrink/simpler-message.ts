// explain/shrink/simpler-message.ts: the simpler forms of a request: without a field, without an operation or a comparison
// of a transaction, or with a shorter value. For the requests of plans, and for those of `compare`.

import {type Fields, fieldsOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';

/** Without these, a request is invalid or another one, so removing them rarely keeps a failure. */
const ESSENTIAL = /^(?:key|name|user|role|password|TTL|ID|perm|request_\w+|\w+_request)$/;
const SHORT_TEXT_MAX = 8;

/** Only with the fields that it can hardly do without. */
export function bareMessage(message: Fields): Fields {
  return Object.fromEntries(Object.entries(message).filter(([name]) => ESSENTIAL.test(name) || name === 'value'));
}

/** Each has one change. Those that remove most come first. */
export function simplerMessages(message: Fields): Fields[] {
  const entries = Object.entries(message);
  const fewer = entries.flatMap(([name, value]) => {
    // An empty value reads worse than a short one.
    const isKept = ESSENTIAL.test(name) || (name === 'value' && value !== '');
    return isKept ? [] : [Object.fromEntries(entries.filter(([other]) => other !== name))];
  });
  const changed = entries.flatMap(([name, value]) =>
    simplerValues(name, value).map((simpler) => ({...message, [name]: simpler})),
  );
  return [...fewer, ...changed];
}

function simplerValues(name: string, value: Plain): Plain[] {
  if (Array.isArray(value)) {
    const fewer = value.length > 1 ? value.map((_, at) => value.toSpliced(at, 1)) : [];
    return [...fewer, ...value.flatMap((item, at) => simplerValues(name, item).map((one) => value.with(at, one)))];
  }
  const fields = fieldsOf(value);
  const isLong = fields?.['$'] === 'repeat' || (typeof value === 'string' && value.length > SHORT_TEXT_MAX);
  if (isLong && name === 'value') return ['v'];
  return fields === undefined || '$' in fields ? [] : simplerMessages(fields);
}

const RPC_OF_OPERATION: Readonly<Record<string, string>> = {
  request_put: 'KV/Put',
  request_range: 'KV/Range',
  request_delete_range: 'KV/DeleteRange',
  request_txn: 'KV/Txn',
};

/** The operations of a transaction, each as a request of its own. */
export function operationsIn({success = [], failure = []}: Fields): {readonly rpc: string; readonly request: Fields}[] {
  return [success, failure]
    .flat()
    .flatMap((operation) => Object.entries(fieldsOf(operation) ?? {}))
    .flatMap(([kind, fields]) => {
      const [rpc, request] = [RPC_OF_OPERATION[kind], fieldsOf(fields)];
      return rpc === undefined || request === undefined ? [] : [{rpc, request}];
    });
}
