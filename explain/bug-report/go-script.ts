// explain/bug-report/go-script.ts: the script for a failure that etcdctl and curl cannot show. It contains the Go test, and runs it.

import {testLines} from './checkout-lines.ts';
import {constantPartOf} from './crash-sign.ts';
import type {FailingScript} from './failing-script.ts';
import {VERDICT_BEGINS} from './go-test.ts';
import {attemptsOf, functionsFor, TIMEOUT_WORDS} from './shell-functions.ts';
import type {ShellScript} from './shell-script.ts';
import {textWord} from './shell-words.ts';

/** What testify prints if a call has returned an error where none, or another one, was expected. */
const ERROR_WORDS = 'Received unexpected error|Error ".*" does not contain';

/** The lines that tell this failure from another one of the last step. */
function excusesOf({got, sign}: FailingScript): string[] {
  if (got.kind === 'exited') return sign === undefined ? [] : [`grep -qF -- ${textWord(sign)} verdict || cannot`];
  if (got.kind === 'unavailable' || got.kind === 'broken') return [];
  const words = got.kind === 'rejected' ? constantPartOf(got.error) : undefined;
  if (words !== undefined) return [`grep -qF -- ${textWord(words)} verdict || cannot`];
  return [`grep -Eqi '${TIMEOUT_WORDS}${got.kind === 'ok' ? `|${ERROR_WORDS}` : ''}' verdict && cannot`];
}

/** `files`: those of the test's package, by name, and the test first. */
export function goScript(script: FailingScript, files: Readonly<Record<string, string>>): ShellScript {
  const lines = [
    'TMPDIR=$folder "$build/test" -test.v -bin-dir "$(dirname "$(command -v etcd)")" >output 2>&1 && return',
    `sed -n '/: ${VERDICT_BEGINS}$/,$p' output | grep -v logger.go >verdict`,
    "grep -q '^--- FAIL' verdict || { tail -n 20 output; cannot; }",
    ...excusesOf(script),
    'cat verdict; shows',
  ];
  const body = lines.map((line) => `  ${line}`).join('\n');
  const test = /^func Test[^\n]*\n(.*?)\n}$/ms.exec(Object.values(files)[0] ?? '')?.[1] ?? '';
  return {
    steps: test.split('\n').map((line) => line.slice(1)),
    isOfTest: true,
    definitions: [`steps() {\n${body}\n}`, ...functionsFor(body)],
    programs: ['etcd'],
    compilation: testLines(files),
    attempts: attemptsOf(script),
  };
}
