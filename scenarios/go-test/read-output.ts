// scenarios/go-test/read-output.ts: what `go test -v` says about one test: whether it has run, and why it has failed.
import {inPackages} from '../../base/go-packages.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {masked} from '../../history/findings/masked.ts';
import {partsOf} from './framing.ts';

export interface TestFailure {
  /** `periodic_test.go:54`; empty if that is not known. */
  readonly source: string;
  /** One line. */
  readonly message: string;
}

export type GoResult = 'PASS' | 'FAIL' | 'SKIP';

export const EXCLUDED = 'the arguments exclude it';

const ENTRY = /^ +([^\s:]+\.go:\d+): ?(.*)/;
const NEXT_LINE_OF_ENTRY = /^ {8}/;
const RESULT = /^ *--- (PASS|SKIP|FAIL): (\S+)/;
const SUBTEST_BEGINS = /^=== RUN +(\S+\/\S+)$/;
const CRASH = /^(?:panic|fatal error): .*?(?= \[recovered.*\]$|$)/;
const FRAME = /^\t(\S+\/)?([^\s/]+\.go:\d+)/;
/** A panic passes through these on its way. */
const isPlumbing = inPackages('runtime', 'system calls', 'locks', 'tests', 'logger', 'other logs');
const isNotThePlace = (call: string): boolean => /^(?:panic\(|internal\/)/.test(call) || isPlumbing(call);
/** Of testify, whose other lines say what is wrong. */
const USELESS = /^(?:Error Trace:|Test:|\S+\.go:\d+$)/;
const MESSAGE_LENGTH_MAX = 300;
/** The rest is often a dump, which differs in each run. */
const KIND_LENGTH_MAX = 80;

function oneLine(lines: readonly string[]): string {
  const trimmed = lines.map((line) => line.trim());
  const diff = trimmed.indexOf('Diff:');
  const text = trimmed
    .slice(0, diff < 0 ? undefined : diff)
    .filter((line) => !USELESS.test(line))
    .join(' ')
    .replace(/\s+/g, ' ')
    .replace(/^ ?Error: /, '')
    .trim();
  return text.length > MESSAGE_LENGTH_MAX ? `${text.slice(0, MESSAGE_LENGTH_MAX)}…` : text;
}

/** Undefined: the finding says that the test was not run. */
export function failureIn({rule, expectation, source = '', error}: Finding): TestFailure | undefined {
  if (rule === 'data-race') return {source: '', message: `a data race between ${expectation}`};
  return error === undefined ? undefined : {source, message: error};
}

/** Equal for two runs that fail in the same way. */
export const kindOf = ({source, message}: TestFailure): string =>
  `${source} ${masked(message.replaceAll(/0x[0-9a-f]+/g, '0')).slice(0, KIND_LENGTH_MAX)}`;

/** The same in another build, whose lines may have moved. */
export const kindInAnyBuild = (failure: TestFailure): string =>
  kindOf({...failure, source: failure.source.replace(/\d+$/, '')});

export class TestOutput {
  private readonly hasMarkers: boolean;
  private entry: {readonly source: string; readonly lines: string[]} | undefined;
  private lastEntry: TestOutput['entry'];
  private failure: TestFailure | undefined;
  /** Some libraries for assertions log their message, and then fail the test without one. */
  private lastWords: TestFailure | undefined;
  private crash: {readonly message: string; source: string; caller: string} | undefined;
  private result = '';
  /** Undefined: it has not ended. With `-count`, one failure decides. */
  private readonly begun = new Map<string, GoResult | undefined>();
  private skipReason = '';
  /** What TestMain prints after the tests, such as goroutines that have leaked. */
  private afterTests: string[] | undefined;

  /** `hasMarkers`: see framing.ts. Without them, a test can print a line that is taken for one of Go. */
  constructor(hasMarkers = false) {
    this.hasMarkers = hasMarkers;
  }

  add(line: string): void {
    const parts = this.hasMarkers ? partsOf(line) : [{text: line, isOfGo: true}];
    for (const {text, isOfGo} of parts) this.read(text, isOfGo);
  }

  private read(line: string, isOfGo: boolean): void {
    const ofGo = isOfGo ? line : '';
    const [, source, text = ''] = ENTRY.exec(line) ?? [];
    const [, result, name = ''] = RESULT.exec(ofGo) ?? [];
    if (result === 'FAIL' && this.lastEntry !== undefined)
      this.lastWords ??= {source: this.lastEntry.source, message: oneLine(this.lastEntry.lines)};
    if (result === 'SKIP') this.skipReason ||= oneLine(this.entry?.lines ?? []);
    if (NEXT_LINE_OF_ENTRY.test(line) && this.entry !== undefined) this.entry.lines.push(line);
    else this.entry = source === undefined ? undefined : {source, lines: [text]};
    this.lastEntry = this.entry ?? this.lastEntry;
    if (result !== undefined && !name.includes('/')) this.result = result;
    else if ((result === 'PASS' || result === 'FAIL' || result === 'SKIP') && this.begun.get(name) !== 'FAIL')
      this.begun.set(name, result);
    const [, subtest] = SUBTEST_BEGINS.exec(ofGo) ?? [];
    if (subtest !== undefined && !this.begun.has(subtest)) this.begun.set(subtest, undefined);
    // Go runs a test to learn its subtests, and says this if the pattern has chosen none of them.
    if (line === 'testing: warning: no tests to run') this.result = '';
    if (ofGo === 'PASS') this.afterTests = [];
    else if (line !== '' && (this.afterTests?.length ?? 3) < 3) this.afterTests?.push(line);
    this.followCrash(line);
  }

  private followCrash(line: string): void {
    const [message] = CRASH.exec(line) ?? [];
    if (message !== undefined) this.crash ??= {message, source: '', caller: ''};
    const {crash} = this;
    // After a timeout, the first goroutine is that of the timer.
    if (crash === undefined || crash.source !== '' || crash.message.includes('test timed out')) return;
    const [, , source] = FRAME.exec(line) ?? [];
    if (source === undefined) crash.caller = line;
    else if (!isNotThePlace(crash.caller)) crash.source = source;
  }

  /** The test is marked as failed. `t.Error` prints its message right before that, and `t.Log` looks the same. */
  markFailed(isPanicking: boolean): void {
    if (isPanicking) return;
    const {source = '', lines = ['the test has failed without a message']} = this.entry ?? {};
    this.failure ??= {source, message: oneLine(lines)};
  }

  /** For a run that has not ended with exit code 0. `end`: how it has. */
  failureOf(end: string): TestFailure {
    const {failure, crash, afterTests = []} = this;
    if (failure !== undefined) return failure;
    if (crash !== undefined) return {source: crash.source, message: oneLine([crash.message])};
    if (this.lastWords !== undefined) return this.lastWords;
    return {source: '', message: oneLine([`${end}${afterTests.length > 0 ? ' after the test:' : ''}`, ...afterTests])};
  }

  /** After a crash, Go may print no result. The subtest that began last is then the failed one. */
  get subtests(): Map<string, GoResult> {
    const last = this.result === '' ? [...this.begun.keys()].at(-1) : undefined;
    return new Map(
      [...this.begun].map(([name, result]) => [name, result ?? (`${last}/`.startsWith(`${name}/`) ? 'FAIL' : 'SKIP')]),
    );
  }

  /** For a run with exit code 0: why it has tested nothing. */
  get whySkipped(): string | undefined {
    if (this.result === '') return EXCLUDED;
    const subtests = new Set(this.begun.values());
    const isSkipped = this.result === 'SKIP' || (subtests.has('SKIP') && !subtests.has('PASS'));
    return isSkipped ? this.skipReason || 'it skips itself' : undefined;
  }
}
