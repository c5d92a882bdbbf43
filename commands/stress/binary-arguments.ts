// commands/stress/binary-arguments.ts: the arguments of a test binary, for runs of one test each.

/** stress sets these itself. The others name files of this computer, which the virtual machine does not have. */
const REPLACED = [
  'run',
  'v',
  'list',
  'timeout',
  'paniconexit0',
  'testlogfile',
  'outputdir',
  'gocoverdir',
  'coverprofile',
];
const WITHOUT_VALUE = ['v', 'paniconexit0'];
const UNIT_US: Readonly<Record<string, number>> = {ns: 1e-3, us: 1, µs: 1, ms: 1e3, s: 1e6, m: 6e7, h: 36e8};
/** That of `go test`. */
const USUAL_TIMEOUT_US = 600_000_000;

export interface TestArguments {
  /** The parts of `-test.run` for tests, and with their slash for subtests. */
  readonly tests: string;
  readonly subtests: string;
  readonly timeoutUs: number;
  readonly others: readonly string[];
}

/** Go divides the expression at slashes outside of brackets. go: splitRegexp in testing/match.go. */
function firstSlashIn(pattern: string): number {
  let depth = 0;
  for (let at = 0; at < pattern.length; at++) {
    const char = pattern[at] ?? '';
    if (char === '\\') at++;
    else if ('[('.includes(char)) depth++;
    else if ('])'.includes(char)) depth--;
    else if (char === '/' && depth <= 0) return at;
  }
  return pattern.length;
}

const durationUs = (text: string): number =>
  [...text.matchAll(/([\d.]+)([a-zµ]+)/g)].reduce(
    (sum, [, value, unit = '']) => sum + Number(value) * (UNIT_US[unit] ?? 0),
    0,
  );

export function testArgumentsOf(args: readonly string[]): TestArguments {
  const given = new Map<string, string>();
  const others: string[] = [];
  for (let index = 0; index < args.length; index++) {
    const word = args[index] as string;
    const [, name = '', value] = /^--?test\.(\w+)(?:=(.*))?$/s.exec(word) ?? [];
    if (REPLACED.includes(name)) given.set(name, value ?? (WITHOUT_VALUE.includes(name) ? '' : (args[++index] ?? '')));
    else others.push(word);
  }
  const pattern = given.get('run') ?? '';
  const slash = firstSlashIn(pattern);
  const timeoutUs = durationUs(given.get('timeout') ?? '') || USUAL_TIMEOUT_US;
  return {tests: pattern.slice(0, slash), subtests: pattern.slice(slash), timeoutUs, others};
}

export const listArguments = ({tests, others}: TestArguments): string[] => [`-test.list=${tests || '.'}`, ...others];

/** Benchmarks are listed too. */
export const testsIn = (lines: readonly string[]): string[] =>
  lines.filter((line) => /^(?:Test|Example|Fuzz)[\p{L}\p{N}_]*$/u.test(line));

export const patternFor = (test: string, {subtests}: TestArguments): string => `^${test}$${subtests}`;

/** With -v, each message is printed when it is made, and so can be told from the log. */
export const runArguments = (test: string, given: TestArguments, timeoutUs: number): string[] => [
  `-test.run=${patternFor(test, given)}`,
  '-test.v',
  '-test.paniconexit0',
  `-test.timeout=${Math.ceil(timeoutUs / 1_000)}ms`,
  ...given.others,
];
