// A failed assertion is a defect of etcdsim, unless a user's data has tripped it in the model. That is no verdict about etcd, and no crash.
import {readFileSync, rmSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {afterEach, beforeAll, expect, test, vi} from 'vitest';
import {InvariantError} from '../../base/assert.ts';
import {NoAnswer} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {RecoveryExecutor} from '../../commands/recover/execute.ts';
import {filesOf, happen, type Saved, save} from '../../commands/recover/testing/outages.ts';
import {UnsimulatedData} from '../../deployment/files/unsimulated-data.ts';
import {OnData} from '../../deployment/steps/on-data.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {isRpcError} from '../../server-core/rpctypes/error.ts';
import {Applier} from '../../server-core/server/applier.ts';
import {recoverCommand} from '../recover/recover-command.ts';
import {upgradeCommand} from '../upgrade/upgrade-command.ts';
import {orUndecided} from './unsimulated-data.ts';

const FAILURE = 'a planted assertion';
const saved: Saved = {};

beforeAll(() =>
  happen({release: '3.5.16', members: 1}, async ({cluster, client}) => {
    await client.put('odd', '1');
    await client.put('last', '1');
    await cluster.sleep('1s');
    await cluster.members[0].stop();
    saved.m1 = filesOf(cluster.members[0]);
  }),
);
afterEach(() => vi.restoreAllMocks());

function fail(): never {
  throw new InvariantError(FAILURE);
}

/** The model fails at each put while it has that key. The examination replays the puts of the data, and only members get later ones. */
function plantInModel(key: string, isOwnKey: (key: string) => boolean = () => true): void {
  const {apply} = Applier.prototype;
  vi.spyOn(Applier.prototype, 'apply').mockImplementation(function (this: Applier, ...args) {
    const [{body}] = args;
    const found = this.store.inspect(rangeRequest(key));
    const hasKey = key === '' || (!isRpcError(found) && found.kvs.length > 0);
    if (hasKey && body.kind === 'put' && isOwnKey(body.request.key)) fail();
    return apply.apply(this, args);
  });
}

const isNew = (key: string): boolean => key !== 'odd' && key !== 'last';

function upgrade(): Promise<number> {
  const dataDir = join(save(saved), 'm1');
  return upgradeCommand({by: 'in-place', from: ['3.5.16'], to: '3.6', dataDir, config: [], realTime: [], jobs: '1'});
}

function recover(): Promise<number> {
  const paths = [join(save(saved), 'm1')];
  return orUndecided(() => recoverCommand(paths, {config: [], without: [], out: save({})}), {}, {});
}

async function expectUndecided(command: () => Promise<number>): Promise<void> {
  const [log, error] = ['log', 'error'].map((name) => vi.spyOn(console, name).mockImplementation(() => undefined));
  expect(await command()).toBe(3);
  expect(log.mock.lastCall[0]).toMatch(/^UNDECIDED\. etcdsim cannot simulate this data \(.*a planted assertion/);
  const [, report] = /^Please report it with this file: (.*)$/.exec(error.mock.lastCall[0]);
  expect(readFileSync(report, 'utf8')).toContain('at fail ');
  rmSync(dirname(report), {recursive: true});
}

test.each([
  ['a replay of `upgrade`', 'odd', upgrade],
  ['a member of `upgrade`', 'last', upgrade],
  ['a replay of `recover`', 'odd', recover],
  ['a member of `recover`', 'last', recover],
])('an assertion that the data trips in %s is UNDECIDED', async (_, key, command) => {
  plantInModel(key);
  await expectUndecided(command);
});

test('that is also so in another thread', () => {
  const cause = Object.assign(new Error(FAILURE), {name: new UnsimulatedData({message: ''}).name, stack: 'at fail ()'});
  return expectUndecided(() => orUndecided(() => Promise.reject(new NoAnswer('crashed', 0, cause)), {}, {}));
});

test.each([
  ['a member that also fails without the data', () => plantInModel('', isNew), upgrade],
  ['the steps of an upgrade', () => vi.spyOn(OnData.prototype, 'begin').mockImplementation(fail), upgrade],
  ['the steps of a recovery', () => vi.spyOn(RecoveryExecutor.prototype, 'run').mockImplementation(fail), recover],
])('an assertion in %s is a failure of etcdsim', async (_, plant, command) => {
  plant();
  await expect(command()).rejects.toThrow(FAILURE);
});

test('bad input stays bad input', async () => {
  await expect(orUndecided(() => Promise.reject(new InputError('no such file')), {}, {})).rejects.toThrow(InputError);
});
