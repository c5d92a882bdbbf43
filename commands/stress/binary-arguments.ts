// commands/stress/binary-arguments.ts: the arguments of a test binary, for runs of one test each.
import {WITH_MARKERS} from '../../scenarios/go-test/framing.ts';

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
  /** The value of `-test.run`. */
  readonly pattern: string;
  /** The value of `-test.v`. */
  readonly verbosity: 'quiet' | 'verbose' | 'test2json';
  readonly wantsCoverage: boolean;
  readonly timeoutUs: number;
  readonly others: readonly string[];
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
    const word = args[index] ?? '';
    const [, name = '', value] = /^--?test\.(\w+)(?:=(.*))?$/s.exec(word) ?? [];
    if (REPLACED.includes(name)) given.set(name, value ?? (WITHOUT_VALUE.includes(name) ? '' : (args[++index] ?? '')));
    else others.push(word);
  }
  const verbose = given.get('v') ?? 'false';
  return {
    pattern: given.get('run') ?? '',
    verbosity: verbose === 'test2json' ? verbose : verbose === 'false' ? 'quiet' : 'verbose',
    wantsCoverage: given.has('gocoverdir') || given.has('coverprofile'),
    timeoutUs: durationUs(given.get('timeout') ?? '') || USUAL_TIMEOUT_US,
    others,
  };
}

/** With -v, each message is printed when it is made, and so can be told from the log. */
export const runArguments = (
  pattern: string,
  given: TestArguments,
  timeoutUs: number,
  hasMarkers = false,
): string[] => [
  `-test.run=${pattern}`,
  hasMarkers ? WITH_MARKERS : '-test.v',
  '-test.paniconexit0',
  `-test.timeout=${Math.ceil(timeoutUs / 1_000)}ms`,
  ...given.others,
];
