// deployment/files/log-format.ts: a member's log line as its release writes it: capnslog's text up to 3.3 and by default in 3.4, zap's JSON from 3.5 on.
// etcd: pkg/logutil/zap.go; capnslog's PrettyFormatter; raft/logger.go. Seen on 3.3.25, 3.4.20, 3.5.16, 3.6.14 and 3.7.1.
import type {LoggedLine} from '../../cluster/engines/model/simulated-options.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {LogLevel, LogLine} from '../../server-core/server/member-log.ts';

const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error', 'panic', 'fatal'];

/** Undefined: the member's logger does not write this line. */
export function formatLogLine({release, flags, wallUs, line}: LoggedLine): string | undefined {
  if (typeof line === 'string') return line;
  const least = flags['log-level'] ?? 'info';
  if (LEVELS.indexOf(line.level) < LEVELS.indexOf(least as LogLevel)) return undefined;
  const isZap = isSince(release, '3.5.0') || flags.logger === 'zap';
  return isZap ? zapLine(release, flags['log-format'] === 'console', wallUs, line) : plainLine(release, wallUs, line);
}

/** The default logger of 3.4 leaves raft's lines to the raft library, which writes them with Go's own logger. */
function plainLine(release: string, wallUs: number, {level, plain}: LogLine): string | undefined {
  if (plain === undefined) return undefined;
  const [date, time, micros] = timeParts(wallUs);
  const raft = /^\w \| raft: (.*)$/s.exec(plain)?.[1];
  if (raft === undefined || !isSince(release, '3.4.0')) return `${date} ${time}.${micros} ${plain}`;
  const header = level === 'panic' ? '' : `${level === 'warn' ? 'WARN' : level.toUpperCase()}: `;
  return `raft${date.replaceAll('-', '/')} ${time} ${header}${raft}`;
}

function zapLine(
  release: string,
  isConsole: boolean,
  wallUs: number,
  {level, caller, message, fields}: LogLine,
): string | undefined {
  if (message === undefined) return undefined;
  const ts = zapTime(release, wallUs);
  const logger = isSince(release, '3.5.0') && /zap_raft|^v3@/.test(caller) ? {logger: 'raft'} : {};
  if (!isConsole) return jsonText({level, ts, ...logger, caller, msg: message, ...fields});
  const end = fields === undefined || Object.keys(fields).length === 0 ? [] : [jsonText(fields)];
  return [ts, level, ...Object.values(logger), caller, message, ...end].join('\t');
}

/** Numbers of 64 bits are exact, as in Go. */
const jsonText = (fields: object): string =>
  JSON.stringify(fields, (_key, value: unknown) => (typeof value === 'bigint' ? `#${value}#` : value)).replace(
    /"#(\d+)#"/g,
    '$1',
  );

/** Milliseconds first, then microseconds: at first without the zeros at their end. */
function zapTime(release: string, wallUs: number): string {
  const [date, time, micros] = timeParts(wallUs);
  if (!isSince(release, '3.4.24', '3.5.8')) return `${date}T${time}.${micros.slice(0, 3)}Z`;
  const fraction = isSince(release, '3.5.15') ? `.${micros}` : `.${micros}`.replace(/\.?0+$/, '');
  return `${date}T${time}${fraction}Z`;
}

/** Date, time and microseconds, in UTC. */
function timeParts(wallUs: number): readonly [string, string, string] {
  const [date = '', time = ''] = new Date(Math.floor(wallUs / 1000)).toISOString().split(/[T.]/);
  return [date, time, String(wallUs % 1_000_000).padStart(6, '0')];
}
