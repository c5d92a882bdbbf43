import {mkdtempDisposableSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {expect, test} from 'vitest';
import {lockFolder} from '../../base/host/folder-lock.ts';
import {inTurnAt} from './state.ts';

test('a night waits while another one writes the state', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-state-'));
  const order = [];
  const release = await lockFolder(folder.path);
  const second = inTurnAt(folder.path, () => order.push('second'));
  await sleep(50);
  order.push('first');
  release();
  await second;
  expect(order).toEqual(['first', 'second']);
});
