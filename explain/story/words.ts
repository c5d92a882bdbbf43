// explain/story/words.ts: faults and messages between members, as an operator says it.

import type {CertificateFault} from '../../cluster/clients/tls/tls-schema.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {ClientFaultKind} from '../../cluster/control/faults/fault-settings.ts';
import type {SentMessage} from '../../cluster/evidence/step-recording.ts';
import {listed} from '../../reports/format.ts';

type FaultWords = readonly [name: string, one: string, several: string];

/** What a fault is, and what it does to members: 'm1 and m2 lose power'. One member: the first form. */
const FAULTS: Readonly<Record<string, FaultWords>> = {
  kill: ['kill -9', 'is killed (SIGKILL)', 'are killed (SIGKILL)'],
  'power-off': ['power cut', 'loses power', 'lose power'],
  'power-off-before-fsync': ['power cut before the fsync', 'loses power before an fsync', 'lose power before an fsync'],
  pause: ['pause', 'is paused (SIGSTOP)', 'are paused (SIGSTOP)'],
  partition: ['partition', 'is cut off from its peers', 'are cut off from their peers'],
  'silence-member': ['silent member', 'goes silent', 'go silent'],
  'bad-link': ['bad link', 'has a bad link to its peers', 'have bad links to their peers'],
  clog: ['held messages', 'receives its messages late, all at once', 'receive their messages late, all at once'],
  'hold-message': [
    'held raft message',
    'sends a raft message that arrives late',
    'send raft messages that arrive late',
  ],
  'reset-connections': ['connection reset', 'loses its connections', 'lose their connections'],
  'unknown-host': ['unknown host', 'has a host name that does not resolve', 'have host names that do not resolve'],
  function: ['fault at a function', 'waits for a call of a function', 'wait for a call of a function'],
  stalls: ['stalled goroutines', 'has goroutines that stall', 'have goroutines that stall'],
  'slow-disk': ['slow disk', 'has a slow disk', 'have slow disks'],
  'block-log': ['blocked log', 'has a log that nobody reads', 'have logs that nobody reads'],
  'no-descriptors': ['lack of descriptors', 'has too many open files', 'have too many open files'],
  'stall-disk': ['disk stall', 'has a disk that does not answer', 'have disks that do not answer'],
  'fsync-error': ['fsync error', 'gets an error from fsync', 'get errors from fsync'],
  'disk-full': ['full disk', 'has a full disk', 'have full disks'],
  'bad-sectors': ['disk damage', 'has a disk that damages data', 'have disks that damage data'],
  'disk-error': ['disk error', 'gets errors from its disk', 'get errors from their disks'],
  'ignored-directory-fsync': ['ignored fsync', 'has a disk that ignores fsync', 'have disks that ignore fsync'],
  clock: ['clock change', 'has a wrong clock', 'have wrong clocks'],
  failpoint: ['crash at a failpoint', 'stops at a failpoint', 'stop at a failpoint'],
  'expire-certificate': ['expired certificate', 'has a certificate that expires', 'have certificates that expire'],
  'revoke-certificate': ['revoked certificate', 'has its certificate revoked', 'have their certificates revoked'],
} satisfies Record<Exclude<Fault['kind'], ClientFaultKind> | 'silence-member' | CertificateFault, FaultWords>;

/** 'power cut' */
export const faultWords = (kind: string): string => FAULTS[kind]?.[0] ?? kind;

/** 'm1 and m2 lose power' */
export const faultText = (kind: string, members: readonly string[]): string =>
  `${listed(members)} ${FAULTS[kind]?.[members.length === 1 ? 1 : 2] ?? `: ${kind}`}`;

/** For a fault that is aimed at the calls of a client or proxy. Its detail says what it has done. */
export const intermediaryFaultText = (program: string, {detail}: {readonly detail: string}): string =>
  detail.includes(program) ? detail : `${program}: ${detail}`;

/** 'm1 crashes at the failpoint raftBeforeSave'. */
export function failpointText(members: readonly string[], name: string | undefined, isCrash: boolean): string {
  const failpoint = name === undefined ? 'a failpoint' : `the failpoint ${name}`;
  if (!isCrash) return `${failpoint} is set on ${listed(members)}`;
  return `${listed(members)} ${members.length === 1 ? 'crashes' : 'crash'} at ${failpoint}`;
}

/** What a message between members says; undefined: nothing that a reader needs, such as a heartbeat. */
export function messageText({
  type,
  term,
  index,
  entryCount,
  isRejection,
  commit,
}: Omit<SentMessage, 'from' | 'to'>): string | undefined {
  switch (type) {
    case 'MsgApp':
      if (entryCount === 0) return `commit ${commit}`;
      return entryCount === 1 ? `entry ${index + 1}` : `entries ${index + 1} to ${index + entryCount}`;
    case 'MsgAppResp':
      return isRejection ? `entry ${index} does not fit` : `${index} stored`;
    case 'MsgProp':
      return 'proposal';
    case 'MsgVote':
      return `vote for me in term ${term}?`;
    case 'MsgVoteResp':
      return isRejection ? 'no' : 'yes';
    case 'MsgSnap':
      return 'snapshot';
    case 'MsgTimeoutNow':
      return 'start an election now';
    default:
      return undefined;
  }
}
