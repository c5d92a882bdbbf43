// An upgrade of Debian's binaries in the virtual world has TLS between its members, and the flags that the model lacks.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {usualIn} from '../setting.ts';
import {failureOf} from '../walk.ts';
import {binaryWorldOf} from './binary-world.ts';

const real = findRealBinaries();
const folder = mkdtempSync(join(tmpdir(), 'binary-world-'));
afterAll(() => rmSync(folder, {recursive: true}));

function upgradeWith(more) {
  const flags = {'peer-cert-file': '/pki/peer.crt', 'peer-cert-allowed-cn': 'ours', ...more};
  const upgrade = {route: [{release: '3.4.23'}, {release: '3.5.16'}], by: 'in-place', flags};
  const binaries = binaryWorldOf(upgrade, [real.get('3.4.23'), real.get('3.5.16')], folder);
  return failureOf({...upgrade, setting: usualIn({members: ['1'], writes: ['few']})}, {binaries});
}

test.runIf(real.size > 0)('it passes, and a new member joins over TLS', async () => {
  expect(await upgradeWith({})).toBeUndefined();
});

test.runIf(real.size > 0)('the new release exits with TLS flags that it begins to read', async () => {
  const flags = {'3.5:tls-min-version': 'TLS1.3', 'cipher-suites': 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'};
  expect((await upgradeWith(flags))?.exit).toMatchObject({
    release: '3.5.16',
    message: expect.stringContaining('cipher suites'),
  });
});
