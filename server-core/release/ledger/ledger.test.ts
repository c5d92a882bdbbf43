// The ledger is complete: every switch is read by the server, and nothing else decides by the release.
import {globSync, readFileSync} from 'node:fs';
import {fileURLToPath} from 'node:url';
import {describe, expect, test} from 'vitest';
import {isReleased} from '../released.ts';
import type {Change} from './change.ts';
import {isOn, releasesOfChange, switchesOf} from './change.ts';
import {ERA_CHANGES} from './era.ts';
import {LEDGER} from './ledger.ts';
import {LEDGER_MINORS, patchesByMinor, spelledOut} from './release-set.ts';
import {WATCH_CHANGES} from './watch.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const CODE = globSync('server-core/**/*.ts', {cwd: ROOT})
  .filter((path) => !path.includes('/ledger/') && !path.endsWith('.test.ts'))
  .map((path) => ({path, text: readFileSync(`${ROOT}${path}`, 'utf8').replace(/\/\/.*|\/\*[\s\S]*?\*\//g, '')}));
const ENTRIES = Object.values({...LEDGER, era: ERA_CHANGES}).flatMap((table) => Object.entries<Change>(table));

test('names of switches are unique', () => {
  expect(ENTRIES.map(([name]) => name).filter((name, i, all) => all.indexOf(name) !== i)).toEqual([]);
});

test.each(ENTRIES)('%s names releases that exist', (_name, change) => {
  for (const [minor, patches] of patchesByMinor(releasesOfChange(change))) {
    for (const patch of patches.flat().filter(Number.isFinite)) expect(isReleased(`${minor}.${patch}`)).toBe(true);
  }
});

test('the server reads every switch', () => {
  const text = CODE.map((file) => file.text).join('\n');
  const isRead = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(text);
  const switches = ENTRIES.filter(([, {notSimulated}]) => notSimulated === undefined).map(([name]) => name);
  expect(switches.filter((name) => !isRead(name))).toEqual([]);
  const others = ENTRIES.filter(([, {notSimulated}]) => notSimulated !== undefined).map(([name]) => name);
  expect(others.filter(isRead)).toEqual([]);
});

describe('behaviours', () => {
  const tables = CODE.filter(({path}) => path.endsWith('/behaviours.ts'));
  test.each(tables)('every field of $path is read outside it', ({path, text}) => {
    const fields = [...text.matchAll(/^ {2}readonly (\w+)\??:/gm)].map((match) => match[1] ?? '');
    const others = CODE.filter((file) => file.path !== path).map((file) => file.text);
    const isRead = (field: string): boolean => others.some((other) => new RegExp(`\\b${field}\\b`).test(other));
    expect(fields.filter((field) => !isRead(field))).toEqual([]);
  });
});

test.each([
  ['3.4.24', true],
  ['3.4.25', false],
  ['3.5.7', true],
  ['3.5.8', false],
  ['3.3.0', false],
  ['3.3.1', true],
  ['3.5.7+15271', false],
  ['3.5.7+1+15271', false],
  ['3.5.7+1527', true],
] as const)('a watch of %s repeats events after a snapshot: %s', (release, expected) => {
  expect(isOn(WATCH_CHANGES.repeatsAfterSnapshot, release)).toBe(expected);
  expect(switchesOf(WATCH_CHANGES, release).repeatsAfterSnapshot).toBe(expected);
});

test('a fix enables a change, and disables a bug', () => {
  const change = {what: '', see: '', where: '', ids: '#7 #8'};
  expect(isOn({...change, since: '3.7.1+'}, '3.4.0+8')).toBe(true);
  expect(isOn({...change, bugIn: '3.0-3.7'}, '3.4.0+7')).toBe(false);
});

test.each(['', '3.99', '3.99-', '3.4-, 3.6', '3.6-3.4', '3.5.9-3.5.2', '3.4.1-3.5.2', '3.5+', '3.5,3.6'])(
  "'%s' is no set of releases",
  (set) => {
    expect(() => patchesByMinor(set)).toThrow();
  },
);

test('an open end reaches the newest minor, and readers get it by name', () => {
  const [before, newest] = LEDGER_MINORS.slice(-2);
  expect(['3.0.2, 3.4-', `${newest}-`, `${before}.1-`, `${newest}.1-`, '3.4.1-', '3.4.1+'].map(spelledOut)).toEqual([
    `3.0.2, 3.4-${newest}`,
    newest,
    `${before}.1+, ${newest}`,
    `${newest}.1+`,
    `3.4.1+, 3.5-${newest}`,
    '3.4.1+',
  ]);
});
