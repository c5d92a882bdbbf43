// A busy computer explains why real members did not answer in time, but never a wrong answer.
import assert from 'node:assert/strict';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {outcomeOf} from './outcome.ts';
import {runCase} from './simulate.ts';

/** Makes the timers of this thread late. */
async function keepBusy(cluster) {
  for (let i = 0; i < 20; i++) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 120);
    await cluster.sleep('15ms');
  }
}

async function lateCall({cluster}) {
  const pause = await cluster.fault({kind: 'pause', on: cluster.members[0]});
  await cluster
    .client({timeout: '200ms'})
    .get('a')
    .finally(() => pause.stop());
}

const lateState = ({cluster}) => cluster.eventually(() => false, {within: '100ms'});
const wrongAnswer = async ({client}) => assert.equal((await client.get('a')).kvs.length, 1);
const rejection = ({client}) => client.get('a', {revision: 1000});

const ENDINGS = [
  ['a call without an answer', 'unknown', lateCall],
  ['a wait without its result', 'unknown', lateState],
  ['a wrong answer', 'violation', wrongAnswer],
  ['a rejected call', 'violation', rejection],
];

test.each(ENDINGS)('on the model, %s is a violation', async (_name, _verdict, ending) => {
  const run = await runCase({members: 1}, ending);
  expect([run.verdict, outcomeOf(run, {}).findings[0]?.rule]).toEqual(['violation', 'case-failed']);
});

for (const [release, path] of [...findRealBinaries()].slice(-1))
  test.each(ENDINGS)('on a real member and a busy computer, %s has the verdict %s', async (_name, verdict, ending) => {
    const run = await runCase({members: 1, etcd: {[release]: path}}, async (context) => {
      await keepBusy(context.cluster);
      await ending(context);
    });
    const outcome = outcomeOf(run, {});
    expect([run.verdict, outcome.verdict, outcome.findings[0]?.rule]).toEqual([verdict, verdict, 'case-failed']);
    expect(outcome.reason.includes('this computer is too busy')).toBe(verdict === 'unknown');
  });
