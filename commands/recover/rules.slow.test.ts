// The rules of the answer, over random damage and random sets of inputs. Each write has its own key and value, so a search
// for the value in the bytes of a file shows what an input contains, without any of our readers.
import {rmSync} from 'node:fs';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {beforeAll, expect, test} from 'vitest';
import {examine} from '../../deployment/examination/examine.ts';
import {digestOf, hasValue} from '../../deployment/examination/stored/contents.ts';
import {expectedOf} from './recoveries.ts';
import {Reference} from './reference.ts';
import {changed, cutAt, zeroedAt} from './testing/damage.ts';
import {answerFor, filesOf, happen, outageIn, save, without} from './testing/outages.ts';

const DB = 'member/snap/db';
const OPTIONS = {release: '3.5.16', flags: {'snapshot-count': '25'}};
const STAGE_COUNT = 12;
const textOf = (number) => `<value ${number}>`.padEnd(150, '.');

/** By the size of the cluster: three moments, each with the directories of its members and a backup. */
const moments = {1: [], 3: []};
/** Single members that have lost the end of their WAL, and have then taken more writes. */
const torn = [];

async function write({cluster, client}, from, count) {
  for (let number = from; number < from + count; number++)
    await cluster.eventually(() => client.put(`k${number}`, textOf(number)));
  await cluster.sleep('1s');
}

async function keep({cluster}) {
  const backup = cluster.driver.snapshot((await cluster.members[0].snapshot()).id);
  return {backup, dirs: cluster.members.map(filesOf)};
}

async function tear(lostCount) {
  await happen({release: '3.5.16', members: 1}, async (context) => {
    const [m1] = context.cluster.members;
    await write(context, 0, STAGE_COUNT);
    const before = await keep(context);
    await write(context, STAGE_COUNT, STAGE_COUNT);
    await m1.kill();
    for (const [path, bytes] of cutAt(filesOf(m1), textOf(2 * STAGE_COUNT - lostCount))) m1.files.write(path, bytes);
    m1.launch();
    await context.cluster.sleep('5s');
    // The member skips the entries that its database seems to have, and does not answer them.
    const impatient = m1.client.with({timeout: '200ms'});
    for (let number = 2 * STAGE_COUNT; number < 3 * STAGE_COUNT; number++)
      await impatient.put(`k${number}`, textOf(number)).catch(() => undefined);
    await context.cluster.sleep('1s');
    const after = {...before, dirs: [filesOf(m1)]};
    torn.push([before, before, after]);
  });
}

beforeAll(async () => {
  for (const members of [1, 3])
    await happen({...OPTIONS, members}, async (context) => {
      for (let stage = 0; stage < 3; stage++) {
        await write(context, stage * STAGE_COUNT, STAGE_COUNT);
        moments[members].push(await keep(context));
      }
    });
  for (const lostCount of [4, 9]) await tear(lostCount);
});

const DAMAGES = {
  'no database': (files) => without(files, '/db'),
  'old database': (files, _, early) => new Map(files).set(DB, early.get(DB)),
  'flipped value': (files, text) => changed(files, '/db', text),
  'zeroed page': zeroedAt,
  'no snap files': (files) => without(files, '.snap'),
  'cut WAL': cutAt,
  'flipped WAL': (files, text) => changed(files, '.wal', text),
  'no WAL': (files) => without(files, '.wal'),
};

const damage = fc.tuple(fc.constantFrom(...Object.keys(DAMAGES)), fc.nat(3 * STAGE_COUNT - 1));
const directory = fc.record({
  member: fc.nat(2),
  moment: fc.constantFrom(2, 2, 2, 1, 0),
  damages: fc.oneof(fc.constant([]), fc.array(damage, {minLength: 1, maxLength: 2})),
});
const outages = fc.record({
  past: fc.constantFrom('three', 'three', 'three', 'one', 0, 1),
  directories: fc.uniqueArray(directory, {minLength: 1, maxLength: 3, selector: ({member}) => member}),
  backups: fc.uniqueArray(fc.nat(2), {maxLength: 1}),
});

const momentsOf = (past) => ({three: moments[3], one: moments[1]})[past] ?? torn[past];

function filesFor(past, {member, moment, damages}) {
  const [own, early] = [moment, 0].map((at) => momentsOf(past)[at].dirs).map((dirs) => dirs[member % dirs.length]);
  return damages.reduce((files, [name, number]) => DAMAGES[name](files, textOf(number), early), own);
}

const savedOf = ({past, directories, backups}) =>
  Object.fromEntries([
    ...directories.map((one, at) => [`dir${at}`, filesFor(past, one)]).filter(([, files]) => files.size > 0),
    ...backups.map((moment) => [`backup${moment}.db`, momentsOf(past)[moment].backup]),
  ]);

/** Each recovery with the data and the loss that it should end with, the best first. */
async function judged(saved) {
  const folder = save(saved);
  const {outage} = Object.keys(saved).length === 0 ? {} : await outageIn(folder, saved);
  const all = outage === undefined ? [] : expectedOf(outage, new Reference(outage));
  for (const name of Object.keys(saved)) rmSync(join(folder, name), {recursive: true});
  return {outage, all};
}

const isProved = (one) => one !== undefined && (one.loss ?? one.possibleLoss ?? one.doubts[0]) === undefined;

const numbersIn = (files) =>
  new Set(
    files.flatMap((bytes) =>
      [
        ...Buffer.from(bytes)
          .toString('latin1')
          .matchAll(/<value (\d+)>\.{100}/g),
      ].map(([, n]) => Number(n)),
    ),
  );

