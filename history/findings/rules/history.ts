// history/findings/rules/history.ts: the rules for histories that come from files, and for a check that cannot judge one.
import {describeBytes} from '../../../base/byte-string.ts';
import {type Names, type Numbers, rule} from '../rule.ts';

/** Absent: the history is not divided by keys. */
interface OfKey {
  readonly key?: string | undefined;
}

const where = ({key}: OfKey): string => (key === undefined ? '' : ` of key ${JSON.stringify(key)}`);

/** `text`: the call as its model describes it. */
type Stuck = Numbers<'id' | 'client'> & Names<'text'>;

export const HISTORY_RULES = {
  /** A finding in the record of another version of etcdsim, whose rule this one lacks. It keeps its check, kind and message. */
  unrecognized: rule('verdict', ({said}: Names<'said'>) => said),
  /** No check reports it. A public job stores it in place of a vulnerability; see runs/secrecy/withhold.ts. */
  withheld: rule('withheld', () => 'a possible vulnerability, whose details a public job does not show'),
  'not-linearizable': rule(
    'linearizability',
    (facts: OfKey & Numbers<'placedCount' | 'count'> & {readonly stuck: Stuck | undefined}) => {
      const {placedCount, count, stuck} = facts;
      const placed = `not linearizable: at most ${placedCount} of ${count} operations${where(facts)} can be put in order`;
      return stuck === undefined
        ? placed
        : `${placed}, and operation ${stuck.id} of client ${stuck.client}, ${stuck.text}, fits none of them`;
    },
  ),
  'history-not-decided': rule(
    'linearizability',
    (facts: OfKey & Numbers<'steps'>) => `no verdict on the history${where(facts)} within ${facts.steps} steps`,
    'unknown',
  ),
  'history-without-response': rule<object>('linearizability', () => 'no operation has a response', 'unknown'),
  'checker-disagrees': rule(
    'checker-disagreement',
    ({other}: {readonly other: Names<'message'> | undefined}) =>
      `the checker contradicts itself, please report it: the applied log explains the history, but: ${other?.message}`,
    'error',
  ),
  /** The kind of the finding is that verdict. */
  'verdict-without-finding': rule(
    'verdict',
    ({verdict}: Names<'verdict'>) => `the verdict of the run was "${verdict}", but the record has no findings`,
  ),
  'server-logs-missing': rule(
    'missing-server',
    ({revision}: Numbers<'revision'>) =>
      `the logs of too many members are missing, so the log is certain only up to revision ${revision}; add their server-NAME/member/wal`,
    'unknown',
  ),
  'client-missing': rule(
    'missing-client',
    ({write, isSent}: {readonly write: Names<'kind' | 'key'>; readonly isSent: boolean}) => {
      const why = isSent ? 'more often than the clients have sent it' : 'that no client has sent';
      return `the log has a ${write.kind === 'put' ? 'put' : 'deletion'} of ${describeBytes(write.key)} ${why}; add the missing client-N/operations.json`;
    },
    'unknown',
  ),
};
