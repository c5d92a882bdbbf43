// scenarios/operations/skips.ts: the results of upgrades that skip minors, from etcd's sources. The version negotiation does not
// forbid them (isCompatibleWithVers), but an older member might not support what a much newer one writes.

import type {Step} from '../../cluster/setup/steps/steps.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import {VERSION_CHANGES} from '../../server-core/release/ledger/version.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import type {RollingOptions} from './paths.ts';
import {rollingSteps} from './paths.ts';

/** How a jump ends, member by member. */
export type Jump =
  /** It works technically. */
  | 'works'
  /**
   * It works, but a member of 3.4 or 3.5 gets no read index while 3.0 leads, whose raft does not support the request:
   * it is not healthy until a newer member leads. 3.1 reads through the log until then (legacyRange), and up to 3.3 the
   * health check is a v2 read.
   */
  | 'newer-members-wait'
  /**
   * Every member below 3.5 exits when the first one of 3.6 has published its name with an entry that they do not
   * support (1301).
   */
  | 'older-members-end'
  /** Up to 3.7.3, 3.7 reads no entries of the v2 API, and members up to 3.5 have left some in the log: names, the cluster's version, health checks. */
  | 'newer-member-ends'
  /** 3.6 exits on reads of the v2 store, which health checks up to 3.4.28 have left in the log (etcd-io/etcd#17009). */
  | 'newer-member-ends-on-reads';

/** etcd's message when it exits. */
const UNKNOWN_ENTRY = 'not implemented';
const UNREADABLE_ENTRY = 'unmarshal should never fail';
const DISALLOWED_ENTRY = 'detected disallowed v2 WAL';

/** A member is up, has a leader and the data of the others: elections take two seconds at most. */
const CATCH_UP_US = 4_000_000;

/** The result of replacing a release by one that is more than a minor away. */
export function jumpOf(from: string, to: string): Jump {
  // Such a release reads the log before it publishes its name, so it exits first, and the older ones continue.
  if (switchesOf(VERSION_CHANGES, to).readsNoV2Requests) return isSince(from, '3.6.0') ? 'works' : 'newer-member-ends';
  if (minorOf(to) === '3.6' && !switchesOf(HTTP_CHANGES, from).healthReadsV3) return 'newer-member-ends-on-reads';
  if (isSince(to, '3.6.0') && !isSince(from, '3.5.0')) return 'older-members-end';
  return minorOf(from) === '3.0' && isSince(to, '3.4.0') ? 'newer-members-wait' : 'works';
}

/** The steps of a jump of the whole cluster. If it does not work, the steps show the damage and the way out. */
export function jumpSteps(from: string, to: string, rolling: RollingOptions): Step[] {
  const {order, how} = rolling;
  const [first = '', ...others] = order;
  switch (jumpOf(from, to)) {
    case 'works':
      return rollingSteps(to, rolling);
    case 'newer-members-wait':
      return [
        ...order.flatMap((member): Step[] => [
          {kind: how, member},
          {kind: 'replace-binary', member, release: to},
          {kind: 'start', member},
          {kind: 'wait', us: CATCH_UP_US},
        ]),
        {kind: 'wait-healthy'},
      ];
    case 'older-members-end':
      // The older ones would exit again at every start: the entry is in the log. Only the newer binary can read it.
      return [
        {kind: how, member: first},
        {kind: 'replace-binary', member: first, release: to},
        {
          kind: 'start',
          member: first,
          ends: others.map((member) => ({member, text: UNKNOWN_ENTRY})),
          // Without a quorum no member applies anything any more.
          endsCountMin: order.length - Math.floor(order.length / 2),
        },
        ...others.flatMap((member): Step[] => [
          {kind: 'kill', member},
          {kind: 'replace-binary', member, release: to},
          {kind: 'start', member},
        ]),
        {kind: 'wait-healthy'},
      ];
    case 'newer-member-ends':
      return triedSteps(from, to, rolling, UNREADABLE_ENTRY);
    case 'newer-member-ends-on-reads':
      return triedSteps(from, to, rolling, DISALLOWED_ENTRY);
  }
}

/** The first member cannot continue with its log; with the old binary it can. */
const triedSteps = (from: string, to: string, {order: [first = ''], how}: RollingOptions, refused: string): Step[] => [
  {kind: how, member: first},
  {kind: 'replace-binary', member: first, release: to},
  {kind: 'start', member: first, refused},
  {kind: 'replace-binary', member: first, release: from},
  {kind: 'start', member: first},
  {kind: 'wait-healthy'},
];
