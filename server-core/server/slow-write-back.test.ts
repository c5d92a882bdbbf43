// etcd holds the lock of its read buffer at these failpoints.
import {expect, test} from 'vitest';
import {sleepUs} from '../../base/env/fiber.ts';
import {putRequest, rangeRequest} from '../etcdserverpb/types.ts';
import {Lab, three} from './testing/lab.ts';

test.each(['beforeWritebackBuf', 'afterWritebackBuf'])('a serializable read waits for a delay at %s', (name) => {
  const lab = new Lab(three.slice(0, 1));
  lab.startAll('3.6.14');
  lab.pass(4);
  lab.world.machine('m1').failpoints?.arm(name, {action: {kind: 'delay', delayUs: 2_000_000}});
  const {kv} = lab.server('m1');
  const tookUs = lab.run(function* (env) {
    const startUs = env.clock.monotonicUs();
    env.spawn('put', kv.put(putRequest('a', '1')));
    yield* sleepUs(env.clock, 500_000);
    yield* kv.range(rangeRequest('a', {serializable: true}));
    return env.clock.monotonicUs() - startUs;
  });
  expect(tookUs).toBeGreaterThan(2_000_000);
});
