// The published types of the RPCs have the names and fields of the messages that etcd has (server-core/etcdserverpb/).
import {expect, test} from 'vitest';
import {FIELDS_FIT} from '../testing/rpc-fields.ts';
import {RPC_VERBS} from './rpcs.ts';

test('every unary RPC is published', () => {
  expect(Object.keys(FIELDS_FIT).sort()).toEqual([...RPC_VERBS.keys()].sort());
});
