import {serve} from 'etcdsim';
import {expect, test} from 'vitest';

test('a real client reaches a member again after a power cut', async () => {
  await using cluster = await serve({release: '3.6'});
  const leader = await cluster.leader();
  const health = () => fetch(`${cluster.urls(leader.name).clientUrl}/health`);

  await leader.powerOff();
  await leader.start();
  expect((await health()).status).toBe(200);
});
