// server-core/raft/logging.ts: how raft reports that it cannot continue.
import {panic} from '../../base/env/program-panic.ts';
import type {RaftLogger} from './types.ts';
import {LOG_PANIC} from './types.ts';

/**
 * Logs the line at panic level and throws it: raft's state is broken, or the application broke the contract.
 * Logger.Panicf.
 */
export function raftPanic(logger: RaftLogger, text: string): never {
  if (logger.level <= LOG_PANIC) logger.write(LOG_PANIC, text);
  panic(text);
}
