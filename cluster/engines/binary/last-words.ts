// cluster/engines/binary/last-words.ts: why an etcd process exited, according to its log: one sentence without the logger's
// decoration, so that it can be compared with the message of a simulated member. Loggers: capnslog (3.3 and the default
// of 3.4) and zap's JSON (3.5 on).

import {isCrashMessage} from '../../../history/findings/crash-site.ts';

const ENDING =
  /^flag provided but not defined:|^invalid value |^panic:|^fatal error:|^SIG[A-Z]+: |"level":"(panic|fatal)"| [CF] \| |(etcdmain: |"error":")failed to join discovery/;
/** Also Go's own logger, which 2.0 and 2.1 have. */
const CAPNSLOG = /^(?:\S+ \S+ [A-Z] \||\d{4}\/\d\d\/\d\d \S+) (?:[\w/.-]+: )?(.*)$/;
/** Up to 3.4, around the reason why a flag was rejected. */
const REJECTED_FLAG = /^error verifying flags, (.*)\. See 'etcd --help'\.$/;
const SIMULATED = /^[\w -]+: (?:ServerEnded|panic): (.*)$/s;
const LINE_SIZE_MAX = 1_000;

/**
 * The line with the reason: Go writes it first, followed by a long stack trace. The last line if there is no such line.
 */
export function lastWordsIn(log: string): string {
  const lines = log.trim().split('\n');
  return (lines.find((line) => ENDING.test(line)) ?? lines.at(-1) ?? '').slice(0, LINE_SIZE_MAX);
}

/** Go's texts for EIO, ENOSPC and EMFILE at a file, and what bbolt makes of a meta page that it cannot read (getPageSize). */
const DISK_ERROR = /input\/output error|no space left on device|(?<!accept4: )too many open files|invalid database/;

/**
 * Has a disk error caused the exit of a process that had received one? Its last words must say so, because etcd survives
 * many such errors, and may later exit for another reason. Only while it reads its files at the start can etcd skip one
 * that is unreadable, and then refuse to go on in words of its own. `exit`: see reasonOfExit().
 */
export function isDiskExit(log: string, hasServed: boolean, exit = ''): boolean {
  return !isCrashMessage(reasonOfExit(log, exit)) && (!hasServed || DISK_ERROR.test(lastWordsIn(log)));
}

/** `exit`: such as `exit code 1` or `signal 11`. A signal can end a process after any line, which is then not the reason. */
export function reasonOfExit(log: string, exit: string): string {
  const words = lastWordsIn(log);
  return isCrashMessage(exit) && !ENDING.test(words) ? exit : reasonIn(words) || exit;
}

/** The sentence in such a line, or in the exit message of a simulated process. */
export function reasonIn(line: string): string {
  const zap = /^\{/.test(line) ? zapFields(line) : undefined;
  const logged = () => CAPNSLOG.exec(line)?.[1]?.replace(REJECTED_FLAG, '$1');
  const plain = () => logged() ?? SIMULATED.exec(line)?.[1] ?? line.replace(/^panic: /, '');
  // Some builds have a no-break space after `proto:`. protobuf-go: internal/errors.
  return (zap ?? plain().trim()).replaceAll('\u00a0', ' ');
}

/**
 * etcd's main function logs `discovery failed` for every error at start, with the error in a separate field. The apply loop of 3.6 and newer
 * releases logs `execute job failed`, with the panic in a separate field. The stack may have cut the line short.
 */
function zapFields(line: string): string | undefined {
  const whole = line.endsWith('}') ? line : line.replace(/,"stacktrace":.*$/, '}');
  try {
    const {msg, error, panic} = JSON.parse(whole) as Readonly<Record<string, unknown>>;
    return [error, panic, msg].find((one): one is string => typeof one === 'string' && one !== '') ?? '';
  } catch {
    return undefined;
  }
}

/** Has etcd exited while it read its flags and variables? etcd: etcdmain/config.go, startEtcdOrProxyV2. */
export const isAboutFlags = (log: string): boolean =>
  /^(?:flag provided but not defined|invalid (?:boolean )?value )|failed to verify flags|error verifying flags/m.test(
    log,
  );
