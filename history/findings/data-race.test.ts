// The reports of Go's race detector as findings: what is read from them, and which of them are the same race.
import {expect, test} from 'vitest';
import {raceFinding} from './data-race.ts';
import {hasOnlyRaced, raceReportsIn} from './race-report.ts';
import {signatureOf} from './same-failure.ts';
import {RACE_OUTPUT} from './testing/race-output.ts';
import {inventedRace, shelfFrame} from './testing/races.ts';

const findingsIn = (output: string) =>
  raceReportsIn(output.split('\n')).map((report) => raceFinding(report, {member: 'm1', atUs: 5}));

test('a finding has both accesses with their stacks, and the places at which the goroutines were created', () => {
  const [counter, table, ...others] = findingsIn(RACE_OUTPUT);
  expect(others).toEqual([]);
  expect(counter).toMatchObject({
    rule: 'data-race',
    kind: 'violation',
    expectation: 'main.account.deposit and main.account.withdraw',
    message:
      'm1 has a data race: nothing orders a read in main.account.withdraw (detector.go:37) after a write in main.account.deposit (detector.go:33)',
  });
  expect(counter.accesses.map(({kind, stack}) => [kind, stack.length, stack[0]])).toEqual([
    ['read', 4, {name: 'main.(*account).withdraw', file: 'detector.go', line: 37}],
    ['write', 4, {name: 'main.(*account).deposit', file: 'detector.go', line: 33}],
  ]);
  expect(counter.stack).toContain('Goroutine 9 (running) created at:\n  main.together()\n      detector.go:20');
  expect(table.expectation).toBe('main.insert and main.table');
});

test('other output between the pieces of a report changes nothing', () => {
  const log = '{"level":"info","msg":"Read at last"}\n';
  const mixed = RACE_OUTPUT.replaceAll(' by goroutine', ` by ${log}goroutine`)
    .replaceAll(/^ {2}main/gm, `${log}$&`)
    .replaceAll('WARNING', 'unfinished line WARNING');
  const accessesIn = (output: string) => findingsIn(output).map(({accesses}) => accesses);
  expect(accessesIn(mixed)).toEqual(accessesIn(RACE_OUTPUT));
});

test('a report that is cut off does not spoil the next, and a lost stack is said to be', () => {
  const cut = RACE_OUTPUT.slice(0, RACE_OUTPUT.indexOf('Previous'));
  expect(findingsIn(`${cut}${RACE_OUTPUT}`)).toEqual(findingsIn(RACE_OUTPUT));
  const [lost] = findingsIn(
    `${cut}Previous write at 0x01 by main goroutine:\n  [failed to restore the stack]\n==================`,
  );
  expect(lost.message).toMatch(/after a write whose stack is lost$/);
});

const ADD = '(*Shelf).Add';
const TAKE = '(*Shelf).Take';
const below = (name: string, file: string) => [{name, file, line: 1}, shelfFrame(ADD)];

test.each([
  ['the other order', TAKE, ADD],
  ['moved lines and another caller', [shelfFrame(ADD, 99), shelfFrame('Open')], TAKE],
  ['a closure', `${ADD}.func3.1`, `${TAKE}.gowrap2`],
  ['the body of a loop over a function', `${ADD}-range1`, TAKE],
  ['type arguments', '(*Shelf[go.shape.*example.com/shop/item.Item]).Add', TAKE],
  ["a map of Go's runtime", below('internal/runtime/maps.(*Map).Delete', '/usr/local/go/src/map.go'), TAKE],
  ['a library', below('example.org/tree.(*Tree).Put', '/go/pkg/mod/example.org/tree@v1.2.0/tree.go'), TAKE],
  ['generated code', below('example.com/shop/api.(*Item).GetName', '/src/shop/api/item.pb.go'), TAKE],
])('it is the same race with %s', (_, later, earlier) => {
  expect(signatureOf(inventedRace(later, earlier))).toBe(signatureOf(inventedRace(ADD, TAKE)));
});

test.each([
  [
    'etcd as a downloaded module',
    'go.etcd.io/etcd/server/v3/shelf.Fill',
    'go.etcd.io/etcd/server/v3@v3.6.0/shelf/a.go',
  ],
  ['a module without a host name', 'shop/shelf.Fill', 'shop/shelf/a.go'],
  ['a host that is named like a package of Go', 'log.example.com/shelf.Fill', 'log.example.com/shelf/a.go'],
])('a function of %s names a race', (_, name, file) => {
  expect(inventedRace(below(name, file), TAKE).expectation).toBe('shelf.Fill and shelf.Shelf.Take');
});

const RACED = '    testing.go:1712: race detected during execution of test';

test.each([
  [66, [], true],
  [1, ['--- FAIL: TestShelf (0.00s)', RACED, 'FAIL'], true],
  [1, ['PASS', 'race detected outside of test execution', 'FAIL'], true],
  [1, ['--- FAIL: TestShelf (0.00s)', '    shelf_test.go:12: got 1, want 2', RACED], false],
  [1, ['cannot connect'], false],
  [2, [RACED], false],
])('exit code %i after %j is only about the race: %s', (exitCode, lines, expected) => {
  expect(hasOnlyRaced(exitCode, lines)).toBe(expected);
});
