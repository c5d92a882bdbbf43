// cluster/probes/experiments/log-lines.ts: what a line of a log or of a tool's output says, without what differs between two runs.

/** They name the source or the build, or have a time. */
const INCIDENTAL_FIELD = /^(?:level|ts|msg|caller|logger|stacktrace|git-sha|go-version|etcd-version|steps|start|end)$/;
const OF_STACK = /^(?:\t|goroutine \d|created by |\[signal )|\((?:0x|\{0x|\.\.\.\))|^\S+\(\)$|^(?:Git SHA|Go Version):/;
const LENGTH_MAX = 300;

/** Times, durations, addresses, ids and ports of clients. Other numbers stay. */
export const withoutDrawn = (text: string): string =>
  text
    .replaceAll('\u00a0', ' ')
    .replaceAll(/\d{4}[-/]\d\d[-/]\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)?/g, 'TIME')
    .replaceAll(/\b(?:\d+\.\d+(?:ms|µs|s)|\d+[µn]s)\b/g, 'DURATION')
    .replaceAll(/\b(?:0x[0-9a-f]+|(?=[a-f]*\d)[0-9a-f]{9,})\b/g, '#')
    .replaceAll(/(?<=[\w\]]):[3-6]\d{4}\b/g, ':PORT')
    .replaceAll(/\b[a-zA-Z]{16}\.\d+\b|\beyJ[\w-]+\.[\w-]+\.[\w-]+/g, 'TOKEN')
    .replaceAll(/(?<=\.go):\d+/g, '')
    .replaceAll(/ {2,}/g, ' ')
    .replaceAll(/-{3,}/g, '-')
    .trim()
    .slice(0, LENGTH_MAX);

/** `v2` and `v3` are words. */
export const withoutNumbers = (text: string): string =>
  withoutDrawn(text)
    .replaceAll(/(?<!\bv)\d+(?:\.\d+)*/g, '#')
    .replaceAll(/#(?:[ ,]+#)+/g, '#');

export interface LogEntry {
  /** With its level, as in `warn: failed to send`. */
  readonly message: string;
  readonly fields: readonly (readonly [name: string, value: string])[];
  /** Its time with zeros for digits. Absent: it is for a console, and members log JSON at the same time. */
  readonly timeFormat?: string | undefined;
}

/** The time, the level, perhaps a logger, the caller, the message, and the fields. */
const FOR_CONSOLE = /^\d{4}-\S+\t([a-z]+)\t(?:\S+\t)?\S+\.go:\d+\t([^\t]*)(?:\t(\{.*))?$/;

/** Undefined: it is no line of zap. */
export function logEntryOf(line: string): LogEntry | undefined {
  const [, level, msg, rest = '{}'] = FOR_CONSOLE.exec(line) ?? [];
  if (level === undefined && !line.startsWith('{"level"')) return undefined;
  try {
    const all: Readonly<Record<string, unknown>> =
      level === undefined ? JSON.parse(line) : {...JSON.parse(rest), level, msg};
    const fields = Object.entries(all)
      .filter(([name]) => !INCIDENTAL_FIELD.test(name))
      .map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)] as const);
    const message = `${all['level']}: ${withoutNumbers(String(all['msg']))}`;
    return {message, fields, timeFormat: all['ts']?.toString().replaceAll(/\d/g, '0')};
  } catch {
    return undefined;
  }
}

/** Such a line has paths and addresses of one build. The first line of a panic is none. */
export const isOfStack = (line: string): boolean => OF_STACK.test(line);