test('what a recovery drops from any input is counted as lost, and with damage at least doubted', async () => {
  const seen = {proved: 0, counted: 0, disagreeing: 0};
  const rule = fc.property(outages, async (given) => {
    const saved = savedOf(given);
    const {outage, all} = await judged(saved);
    const filesIn = (names) =>
      names.flatMap((name) => (saved[name] instanceof Map ? [...saved[name].values()] : [saved[name]]));
    const isSound = ({problems}) => problems.length === 0;
    const sound = (outage?.inputs ?? []).filter(isSound).map(({path}) => path.split(/[/\\]/).at(-1));
    const flipCount = given.directories
      .flatMap(({damages}) => damages)
      .filter(([name]) => name === 'flipped value').length;
    for (const one of all) {
      const {keys} = one.candidate.contents;
      const droppedOf = (names) =>
        [...numbersIn(filesIn(names))].filter((n) => !hasValue(keys.get(`k${n}`), textOf(n)));
      const counted = (one.loss?.keyCount ?? 0) + (one.possibleLoss?.keyCount ?? 0);
      if (one.doubts.length === 0) expect(droppedOf(Object.keys(saved)).length).toBeLessThanOrEqual(counted);
      // A wrong value that no replay can correct is only doubted.
      else expect(droppedOf(sound).length).toBeLessThanOrEqual(counted + flipCount);
      seen.proved += Number(isProved(one));
      seen.counted += Number(counted > 0);
      seen.disagreeing += Number(one.doubts.some((doubt) => doubt.includes('different data')));
    }
  });
  const examples = [[{past: 1, directories: [{member: 0, moment: 2, damages: []}], backups: []}]];
  await fc.assert(rule, {numRuns: 25, examples});
  expect(Object.values(seen)).not.toContain(0);
});

const cut = fc.record({
  member: fc.nat(2),
  moment: fc.constant(2),
  damages: fc.tuple(fc.tuple(fc.constant('cut WAL'), fc.nat(3 * STAGE_COUNT - 1))),
});
const oldOf = (member) => ({member, moment: 0, damages: []});

/** Inputs that the others show to be old or cut. */
function visiblyOld({past, directories, backups}, how) {
  const isLater = ({moment, damages}) => moment > 0 && damages.length === 0;
  if (how === 'earlier copies') return directories.filter(isLater).map(({member}) => oldOf(member));
  if (how !== 'an earlier quorum') return [how];
  const hasLater = backups.some((moment) => moment > 0) || directories.some(isLater);
  const others = [0, 1, 2].filter((member) => directories.every((one) => one.member !== member));
  return hasLater && past === 'three' && others.length > 1 ? others.map(oldOf) : [];
}

test('an input that is visibly old or cut can supply data, but never improves the verdict on the same data', async () => {
  let unprovedCount = 0;
  const additions = fc.oneof(fc.constantFrom('earlier copies', 'an earlier quorum'), cut);
  const rule = fc.property(outages, additions, async (given, how) => {
    const added = visiblyOld(given, how);
    fc.pre(added.length > 0);
    const before = await judged(savedOf(given));
    const after = await judged(savedOf({...given, directories: [...given.directories, ...added]}));
    const [[best], [other]] = [before.all, after.all];
    if (best === undefined || other === undefined || isProved(best)) return;
    unprovedCount++;
    if (before.outage.acknowledged.unknown.length > 0) expect(other.doubts).not.toEqual([]);
    if (digestOf(best.candidate.contents) === digestOf(other.candidate.contents)) expect(isProved(other)).toBe(false);
  });
  const apart = [2, 1, 1].map((moment, member) => ({member, moment, damages: []}));
  const examples = [
    [{past: 'three', directories: [], backups: [1]}, 'an earlier quorum'],
    [
      {past: 'three', directories: apart, backups: []},
      {member: 1, moment: 2, damages: [['cut WAL', 0]]},
    ],
  ];
  await fc.assert(rule, {numRuns: 12, examples});
  expect(unprovedCount).toBeGreaterThan(1);
});

test('an archive or database that was not read forbids the proof', async () => {
  const XZ = Buffer.from('fd377a585a00', 'hex');
  const unread = fc.constantFrom(
    () => ({more: new Map([['m1.tar.xz', Buffer.concat([XZ, Buffer.alloc(600, 7)])]])}),
    ({backup}) => ({'cut.db': backup.slice(0, -700)}),
    ({backup}) => ({more: new Map([['newer.db', Buffer.from(backup).fill(7, 0, 8192)]])}),
  );
  const rule = fc.property(outages, unread, async (given, add) => {
    const whole = {...given, directories: [0, 1, 2].map((member) => ({member, moment: 2, damages: []}))};
    for (const one of [given, whole]) {
      const saved = savedOf(one);
      fc.pre(Object.keys(saved).length > 0);
      expect((await judged({...saved, ...add(momentsOf(given.past)[2])})).all.filter(isProved)).toEqual([]);
    }
  });
  await fc.assert(rule, {numRuns: 6});
});

test('a WAL that has lost entries does not overrule the database that has them', async () => {
  const answer = await answerFor({m1: torn[1][2].dirs[0]});
  expect([answer.verdict, answer.chosen, answer.isHealthy]).toEqual(['loses', 'start', false]);
  const saved = {m1: torn[1][2].dirs[0]};
  const {inputs} = (await outageIn(save(saved), saved)).read;
  expect(examine({inputs}).states).toMatchObject([{kind: 'diverged'}]);
  expect(answer.divergence.sides).toMatchObject([
    {title: 'm1', lostCount: 7},
    {title: 'a replay of the whole WAL', lostCount: 9},
  ]);
});
