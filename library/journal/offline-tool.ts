// library/journal/offline-tool.ts: waits for a tool that works on the files of a member, such as `etcdutl snapshot restore`.

import type {FileData} from '../../base/env/file-image.ts';
import type {Promised} from '../../base/env/sync.ts';
import {InputError} from '../../base/input-error.ts';
import {ToolInterrupted} from '../../cluster/port.ts';
import {EtcdError} from '../run/etcd-error.ts';
import type {CaseTime} from '../run/time.ts';

const TOOL_US_MAX = 60_000_000;

/** The files of a copy, nothing, its message if it failed, or that it is missing. */
export type ToolResult = ReadonlyMap<string, FileData> | string | InputError | ToolInterrupted | undefined;

/** Throws what the tool reports, or that it is missing. */
export async function toolEnded(time: CaseTime, done: Promised<ToolResult>): Promise<void> {
  await time.until(() => done.ready(), TOOL_US_MAX);
  const result = done.ready() ? done.take() : 'the tool did not end';
  if (result instanceof InputError) throw result;
  if (result instanceof ToolInterrupted) throw new EtcdError('Unknown', result.message, 'none');
  if (typeof result === 'string') throw new EtcdError('Unknown', result, 'none');
}
