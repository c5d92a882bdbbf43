import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {generateIdentity} from 'age-encryption';
import {expect, onTestFinished, test, vi} from 'vitest';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {keyOfLine} from '../output/result-line.ts';
import {AcceptedFailures, acceptedLines} from '../results/accepted-failures.ts';
import {RunOrder, realKeyOf} from '../spec.ts';
import {fakeSpec, STALE} from '../testing/fake-shards.ts';
import {Secret} from './secret.ts';
import {isPublicJob} from './visibility.ts';
import {publicView, secrecyOf, withheldLine} from './withhold.ts';

function eventOf(repository) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-event-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  writeFileSync(join(folder, 'event.json'), JSON.stringify({repository}));
  return {GITHUB_ACTIONS: 'true', GITHUB_EVENT_PATH: join(folder, 'event.json')};
}

test('a job of CI is public unless it is known to be private', () => {
  const unknown = [{CI: 'true'}, {JENKINS_URL: 'x'}, eventOf(undefined), {CI: '1', GITHUB_EVENT_PATH: '/missing'}];
  const open = [eventOf({private: false}), {GITLAB_CI: 'true', CI_PROJECT_VISIBILITY: 'internal'}];
  const closed = [{}, eventOf({private: true}), {CI: 'true', CI_PROJECT_VISIBILITY: 'private'}];
  expect([...unknown, ...open].filter((env) => !isPublicJob(env))).toEqual([]);
  expect([...closed, {CI: 'true', ETCDSIM_REPOSITORY: 'private'}].filter(isPublicJob)).toEqual([]);
  expect(() => isPublicJob({ETCDSIM_REPOSITORY: 'yes'})).toThrow('public or private');
});

test('the secret is a key of age, with or without the comments of its file', async () => {
  const key = await generateIdentity();
  const secrecyWith = (text) => secrecyOf({CI: 'true', ETCDSIM_SECRET: text}, undefined);
  expect(await secrecyWith(`# created: today\r\n${key}\r\n`)).toEqual(await secrecyWith(key));
  expect(await secrecyWith('')).toEqual({});
  await expect(secrecyWith('hunter2')).rejects.toThrow('is no key of age');
  await expect(secrecyWith(key.slice(0, -1))).rejects.toThrow('the key is damaged');
});

test('seeds depend on the secret, and are not consecutive', async () => {
  const [one, other] = [await generateIdentity(), await generateIdentity()].map((key) =>
    Secret.in({ETCDSIM_SECRET: key}),
  );
  const seeds = [one.seedOf('search', 1), one.seedOf('search', 2), other.seedOf('search', 1)];
  expect(seeds.every(Number.isSafeInteger)).toBe(true);
  expect(Math.min(Math.abs(seeds[0] - seeds[1]), Math.abs(seeds[0] - seeds[2]))).toBeGreaterThan(1);
});

const BREACH = {check: 'permission', rule: 'access-without-permission', message: 'alice read a', detail: 'read'};
const RUN = {run: 'swarm/7', release: '3.4.20'};
const lineWith = (...findings) => ({...RUN, verdict: 'violation', releases: ['3.5.16'], seconds: 1, findings});
const PUBLIC = fakeSpec({secrecy: {}});
const withheld = (line, accept = [], secret = undefined) =>
  withheldLine(line, PUBLIC, new AcceptedFailures(accept, undefined, secret));
const newSecret = async () => Secret.in({ETCDSIM_SECRET: await generateIdentity()});

test('only a run with a vulnerability is withheld, and only in a public job', () => {
  expect(withheld(lineWith(STALE))).toBeUndefined();
  expect(withheldLine(lineWith(BREACH), fakeSpec(), new AcceptedFailures())).toBeUndefined();
  const line = withheld({...lineWith(STALE, BREACH), ...BREACH, reproduce: 'etcdsim run', plan: {user: 'alice'}});
  expect(line).toMatchObject({verdict: 'violation', findings: [{rule: 'withheld'}]});
  expect(JSON.stringify(line)).not.toMatch(/alice|permission|etcdsim run|old value|swarm|3\.5\.16/);
});

test('a withheld run is still the same run for its shard, and for no other', () => {
  const key = keyOfLine(withheld(lineWith(BREACH)));
  const numbers = [1, 2, 3].map((index) => new RunOrder({...PUBLIC, shard: {index, count: 3}}).numberOf(key));
  expect([realKeyOf(PUBLIC, key), numbers]).toEqual([keyOfLine(RUN), [2, undefined, undefined]]);
});

test('the hash of a vulnerability needs the secret, and accepts it only with that secret', async () => {
  const [secret, other] = [await newSecret(), await newSecret()];
  const run = {findings: [{...BREACH, kind: 'violation'}], releases: ['3.5.16']};
  vi.stubEnv('ETCDSIM_SECRET', '');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => acceptedLines(run)).toThrow('set ETCDSIM_SECRET');
  const hashes = acceptedLines(run, secret);
  expect(hashes).not.toEqual(acceptedLines(run, other));
  const isAccepted = (one) => withheld(lineWith(BREACH), hashes, one).accepted;
  expect([secret, other, undefined].map(isAccepted)).toEqual([true, undefined, undefined]);
});

test('the hash of any other failure also works in the job of a fork, which has no secret', async () => {
  const run = {verdict: 'violation', findings: [{...STALE, kind: 'violation'}], releases: ['3.5.16']};
  expect(new AcceptedFailures(acceptedLines(run, await newSecret())).has(run)).toBe(true);
});

test('the verdict of the baseline stays', () => {
  const twin = {verdicts: {[signatureOf(BREACH)]: 'old'}};
  expect(Object.values(withheld({...lineWith(BREACH), twin}).twin.verdicts)).toEqual(['old']);
});

test('a public job does not see the vulnerabilities of an earlier state', () => {
  const names = ['access-without-permission.read', 'CVE-2026-33343', 'withheld', 'withheld.0a1b2c3d', 'stale-read'];
  const nights = [{causes: Object.fromEntries(names.map((name) => [name, 1]))}];
  const view = publicView({causes: names.map((name) => ({name})), nights}, PUBLIC);
  expect([view.causes.map(({name}) => name), Object.keys(view.nights[0].causes)]).toEqual([
    names.slice(3),
    names.slice(3),
  ]);
});
