// commands/serve/session/testing/served.ts: served clusters for tests, and calls to them through real sockets.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {onTestFinished} from 'vitest';
import {decodeRunRecord} from '../../../../history/record-text.ts';
import {type Method, RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';
import type {ServeOptions} from '../../api.ts';
import {callOf, sessionTo} from '../../front/testing/fronted.ts';
import {startServing} from '../served-cluster.ts';

/** Elections take a tenth of their usual time, and members can be added at once. */
const QUICK = {'heartbeat-interval': 10, 'election-timeout': 100, 'strict-reconfig-check': false};

/** It is removed after the test. */
export function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'etcdsim-test-'));
  onTestFinished(() => rmSync(path, {recursive: true, force: true}));
  return path;
}

/** It ends with the test. */
export async function served(options: ServeOptions = {}) {
  const cluster = await startServing({
    release: '3.6.14',
    out: folder(),
    ...options,
    flags: {...QUICK, ...options.flags},
  });
  onTestFinished(() => cluster.discard());
  return cluster;
}

/** One call on a connection of its own. Throws 'CODE MESSAGE'. */
// biome-ignore lint/suspicious/noExplicitAny: tests read any field of any response
export async function call(url: string | undefined, name: string, request: object = {}, headers = {}): Promise<any> {
  const method = `/etcdserverpb.${name}` as Method;
  const session = await sessionTo(url ?? '');
  try {
    const {status, messages} = await callOf(session, method, request, headers);
    if (status !== '0') throw new Error(status);
    return RPCS[method].response.decode(new Uint8Array(messages[0] ?? []));
  } finally {
    session.destroy();
  }
}

export const put = (url: string | undefined, key: string, value: string) => call(url, 'KV/Put', {key, value});
export const get = async (url: string | undefined, key: string, headers = {}): Promise<string | undefined> =>
  (await call(url, 'KV/Range', {key}, headers)).kvs[0]?.value;

export const recordAt = (path: string | undefined) => decodeRunRecord(readFileSync(path ?? '', 'utf8'), 'the record');
