// Lines that etcdsim wrote for records of format 2 still accept their failures. If a new wording fails this, see
// history/legacy/findings.ts.
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {finding} from '../../history/findings/finding.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {typedFinding} from '../../history/legacy/findings.ts';
import {OLD_SENTENCES} from '../../history/legacy/sentences.ts';
import type {Operation} from '../../history/operation.ts';
import {AcceptedFailures, acceptedLines} from './accepted-failures.ts';

const answered = (id: number, request: Operation['request'], response: object) =>
  ({
    id,
    client: 1,
    request,
    callUs: 0,
    returnUs: 1,
    outcome: {kind: 'ok', response: {...response, revision: id, member: 'm1'}},
  }) as Operation;
const other = answered(7, {kind: 'put', key: 'a', value: 'b'}, {kind: 'put'});
const operation = answered(3, {kind: 'range', key: 'a'}, {kind: 'range', kvs: [], count: 0, more: false});
const log = {id: 2, client: 1, request: {key: 'a'}, openedUs: 0, entries: []};
const event = {type: 'put', key: 'a', value: 'b', modRevision: 7, createRevision: 7, version: 1} as const;
const server = {member: 'm2', release: '3.5.16'};

const STORED = [
  [finding('stale-read', {operation, other}), '2b8dab6088dac8e27a6b4cf7da40370d59798c370f67f98c49a22b9c1d6cf2fc'],
  [
    finding('revision-of-two-writes', {operation: other, other}),
    '5f29d054ef933300adc859ef7d2c9229b175e7d9f55f27e3927090a1af6acc85',
  ],
  [
    finding('write-lost-at-end', {operation: other, more: 2, member: 'm1', revision: 5}),
    'eeac5aef0cc054db8ce6bb0c685f1d63874ae72d0c2446891b0d8951a936c611',
  ],
  [
    finding('client-revision-went-back', {operation, other, revision: 3, before: 7}),
    'f1085c11ed05e240d3204792a5b3e79f66ac2faa3fe0f1e4bcbc41eeb3953073',
  ],
  [
    finding('event-missed', {log, watch: 2, event, other: event, by: undefined, atUs: 5, more: 3}),
    'a0b6a2deb59c018f8985c50814cfb2fa33df27cf704cbc6d63b1346c635e05b4',
  ],
  [
    finding('denied-despite-permission', {asked: operation, error: 'permission denied'}),
    'e8a583749e2bb10adbb6a0cb9b5a8ab6c6d066829e8071f7d8341b6fff91f419',
  ],
  [
    finding('member-exited', {
      ...server,
      error: 'tocommit(12) is out of range',
      said: 'raft: panic: tocommit(12) is out of range',
    }),
    '5e98ec7347157d7a0119dd6a0f7245091f40385e5ca2e552b8ff5f816d9a56b9',
  ],
  [
    finding('member-died', {...server, error: 'too many learners', entry: 9, releases: ['3.5.16'], version: 305}),
    '5011d31e2fffb31f8920a9a7dad9a65a47889bb2caf9c511bee3c626f037ad95',
  ],
  [
    finding('two-leaders', {member: 'm1', term: 4, leader: 'm2'}),
    '5dc36d2497748e02f432d732d35ee7f314ab18a7d959ffd447e2999ceba6e275',
  ],
  [
    finding('no-leader', {seconds: 30, error: 'Unavailable: etcdserver: no leader', errorCount: 3, errorTotal: 4}),
    '97a15c63a98b1ce0d3f148ae0620acb8096ebbe0038313865cd0beb4c2af8deb',
  ],
  [
    finding('case-failed', {thrown: 'expected 2, received 1 (a.case.ts:4)'}),
    'f686622d33027230506324797b67811198058ed76e2632bed62313053be56282',
  ],
] as const;

const run = {verdict: 'violation', releases: ['3.5.16']} as const;

test.each(STORED.map(([found, hash]) => [found.rule, found, hash] as const))('%s', (_rule, found, hash) => {
  expect(new AcceptedFailures([hash]).has({...run, findings: [found]})).toBe(true);
  const {check, kind, message} = found;
  expect(signatureOf(typedFinding({check, kind, message}))).toBe(signatureOf(found));
});

test('a new line does not depend on the wording, and stays the same', () => {
  const [[found]] = STORED;
  const lines = acceptedLines({releases: ['3.5.16'], findings: [found]});
  expect(lines).toEqual(['9b4a9a839944c35f875e32d567ce66d5e5815be84ba478ed3814b80505fe1e4c']);
  expect(new AcceptedFailures(lines).has({...run, findings: [{...found, message: 'other words'}]})).toBe(true);
});

test('the words by which each old sentence is known are still in the rules', () => {
  const folder = join(import.meta.dirname, '../../history/findings');
  const names = readdirSync(folder, {recursive: true, encoding: 'utf8'}).filter((name) =>
    /(?<!\.test)\.ts$/.test(name),
  );
  const source = names.map((name) => readFileSync(join(folder, name), 'utf8')).join();
  const parts = Object.values(OLD_SENTENCES).flatMap((rows) => rows.map(([, part]) => part));
  const words = parts.filter((part) => typeof part === 'string').map((part) => part.replace(/^[ ,:]+|[ ,:]+$/g, ''));
  expect(words.length).toBeGreaterThan(100);
  expect(words.filter((part) => !source.includes(part))).toEqual([]);
});
