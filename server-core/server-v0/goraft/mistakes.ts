// server-core/server-v0/goraft/mistakes.ts: the known bugs of 0.4's raft, and the acts of those that show in its log.
import type {Env} from '../../../base/env/env.ts';
import type {Switches} from '../../release/ledger/change.ts';
import type {ERA_CHANGES} from '../../release/ledger/era.ts';
import {type GoraftLog, isWhole} from './log.ts';
import type {AppendEntries} from './messages.ts';

/** Each is on in 0.4.9, and off in a build that has its fix. */
export type Mistakes = Pick<
  Switches<typeof ERA_CHANGES>,
  'commitsWithoutSync' | 'storesNoVote' | 'cutsEqualEntries' | 'ignoresFailedSync' | 'keepsTornEntries'
>;

/** The log was read at a start. */
export function reportTornEntries({trace}: Env, log: GoraftLog): void {
  for (let index = log.startIndex + 1; index <= log.lastIndex; index++) {
    const entry = log.entryAt(index);
    if (entry !== undefined && !isWhole(entry)) trace.act('torn-entries-on-0.4', {index});
  }
}

/** The log is about to be cut before entries that do not conflict with the message. */
export function reportCut({trace}: Env, log: GoraftLog, request: AppendEntries): void {
  const {prevIndex} = request;
  if (prevIndex >= log.lastIndex || prevIndex < log.commitIndex) return;
  if (log.newIn(request)?.prevIndex !== prevIndex) trace.act('late-messages-on-0.4', {index: prevIndex});
}
