// What goes wrong in the code of a case: foreign timers, forgotten awaits, misspelled names. Each gives one message with the solution, and
// none ends Node or is taken for a fault of etcd.
import {randomUUID} from 'node:crypto';
import {readFile} from 'node:fs/promises';
import {setTimeout as realSleep} from 'node:timers/promises';
import {promisify} from 'node:util';
import {describe, expect, test, vi} from 'vitest';
import type {FaultSpec} from '../api/faults.ts';
import type {Context} from './simulate.ts';
import {runCase} from './simulate.ts';

const run = (body: (context: Context) => Promise<void>) => runCase({members: 1}, body);

describe('clocks, timers and random numbers inside a case are virtual', () => {
  const clocks = () => [
    Date.now(),
    Date.parse(new Date().toISOString()),
    Temporal.Now.instant().epochMilliseconds,
    Temporal.Now.zonedDateTimeISO('Asia/Tokyo').epochMilliseconds,
    Temporal.Now.plainDateTimeISO('UTC').toZonedDateTime('UTC').epochMilliseconds,
    performance.now(),
    Number(process.hrtime.bigint() / 1_000_000n),
  ];

  /** Seconds of virtual time that the code takes, by every clock. */
  async function clocksOf(code: () => Promise<unknown>): Promise<unknown> {
    let seen: unknown;
    await run(async () => {
      const before = clocks();
      await code();
      seen = clocks().map((time, i) => Math.round((time - (before[i] ?? 0)) / 1000));
    });
    return seen;
  }

  test.each<[string, () => Promise<unknown>]>([
    ['setTimeout', () => new Promise((done) => setTimeout(done, 3_600_000))],
    ['node:timers/promises', () => realSleep(3_600_000)],
    ['util.promisify(setTimeout)', () => promisify(setTimeout)(3_600_000)],
    [
      'setInterval',
      () =>
        new Promise<void>((done) => {
          let count = 0;
          const timer = setInterval(() => {
            if (++count < 3_600) return;
            clearInterval(timer);
            done();
          }, 1_000);
        }),
    ],
    [
      'AbortSignal.timeout',
      () => new Promise((done) => AbortSignal.timeout(3_600_000).addEventListener('abort', done)),
    ],
  ])('%s', async (_name, code) => {
    expect(await clocksOf(code)).toEqual(clocks().map(() => 3_600));
  });

  test('random numbers depend on the seed alone', async () => {
    const draw = async () => {
      const drawn: unknown[] = [];
      await run(async () => {
        drawn.push(Math.random(), randomUUID(), crypto.randomUUID(), crypto.getRandomValues(new Uint32Array(2)));
      });
      return drawn;
    };
    const first = await draw();
    expect(await draw()).toEqual(first);
    expect(new Set(first.map(String)).size).toBe(first.length);
    expect(first[1]).toMatch(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  });

  test.each(['before', 'inside'])('fake timers of vitest that start %s a case do no harm', async (moment) => {
    const hour = () => clocksOf(() => new Promise((done) => setTimeout(done, 3_600_000)));
    try {
      if (moment === 'before') vi.useFakeTimers();
      else await run(async () => void vi.useFakeTimers());
      expect(await hour()).toEqual(clocks().map(() => 3_600));
    } finally {
      vi.useRealTimers();
    }
    expect(await hour()).toEqual(clocks().map(() => 3_600));
    await new Promise((done) => setTimeout(done, 1));
    clearTimeout(setTimeout(() => undefined, 1));
  });

  test('outside of cases nothing changes', async () => {
    await run(async () => undefined);
    expect(Math.abs(Date.now() - performance.timeOrigin - performance.now())).toBeLessThan(60_000);
    expect(new Date() instanceof Date && new Date().constructor === Date).toBe(true);
    expect(typeof Date()).toBe('string');
  });
});

test('a wait that lost a race ends with the case', async () => {
  const {verdict, virtualUs} = await run(async ({cluster, client}) => {
    await Promise.race([client.put('a', '1'), cluster.sleep('20h')]);
  });
  expect(verdict).toBe('ok');
  expect(virtualUs).toBeLessThan(60_000_000);
});

test('a check that has lost a race may stay open', async () => {
  const {verdict} = await run(async ({cluster, client}) => {
    await Promise.race([client.put('a', '1'), cluster.eventually(() => false)]);
  });
  expect(verdict).toBe('ok');
});

test('a rejected promise that nothing handles fails the case, not Node', async () => {
  const {verdict, failure} = await run(async ({cluster, client}) => {
    void client.put('', 'x');
    await cluster.sleep('1s');
  });
  expect(verdict).toBe('violation');
  expect(String(failure)).toContain('etcdserver: key is not provided (nothing handles this error: write await');
});

test.each<[string, (context: Context) => Promise<void>]>([
  [
    'the case ended before its first call was answered; write await',
    async ({client}) => {
      void client.put('a', '1');
    },
  ],
  [
    'had its result; write await: await cluster.eventually',
    async ({cluster, client}) => {
      await client.put('a', '1');
      void cluster.eventually(() => false);
    },
  ],
  ["txn: a condition: there is no option 'modRevision'", ({client}) => client.txn({if: [{key: 'a', modRevision: 9}]})],
  ['txn: a condition needs exactly one of value,', ({client}) => client.txn({if: [{key: 'a'}]})],
  ["txn: there is no option 'compare'", ({client}) => client.txn({compare: []})],
  ["txn: an operation: there is no option 'range'", ({client}) => client.txn({else: [{range: {key: 'a'}}]})],
  [
    "get: there is no option 'prefx'; the nearest is prefix",
    async ({client}) => {
      await client.get('a', {prefx: true} as object);
    },
  ],
  [
    "leaseGrant: there is no option 'tll'; the nearest is ttl",
    async ({client}) => {
      await client.leaseGrant({tll: 5} as object);
    },
  ],
  [
    "roleGrantPermission: perm: there is no option 'permType'",
    async ({client}) => {
      await client.roleGrantPermission({name: 'a', perm: {permType: 'read', key: 'a'}} as object);
    },
  ],
  [
    'alarm: action: "disarm" is not a value of this field',
    async ({client}) => {
      await client.alarm({action: 'disarm'} as object);
    },
  ],
  [
    "start: there is no option 'flag'; the nearest is flags",
    async ({cluster}) => {
      await cluster.members[0].restart({flag: {'snapshot-count': 5}} as object);
    },
  ],
  [
    "there is no fault 'partion'; the nearest is partition",
    async ({cluster}) => {
      await cluster.fault({kind: 'partion'} as unknown as FaultSpec);
    },
  ],
  [
    "fault partition: there is no option 'shap'; the nearest is shape",
    async ({cluster}) => {
      await cluster.fault({kind: 'partition', shap: 'ring'} as unknown as FaultSpec);
    },
  ],
  [
    "there is no failpoint 'raftBeforSave'; the nearest is raftBeforeSave",
    async ({cluster}) => {
      await cluster.fault({kind: 'failpoint', name: 'raftBeforSave'} as unknown as FaultSpec);
    },
  ],
  [
    'lease: "xyz" is not the id of a lease',
    async ({client}) => {
      await client.put('a', '1', {lease: 'xyz'});
    },
  ],
  [
    'must be a string or a Uint8Array, but it is undefined',
    async ({client}) => {
      await client.lock(undefined as unknown as string);
    },
  ],
  [
    'must be a string or a Uint8Array, but it is 1',
    async ({client}) => {
      await client.put('a', 1 as unknown as string);
    },
  ],
  [
    'restore: bumpRevision is -5',
    async ({cluster}) => {
      await cluster.restore({}, {members: ['m4'], bumpRevision: -5, markCompacted: true});
    },
  ],
  [
    'fault slow-disk: factor: ',
    async ({cluster}) => {
      await cluster.fault({kind: 'slow-disk', factor: 'a lot'} as unknown as FaultSpec);
    },
  ],
  [
    'wrap the I/O: await cluster.real(',
    async ({cluster, client}) => {
      void (async () => {
        for (;;) await cluster.sleep(1);
      })();
      await readFile(import.meta.filename);
      await client.put('a', '1');
    },
  ],
])('%s', async (message, body) => {
  await expect(run(body)).rejects.toThrow(message);
});

test('learners in a release without them', async () => {
  const body = async ({cluster}: Context) => void (await cluster.addMember('m2', {learner: true}));
  await expect(runCase({members: 1, release: '3.3'}, body)).rejects.toThrow(
    "learner: etcd 3.3.27 has no learners; limit the case with appliesTo: '3.4-'",
  );
});

test('options that do not exist', async () => {
  await expect(runCase({member: 3} as object, async () => undefined)).rejects.toThrow(
    "cluster: there is no option 'member'; the nearest is members",
  );
  await expect(runCase({members: 1, flags: {'snapshot-cont': 5}}, async () => undefined)).rejects.toThrow(
    /--snapshot-cont: etcd has no such flag from 3\.0 to 3\.\d+; the nearest is --snapshot-count/,
  );
  const flags = {'max-learners': 2};
  await expect(runCase({members: 1, release: '3.4', flags}, async () => undefined)).rejects.toThrow(
    /^flags: m1 .*flag provided but not defined: -max-learners; .*appliesTo/,
  );
});
