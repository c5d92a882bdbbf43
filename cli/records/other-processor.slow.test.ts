// The record of a binary for another processor opens, says why it cannot replay, and offers what can be tried.
import {writeFileSync} from 'node:fs';
import {expect, onTestFinished, test} from 'vitest';
import {HOST, PROCESSORS, UNNAMED_PROCESSOR} from '../../sim/linux/processors/processors.ts';
import {etcdsim, jsonIn, unpackStored} from '../testing/stored.ts';

const OTHER = PROCESSORS.find((one) => one !== HOST).name;
const WHY = `made with etcd 3.3.25 for ${OTHER}, and this computer has ${HOST.name}`;

function fromThere(name: string, fields = {}) {
  const at = unpackStored();
  const record = jsonIn(at(`0.4.0/${name}.json`));
  // As 0.4.0 has stored it, it is of x86-64.
  const processor = OTHER === UNNAMED_PROCESSOR.name ? undefined : OTHER;
  for (const {path, value} of record.overrides)
    if (path.startsWith('binary:')) Object.assign(value, {processor}, fields);
  writeFileSync(at('there.json'), JSON.stringify(record));
  return {path: at('there.json'), page: at('page.html'), record};
}

test.each(['replay', 'logs', 'explain', 'run', 'replay --binary 3.3.25'])('%s says why', async (line) => {
  const words = line.split(' ');
  const {path} = fromThere('binary-failing-run', {source: '3.3.25'});
  const {status, stderr} = await etcdsim(words[0], path, ...words.slice(1));
  expect([status, stderr]).toEqual([2, expect.stringContaining(WHY)]);
  expect(stderr).toContain(`etcdsim run ${path} --binary 3.3.25 --seeds 1..20`);
});

test.each([
  ['binary-failing-run', /try its plan .*: etcdsim run \S+there.json --binary PATH --seeds 1..20$/],
  ['program-run', /with your program built for it: etcdsim run \S+ --binary PATH --seeds 1..20 -- PROGRAM$/],
  ['case-run', /try its case .*: etcdsim run \S+\.case\.\w+ --binary PATH --seeds 1..20$/],
  ['binary-served-run', /etcdsim serve --binary PATH$/],
])('%s offers what fits it, and has a page', async (name, offer) => {
  const {path, page} = fromThere(name);
  expect(await etcdsim('replay', path)).toMatchObject({status: 2, stderr: expect.stringMatching(offer)});
  expect(await etcdsim('report', path, '--out', page)).toMatchObject({status: 0, stderr: expect.stringContaining(WHY)});
});

test('its program is not taken for one of this computer', async () => {
  const {path} = fromThere('program-run');
  const {status, stderr} = await etcdsim('run', path, '--seeds', '1..2');
  expect([status, stderr]).toEqual([2, expect.stringContaining('-- PROGRAM')]);
});

test('on a system without the supervisor, a record of this processor still has a page', async () => {
  const {path, page} = fromThere('binary-failing-run', {processor: HOST.name});
  const platform = Object.getOwnPropertyDescriptor(process, 'platform');
  Object.defineProperty(process, 'platform', {value: 'darwin'});
  onTestFinished(() => void Object.defineProperty(process, 'platform', platform));
  expect(await etcdsim('report', path, '--out', page)).toMatchObject({
    status: 0,
    stderr: expect.stringContaining('needs Linux'),
  });
});

test('its history is still checked', async () => {
  const {path} = fromThere('binary-failing-run');
  expect((await etcdsim('check', path)).status).toBe(1);
});
