import {expect, test} from 'vitest';
import {kindInAnyBuild, kindOf, TestOutput} from './read-output.ts';

/** `!` stands where the test is marked as failed. */
function read(text: string): TestOutput {
  const output = new TestOutput();
  for (const line of text.split('\n'))
    if (line === '!') output.markFailed(false);
    else output.add(line);
  return output;
}

test.each([
  ['    a_test.go:3: a log\n    a_test.go:5: wrong\n!\n    a_test.go:9: later\n!', 'a_test.go:5', 'wrong'],
  [
    '    a_test.go:5: \n        \tError Trace:\t/x/a_test.go:5\n        \t            \t/x/b.go:7\n        \tError:      \tNot equal: \n        \t            \texpected: 1\n        \tTest:       \tTestA\n!',
    'a_test.go:5',
    'Not equal: expected: 1',
  ],
  ['    a_test.go:3: a log\n=== CONT  TestA\n!', '', 'the test has failed without a message'],
  [
    'panic: no [recovered]\n\ngoroutine 7 [running]:\ntesting.tRunner.func1()\n\t/go/testing.go:1 +0x1\nexample.com/a.f()\n\t/x/a.go:12 +0x2',
    'a.go:12',
    'panic: no',
  ],
  [
    'panic: test timed out after 45s\n\ngoroutine 9:\nexample.com/a.f()\n\t/x/a.go:12',
    '',
    'panic: test timed out after 45s',
  ],
  [
    '--- PASS: TestA (1s)\nPASS\nGoroutines leaked:\n\n1 instance',
    '',
    'exit code 1 after the test: Goroutines leaked: 1 instance',
  ],
])('the failure in %j', (text, source, message) => {
  expect(read(text).failureOf('exit code 1')).toEqual({source, message});
});

test.each([
  ['--- PASS: TestA (0s)\n    --- SKIP: TestA/a (0s)\n    --- PASS: TestA/b (0s)', undefined],
  ['--- PASS: TestA (0s)\n    --- SKIP: TestA/a (0s)', 'it skips itself'],
  ['    a_test.go:3: too slow\n--- SKIP: TestA (0s)', 'too slow'],
  ['testing: warning: no tests to run\nPASS', 'the arguments exclude it'],
])('what %j has tested', (text, why) => {
  expect(read(text).whySkipped).toBe(why);
});

test('numbers do not tell failures apart, and lines only within a build', () => {
  const [first, again, moved] = [
    {source: 'a.go:1', message: 'got 3 at 0xc0ffee'},
    {source: 'a.go:1', message: 'got 14 at 0xab'},
    {source: 'a.go:22', message: 'got 3 at 0x1'},
  ];
  expect([kindOf(again), kindInAnyBuild(moved)]).toEqual([kindOf(first), kindInAnyBuild(first)]);
  expect(kindOf(moved)).not.toBe(kindOf(first));
});

test('with markers, only the lines of Go are results, and a message loses the markers of Go 1.27', () => {
  const output = new TestOutput(true);
  const lines = [
    '\x16=== RUN   TestA/a',
    '=== RUN   TestA/quoted',
    '    --- FAIL: TestA/a (0s)',
    'no line end\x16--- PASS: TestA/a (0s)',
    '\x0f    a_test.go:5: wrong \x1b\x16--- FAIL: TestA/b\x0e',
  ];
  for (const line of lines) output.add(line);
  output.markFailed(false);
  output.add('\x16--- FAIL: TestA (0s)');
  expect([...output.subtests]).toEqual([['TestA/a', 'PASS']]);
  expect(output.failureOf('exit code 1')).toEqual({source: 'a_test.go:5', message: 'wrong \x16--- FAIL: TestA/b'});
});
