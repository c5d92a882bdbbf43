// Debian's binaries in the virtual world, with the user's data, settings, addresses and certificates.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {readConfigs} from '../../../deployment/config/read-config.ts';
import {usualIn} from '../../../deployment/steps/setting.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {withTls} from '../tls/examine-tls.ts';
import {authority, certificate, keyPemOf, NOW, named} from '../tls/testing/certificates.ts';
import {withConfigs} from '../with-configs.ts';
import {BinaryWorld} from './binary-world.ts';
import {decidedByBinaries} from './decide.ts';
import {runRoutes} from './run-routes.ts';

const real = findRealBinaries();
const root = mkdtempSync(join(tmpdir(), 'binary-world-'));
afterAll(() => rmSync(root, {recursive: true}));

const allowed = {members: ['1'], writes: ['few']};
const tlsOf = (side) =>
  `ETCD_${side}CERT_FILE=/none/own.crt\nETCD_${side}KEY_FILE=/none/own.key\nETCD_${side}TRUSTED_CA_FILE=/none/ca.crt\n`;

/** Each member is its files; the first one is its configuration. */
function prepared(releases, members, more = {}) {
  const paths = members.map((files) => {
    const folder = mkdtempSync(join(root, 'member-'));
    for (const [name, text] of Object.entries({...files, 'ca.crt': authority()}))
      writeFileSync(join(folder, name), text);
    return join(folder, Object.keys(files)[0]);
  });
  const configs = readConfigs(paths);
  const route = releases.map((release) => ({release}));
  const upgrade = {route, by: 'in-place', ...flagsOfConfigs(configs, releases), ...more};
  return {
    upgrade,
    world: new BinaryWorld(
      releases.map((one) => real.get(one)),
      configs,
      NOW,
    ),
  };
}

/** After the model has found nothing. */
async function answerFor(releases, files) {
  const {upgrade, world} = prepared(releases, [files]);
  const green = {safety: 'no-problem-found', upgrade, allowed, problems: [], undecided: [], recommended: upgrade.route};
  const runs = await runRoutes(green, {releases, world, onRun: () => {}});
  return withTls(withConfigs(decidedByBinaries(green, runs, world.setup), world.configs), [], NOW);
}

async function dataWithUsers(hosts) {
  const data = hosts.map((host, i) => ({
    name: `m${i + 1}`,
    addresses: {peerUrls: [`https://${host}:2380`], clientUrls: [`https://${host}:2379`]},
    files: new Map(),
  }));
  const {failure} = await runCase({release: '3.4.23', data}, async ({cluster, client}) => {
    await cluster.bootstrap();
    await client.userAdd({name: 'root', password: 'unknown', options: {noPassword: false}});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    await cluster.sleep('1s');
    for (const [i, member] of cluster.members.entries()) {
      await member.kill();
      for (const path of member.files.list()) data[i].files.set(path, member.files.read(path));
    }
  });
  expect(failure).toBeUndefined();
  return {data, facts: {hasAuth: true}};
}

describe.runIf(real.size > 0)('on binaries', () => {
  test('data with users passes, with an address, a wildcard, and one given key', async () => {
    const members = ['10.1.2.3', '*.etcd.test', 'c.test'].map((host, i) => ({
      'etcd.env': `ETCD_NAME=m${i + 1}\n${tlsOf('')}${tlsOf('PEER_')}`,
      'own.crt': certificate('leaf', {extensions: [named(host)]}),
      ...(i === 2 && {'own.key': keyPemOf('leaf')}),
    }));
    const data = await dataWithUsers(['10.1.2.3', 'b.etcd.test', 'c.test']);
    const {upgrade, world} = prepared(['3.4.23', '3.5.16'], members, data);
    expect(await world.failureOf(upgrade, {...usualIn(allowed), life: 'in-use'})).toBeUndefined();
    expect(world.setup.notes.join(' ')).toMatch(
      /look-alikes of your.*with the keys next to.*root by a JWT.*etcdctl has read/,
    );
  });

  test.each([
    ['PEER_', /a member has logged|exited/],
    ['', /etcdctl 3.4.23 cannot read from m1 over TLS/],
  ])('a newer Go rejects ETCD_%sCERT_FILE with its name in the CN', async (side, where) => {
    const files = {'etcd.env': `GODEBUG=x509ignoreCN=0\n${tlsOf(side)}`, 'own.crt': certificate('leaf', {})};
    const {safety, binaries} = await answerFor(['3.3.25', '3.4.23'], files);
    expect([safety, binaries.disagreements]).toEqual(['not-safe', []]);
    expect(binaries.results[0]).toMatch(/: fails: .*legacy Common Name/);
    expect(binaries.results[0]).toMatch(where);
  });

  test('a build with a newer Go than the model expects decides, and the answer says so', async () => {
    const own = certificate('leaf', {digest: 'sha1', extensions: [named('m1')]});
    const files = {'etcd.env': tlsOf(''), 'own.crt': own};
    const {safety, binaries} = await answerFor(['3.3.25', '3.4.23'], files);
    expect([safety, binaries.disagreements]).toEqual(['not-safe', [expect.stringContaining('They decide')]]);
  });

  test('a key that the new release begins to read ends it, and the changed file passes', async () => {
    const text = `tls-min-version: TLS1.3
cipher-suites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256]
peer-transport-security:
  auto-tls: true
client-transport-security:
  auto-tls: true
`;
    const {binaries} = await answerFor(['3.4.23', '3.5.16'], {'etcd.yml': text});
    expect(binaries.results).toEqual([
      '3.4.23 -> 3.5.16, as requested: passes',
      expect.stringMatching(/unchanged configuration: fails: .*cipher suites cannot be configured/),
    ]);
  });

  test('the TLS listener is tested although the data does not show its URL, as after a restore', async () => {
    const files = {
      'etcd.env': `ETCD_NAME=m1\n${tlsOf('')}`,
      'own.crt': certificate('leaf', {extensions: [named('a.test')]}),
    };
    const data = [
      {name: 'm1', addresses: {peerUrls: ['http://a.test:2380'], clientUrls: ['http://m1:2379']}, files: new Map()},
    ];
    const {upgrade, world} = prepared(['3.5.16'], [files], {data});
    expect(
      await world.failureOf(upgrade, {...usualIn(allowed), life: 'in-use', skipsExamination: true}),
    ).toBeUndefined();
    expect(world.setup.notes.join(' ')).toContain('etcdctl has read');
  });

  test('a failure without any upgrade is UNDECIDED', async () => {
    const {safety, undecided} = await answerFor(['3.4.23', '3.5.16'], {
      'etcd.env': `${tlsOf('')}ETCD_CIPHER_SUITES=NONE\n`,
    });
    expect([safety, undecided]).toEqual(['undecided', [expect.stringContaining('without any upgrade')]]);
  });
});
