// history/findings/rules/program-traffic.ts: mistakes that the requests of the user's program show. They say nothing about
// etcd, and are only warnings unless the user asks for more.
import {describeBytes} from '../../../base/byte-string.ts';
import {describeKeys} from '../describe-watch.ts';
import {type Names, type Numbers, type Rule, rule} from '../rule.ts';

/** `replica`: its name, if the run has several programs. */
type Of = {readonly replica: string | undefined} & Numbers<'atUs'>;
type Keys = Names<'key'> & {readonly end: string | undefined};

const who = ({replica}: Of): string => replica ?? 'your program';
const seconds = (us: number): string => `${(us / 1_000_000).toFixed(1)} s`;

/** Why a watch has ended without the program's wish. */
export type WatchEnd =
  | {readonly how: 'compacted'; readonly revision: number}
  | {readonly how: 'cancelled'; readonly reason: string}
  | {readonly how: 'lost'};

function describeEnd(ended: WatchEnd, member: string): string {
  if (ended.how === 'lost') return `its connection to ${member} was lost`;
  return ended.how === 'compacted'
    ? `${member} cancelled it, because the history before revision ${ended.revision} was compacted`
    : `${member} ended it with "${describeBytes(ended.reason)}"`;
}

const WHAT_FOLLOWED = {
  nothing: 'neither read nor watched these keys',
  'no-read': 'watched these keys again, but did not read them',
  'no-watch': 'read these keys once, but did not watch them',
  spin: 'read these keys in a loop without a pause, and did not watch them',
} as const;

const warning = <Facts>(say: (facts: Facts) => string): Rule<Facts> => ({
  ...rule('program', say),
  independent: 'warning',
});

export const PROGRAM_TRAFFIC_RULES = {
  'watch-not-recovered': warning(
    (
      facts: Of &
        Keys &
        Names<'member'> &
        Numbers<'waitedUs'> & {readonly ended: WatchEnd; readonly followed: keyof typeof WHAT_FOLLOWED},
    ) =>
      `${who(facts)} did not recover its watch of ${describeKeys(facts.key, facts.end)}: at ${seconds(facts.atUs)}, ${describeEnd(facts.ended, facts.member)}. ` +
      `In the ${seconds(facts.waitedUs)} after that, it ${WHAT_FOLLOWED[facts.followed]}. ` +
      'A correct client reads the keys again, and watches them from the revision after that read',
  ),
  'gap-before-watch': warning(
    (facts: Of & Keys & Names<'changed'> & Numbers<'knownUs' | 'knownRevision' | 'firstRevision' | 'revision'>) =>
      `${who(facts)} missed the change of ${describeBytes(facts.changed)} at revision ${facts.revision}: at ${seconds(facts.knownUs)}, it had seen ${describeKeys(facts.key, facts.end)} at revision ${facts.knownRevision}, ` +
      `and its watch at ${seconds(facts.atUs)} began with revision ${facts.firstRevision}. It did not read them again. ` +
      `A correct client starts the watch at revision ${facts.knownRevision + 1}`,
  ),
  'hopeless-retries': warning(
    (facts: Of & Names<'request' | 'error' | 'remedy'> & Numbers<'count' | 'firstUs'>) =>
      `${who(facts)} sent the same ${facts.request} ${facts.count} times from ${seconds(facts.firstUs)} to ${seconds(facts.atUs)}, and each time got "${facts.error}". ` +
      `Repeating it cannot help. A correct client ${facts.remedy}`,
  ),
  'registration-lost': warning(
    (facts: Of & Names<'key' | 'lease'> & Numbers<'putUs' | 'renewedUs' | 'waitedUs'>) =>
      `${who(facts)} did not register again: at ${seconds(facts.putUs)}, it put ${describeBytes(facts.key)} with the lease ${facts.lease}, which it last renewed at ${seconds(facts.renewedUs)}. ` +
      `The lease expired, and in the ${seconds(facts.waitedUs)} after that, no key took its place. ` +
      'When its keep-alives end, a correct client gets a new lease and puts the key again',
  ),
  'stays-on-dead-member': warning(
    (facts: Of & Names<'call' | 'member'> & Numbers<'waitedUs'>) =>
      `${who(facts)} waited with its ${facts.call} on ${facts.member} for ${seconds(facts.waitedUs)}, until ${seconds(facts.atUs)}, while that member was silent or cut off and the others had a leader. ` +
      'A correct client knows all members, sends gRPC keep-alives (DialKeepAliveTime), gives requests a deadline, and watches with WithRequireLeader',
  ),
  'write-without-lock': warning(
    (facts: Of & Names<'key' | 'lock'> & Numbers<'lockedUs' | 'sentUs' | 'revision' | 'lostRevision'>) =>
      `${who(facts)} wrote ${describeBytes(facts.key)} after it had lost the lock ${describeBytes(facts.lock)}: it took the lock at ${seconds(facts.lockedUs)}, and sent the write at ${seconds(facts.sentUs)}. ` +
      `The lock was gone by revision ${facts.lostRevision}, and the write has revision ${facts.revision}. ` +
      'A correct client writes in a transaction that compares the key of the lock, as with Mutex.IsOwner()',
  ),
};

export type TrafficRuleName = keyof typeof PROGRAM_TRAFFIC_RULES;
