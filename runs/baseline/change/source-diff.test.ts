// The forms of unified diffs.
import {expect, test} from 'vitest';
import {readDiff} from './source-diff.ts';

const HUNK = '@@ -3,4 +3,4 @@ func f() {\n a\n-b\n+B\n+C\n c\n-d\n';
const EDITS = [
  {removed: [4], added: [4, 5], next: 6},
  {removed: [6], added: [], next: 7},
];
const read = (text: string) =>
  readDiff(text, '--diff x').map(({before, after, edits}) => [before?.path, after?.path, edits]);

test.each([
  ['git', `diff --git a/p/x.go b/p/x.go\nindex 1..2 100644\n--- a/p/x.go\n+++ b/p/x.go\n${HUNK}`],
  ['git without prefixes', `diff --git p/x.go p/x.go\n--- p/x.go\n+++ p/x.go\n${HUNK}`],
  ['CRLF', `diff --git a/p/x.go b/p/x.go\n--- a/p/x.go\n+++ b/p/x.go\n${HUNK}`.replaceAll('\n', '\r\n')],
  ['diff -ru', `diff -ru /t/old/p/x.go new/p/x.go\n--- /t/old/p/x.go\t2026-01-01\n+++ new/p/x.go\t2026-01-02\n${HUNK}`],
  [
    'a mail',
    `Subject: x\n\n---\n p/x.go | 4\n\ndiff --git a/p/x.go b/p/x.go\n--- a/p/x.go\n+++ b/p/x.go\n${HUNK}-- \n2.39\n`,
  ],
])('%s', (_form, text) => {
  expect(read(text)).toEqual([['p/x.go', 'p/x.go', EDITS]]);
});

test.each([
  [
    'a realigned line is no edit',
    '-\ta: f,\n-\tb: g,\n+\ta:    f,\n+\tlong: g,\n',
    [{removed: [2], added: [2], next: 3}],
  ],
  ['spaces in a string are one', '-\ta: "x y",\n+\ta: "x  y",\n \tb\n', [{removed: [1], added: [1], next: 2}]],
  ['another indentation is one', '-\ta()\n+\t\ta()\n \tb\n', [{removed: [1], added: [1], next: 2}]],
])('%s', (_, lines, edits) => {
  expect(read(`--- a/x.go\n+++ b/x.go\n@@ -1,2 +1,2 @@\n${lines}`)).toEqual([['x.go', 'x.go', edits]]);
});

test('renamed, new, deleted and binary files', () => {
  const text = [
    `diff --git a/p/x.go b/q/x.go\nrename from p/x.go\nrename to q/x.go\n--- a/p/x.go\n+++ b/q/x.go\n${HUNK}`,
    'diff --git a/m.go b/n.go\nsimilarity index 100%\nrename from m.go\nrename to n.go\n',
    'diff --git a/i.png b/i.png\nBinary files a/i.png and b/i.png differ\n',
    'diff --git a/new.go b/new.go\nnew file mode 100644\n--- /dev/null\n+++ b/new.go\n@@ -0,0 +1 @@\n+a\n\\ No newline at end of file\n',
    'diff --git a/old.go b/old.go\ndeleted file mode 100644\n--- a/old.go\n+++ /dev/null\n@@ -1 +0,0 @@\n-a\n',
  ];
  expect(read(text.join(''))).toEqual([
    ['p/x.go', 'q/x.go', EDITS],
    ['m.go', 'n.go', []],
    ['i.png', 'i.png', []],
    [undefined, 'new.go', [{removed: [], added: [1], next: 2}]],
    ['old.go', undefined, [{removed: [1], added: [], next: 1}]],
  ]);
});

const HEAD = '--- a/x.go\n+++ b/x.go\n';

test.each([
  ['\n', 'the diff is empty'],
  ['package main\n', 'not a unified diff'],
  [HEAD + HUNK.slice(0, -6), 'damaged or cut off'],
  [`${HEAD}@@ what @@\n a\n+b\n-c\n`, 'damaged'],
  [HEAD + HUNK + HEAD + HUNK, 'changes x.go twice'],
])('%j is refused', (text, message) => {
  expect(() => read(text)).toThrow(new RegExp(`^--diff x: .*${message}`));
});
