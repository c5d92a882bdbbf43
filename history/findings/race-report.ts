// history/findings/race-report.ts: reads the reports of Go's race detector from the output of a process. The detector prints
// each in many pieces, so other output can come between them. Lines that belong to no report are ignored.
import type {StackFrame} from '../timeline.ts';

export interface RaceAccess {
  readonly kind: 'read' | 'write';
  /** Innermost first, with the whole paths of packages. Empty: the detector could not restore it. */
  readonly stack: readonly StackFrame[];
}

export interface RaceReport {
  /** The access at which the detector has noticed the race, and the earlier one. */
  readonly accesses: readonly [later: RaceAccess, earlier: RaceAccess];
  /** As the detector has printed it, also with the places at which the goroutines were created. */
  readonly text: string;
}

const START = 'WARNING: DATA RACE';
const END = '==================';
const ACCESS = /(Read|Write|Previous read|Previous write) at 0x[\da-f]+ by (?:(?:main goroutine|goroutine \d+):$)?/;
const CREATION = /(?:Goroutine \d+ \(\w+\) created at:|(?:Heap block|Global var) .*)$/;
const FUNCTION = /^ {2}(\S.*)\(\)$/;
const PLACE = /^ {6}(.+):(\d+) \+0x[\da-f]+$/;
/** Of each stack, because a recursion can be deep. */
const FRAMES_MAX = 40;
/** Bounds the memory for a report that never ends. */
const SECTIONS_MAX = 8;

interface Section {
  readonly heading: string;
  /** Undefined: it is about no access. */
  readonly kind: RaceAccess['kind'] | undefined;
  readonly stack: StackFrame[];
}

export class RaceReader {
  /** Undefined: between two reports. */
  private sections: Section[] | undefined;
  private name: string | undefined;

  /** Takes each line, without its newline. Returns a report at its last line. */
  read(line: string): RaceReport | undefined {
    const {sections} = this;
    if (line.endsWith(START)) this.sections = [];
    else if (sections !== undefined && line.endsWith(END)) {
      this.sections = undefined;
      return reportOf(sections);
    } else if (sections !== undefined) this.add(line, sections);
    return undefined;
  }

  private add(line: string, sections: Section[]): void {
    const {name} = this;
    const [, file, number] = PLACE.exec(line) ?? [];
    const stack = sections.at(-1)?.stack ?? [];
    if (name !== undefined && file !== undefined && stack.length < FRAMES_MAX)
      stack.push({name, file, line: Number(number)});
    this.name = FUNCTION.exec(line)?.[1];
    const [heading, verb] = ACCESS.exec(line) ?? CREATION.exec(line) ?? [];
    if (heading === undefined || sections.length === SECTIONS_MAX) return;
    const kind = verb === undefined ? undefined : /write/i.test(verb) ? 'write' : 'read';
    sections.push({heading, kind, stack: []});
  }
}

function reportOf(sections: readonly Section[]): RaceReport | undefined {
  const [later, earlier] = sections.flatMap(({kind, stack}) => (kind === undefined ? [] : [{kind, stack}]));
  if (later === undefined || earlier === undefined) return undefined;
  const parts = sections.map(({heading, stack}) =>
    [heading, ...stack.map(({name, file, line}) => `  ${name}()\n      ${file}:${line}`)].join('\n'),
  );
  return {accesses: [later, earlier], text: parts.join('\n\n')};
}

export function raceReportsIn(lines: readonly string[]): RaceReport[] {
  const reader = new RaceReader();
  return lines.flatMap((line) => reader.read(line) ?? []);
}

/** With which a process exits in place of 0, if it has reported a race. */
const RACE_EXIT_CODE = 66;
const FAILED_TESTS_EXIT_CODE = 1;
const TEST_MESSAGE = /^\s*(?:[\w.-]+\.go:\d+: |race detected outside)/;
const OF_RACE = /race detected (?:during|outside of) /;

/**
 * For a process that has reported a race: is that the only reason for its exit code? Go's package `testing` fails a test during
 * which there was a report. What a test only logs looks like an error, so such a test counts as one that has failed too.
 */
export function hasOnlyRaced(exitCode: number | undefined, lines: readonly string[]): boolean {
  if (exitCode !== FAILED_TESTS_EXIT_CODE) return exitCode === RACE_EXIT_CODE;
  const messages = lines.filter((line) => TEST_MESSAGE.test(line));
  return messages.length > 0 && messages.every((line) => OF_RACE.test(line));
}
