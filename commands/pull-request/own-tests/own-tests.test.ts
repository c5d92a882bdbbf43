// Which tests a change has touched, what is left of them if some do not compile, and what their runs say.
import {expect, test} from 'vitest';
import {declarationsOf} from '../go-source.ts';
import {changedAmong} from './changed-tests.ts';
import {runOf, withoutErrors} from './go-tests.ts';
import {needsAnotherRun, verdictOf} from './verdict.ts';

const SOURCE = `package p

import (
	"errors"
	t2 "testing"
)

var (
	cases = []string{
		"a",
	}
	text = \`
func TestInText(t *testing.T) {
\`
)

type fake[T any] struct{}

func (f *fake[T]) TestMethod() {}

func newFake() *fake[int] { return nil }

// TestTable has a { in its comment.
func TestTable(t *t2.T) {
	use(cases, "}")
}

func TestFake(t *t2.T) {
	errors.Is(newFake(), ErrNew)
}

func Testimony() {}

func TestMain(m *t2.M) {}
`;

const changedBy = (from, to) => {
  const after = declarationsOf(SOURCE.replace(from, to));
  return changedAmong(after, declarationsOf(SOURCE), after);
};

test.each([
  ['use(cases', 'check(cases', ['TestTable']],
  ['"a",', '"a", "b",', ['TestTable']],
  ['TestMethod() {}', 'TestMethod() { panic(1) }', ['TestFake']],
  ['func Testimony', 'func Test_new(t *t2.T) {}\nfunc Testimony', ['Test_new']],
  ['func Testimony', 'func FuzzNew(f *t2.F) {}\nfunc Testimony', ['FuzzNew']],
  ['in its comment', 'somewhere', []],
  ['Testimony() {}', 'Testimony() { a() }', []],
  ['*t2.M) {}', '*t2.M) { a() }', []],
])('replacing %j by %j changes the tests %j', (from, to, names) => {
  expect(changedBy(from, to)).toEqual(names);
});

const lineOf = (text) => SOURCE.split('\n').findIndex((line) => line.includes(text)) + 1;

test('a test that does not compile goes with its import, and the other lines stay where they are', () => {
  const errors = [
    {line: lineOf('ErrNew'), message: 'undefined: ErrNew'},
    {line: lineOf('"errors"'), message: '"errors" imported and not used'},
  ];
  const {source, removed} = withoutErrors(SOURCE, errors);
  expect([removed, source.includes('ErrNew'), source.includes('_ "errors"')]).toEqual([['TestFake'], false, true]);
  expect(source.split('\n')[lineOf('TestMain') - 1]).toContain('TestMain');
});

test('without its TestMain, no test of a package runs', () => {
  expect(withoutErrors(SOURCE, [{line: lineOf('TestMain'), message: 'undefined: x'}])).toBeUndefined();
});

test('the message of a failure is that of its first error, and no line of its log', () => {
  const output =
    '\x16=== RUN   TestA\n    a_test.go:3: starting\n\x0f    a_test.go:4: got 1\x0e\n\x16--- FAIL: TestA (0.00s)\n';
  expect(runOf({failure: 'failed with exit code 1', output}, 1)).toMatchObject({
    result: 'failed',
    message: 'a_test.go:4: got 1',
  });
});

test('a test that logs its message and then fails has that message', () => {
  const output = '\x16=== RUN   TestA\n    a_test.go:5: assertion failed\n\x16--- FAIL: TestA (0.00s)\n';
  expect(runOf({failure: 'failed with exit code 1', output}, 1).message).toBe('a_test.go:5: assertion failed');
});

test('a binary that lacks the test has not passed it', () => {
  expect(runOf({failure: undefined, output: 'testing: warning: no tests to run\n\x16PASS\n'}, 1).result).toBe(
    'skipped',
  );
});

const RESULTS = {p: 'passed', f: 'failed', s: 'skipped'};

/** Takes as many of these results as are asked for. */
function sideOf(letters, other) {
  if (letters === 'no') return {runs: [], error: 'undefined: x'};
  const side = {runs: []};
  while (letters !== '' && needsAnotherRun(side, other)) side.runs.push({result: RESULTS[letters[side.runs.length]]});
  return side;
}

test.each([
  ['ppp', 'fff', 'fails-without'],
  ['ppp', 'ppp', 'passes-without'],
  ['ppp', 'fpf', 'fails-without'],
  ['ppp', 'fpp', 'failed-once-without'],
  ['ppp', 'no', 'needs-change'],
  ['fff', 'ppp', 'fails-with'],
  ['fff', 'no', 'fails-with'],
  ['fff', 'ppf', 'fails-on-both'],
  ['fpp', 'ppp', 'flaky'],
  ['fff', '', 'not-run'],
  ['sss', '', 'not-run'],
  ['ppp', 'sss', 'not-run'],
  ['no', '', 'not-run'],
])('%s with the change, and %j without it, is %s', (withChange, without, verdict) => {
  const own = sideOf(withChange);
  expect(verdictOf(own, sideOf(without, own)).verdict).toBe(verdict);
});
