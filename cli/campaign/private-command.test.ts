import {expect, test} from 'vitest';
import {fakeSpec} from '../../runs/testing/fake-shards.ts';
import {privateCommand} from './private-command.ts';

test('one machine gets the id and the time of all shards, and no queue', () => {
  const spec = fakeSpec({id: 'night 1', shard: {index: 2, count: 4}, limits: {timeMs: 1_200_000}});
  const words = 'campaign all --time 20m --shard=2/4 --queue postgres://host/db --binary bin/etcd'.split(' ');
  expect(privateCommand('etcdsim', words, spec, ['./program', '--id', '3'])).toBe(
    "ETCDSIM_REPOSITORY=private etcdsim campaign all --binary bin/etcd --id 'night 1' --time 80m -- ./program --id 3",
  );
});
