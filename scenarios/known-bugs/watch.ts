// scenarios/known-bugs/watch.ts: known bugs of watches.
import type {KnownBugs} from './known-bug.ts';

export const WATCH_BUGS = {
  '8411': {
    title: 'A watch loses the events that its member has received as a snapshot',
    releases: '3.0, 3.1.0-3.1.11, 3.2.0-3.2.15, 3.3.0',
    affects:
      'Clients that watch through a member that was slow or disconnected for long. They miss events without an error.',
    workaround: 'Upgrade to 3.1.12, 3.2.16, 3.3.1 or newer.',
    story:
      'A member that lags too far gets a snapshot instead of log entries. Its watches did not read the events in it. A first fix, in 3.1.11, 3.2.6 and 3.3.0, registered them without their keys, which had no effect.',
    sources: '#8411 #8806 #9281 #9297; mvcc/watchable_store.go: Restore',
    case: 'watch-after-snapshot-8411',
  },
  '9775': {
    title: 'A member with a watch of a future revision exits when it receives a snapshot',
    releases: '3.1.11-3.1.15, 3.2.6-3.2.20, 3.3.0-3.3.5',
    affects:
      'Members that serve a gRPC proxy, which always has such a watch, and clients that resume at a revision that this member has not reached.',
    workaround: 'Upgrade to 3.1.16, 3.2.21, 3.3.6 or newer.',
    story:
      'After a snapshot, all watches read what they have missed. A check then ended the process, because a watch waited for a later revision than the current one.',
    sources: '#9775; mvcc/watcher_group.go: chooseAll',
    case: 'watch-future-revision-9775',
  },
  '15271': {
    title: 'A watch repeats old events after its member has received a snapshot',
    releases: '3.1.12+, 3.2.16+, 3.3.1+, 3.4.0-3.4.24, 3.5.0-3.5.7',
    affects: 'Clients that watch through a member that was slow or disconnected for long. Revisions go backwards.',
    workaround:
      'Upgrade to 3.4.25, 3.5.8 or newer. Clients can ignore events whose revision is not higher than the last one.',
    story:
      'Only a watch with a full stream recorded which events it had sent. After a snapshot, all others started again at the revision of their start. The fixed releases record it after every event.',
    sources: '#15271 #15492; mvcc/watchable_store.go: notify',
    case: 'watch-after-snapshot-15271',
  },
  '20221-events': {
    title: 'A watch that waits for a later revision receives earlier events after a snapshot',
    releases: '3.1.16+, 3.2.21+, 3.3.6+, 3.4.0-3.4.37, 3.5.0-3.5.21, 3.6.0-3.6.1',
    affects:
      'Clients that resume a watch on a member that has not reached their revision yet. They receive events twice.',
    workaround: 'Upgrade to 3.4.38, 3.5.22, 3.6.2 or newer.',
    story:
      'After a member has received a snapshot, every watch was set to the revision after the current one, even if it had requested a later one. The fixed releases never go back.',
    sources: '#20221 #20281; mvcc/watchable_store.go: syncWatchers',
    case: 'watch-future-revision-20221-events',
  },
  '20221-progress': {
    title: 'A watch that waits for a later revision is notified of an earlier one',
    releases: '3.0-3.3, 3.4.0-3.4.37, 3.5.0-3.5.21, 3.6.0-3.6.1',
    affects:
      'Clients that use progress notifications as their position, as caches do. They resume too early and receive events twice.',
    workaround: 'Upgrade to 3.4.38, 3.5.22, 3.6.2 or newer.',
    story:
      'A notification contains the current revision of the member, also for a watch whose start revision it has not reached. The fixed releases wait.',
    sources: '#20221 #19487 #20229; mvcc/watchable_store.go: progressIfSync',
    case: 'progress-before-start-20221-progress',
  },
  '15220': {
    title: 'A progress notification arrives before older events',
    releases: '3.3.14+, 3.4.0-3.4.24, 3.5.0-3.5.7',
    affects:
      'Clients that request progress and resume after the notified revision, as the cache of Kubernetes does. They lose events.',
    workaround: 'Upgrade to 3.4.25, 3.5.8 or newer.',
    story:
      'The notification was sent at once, while events waited in another queue. The fixed releases send it in order.',
    sources: '#15220 #15237 #15695 #15697; v3rpc/watch.go: recvLoop',
    case: 'progress-before-events-15220',
  },
  '17557': {
    title: 'A watch without events never gets the progress notification that it requested',
    releases: '3.4.25-3.4.30, 3.5.8-3.5.12',
    affects:
      'Clients that need the notification for a consistent read from a cache, such as Kubernetes: they wait until a timeout.',
    workaround: 'Upgrade to 3.4.31, 3.5.13 or newer.',
    story: 'The fix of #15220 postponed an early request until the next response, which never came for an idle watch.',
    sources: '#17557 #17566 #17567; mvcc/watchable_store.go: progressIfSync',
    case: 'no-progress-for-idle-watch-17557',
  },
  '17529': {
    title: 'A slow watch skips compacted events without an error',
    releases: '3.0-3.3, 3.4.0-3.4.30, 3.5.0-3.5.12',
    affects: 'Clients that read their events too slowly while revisions are compacted.',
    workaround: 'Upgrade to 3.4.31, 3.5.13 or newer.',
    story:
      'A watch whose events are compacted is cancelled. If its stream was full, this message was lost, and the watch continued with the current revision. The fixed releases send it later.',
    sources: '#17529 #17555 #17610; mvcc/watchable_store.go: syncWatchers',
    notShown:
      'the stream must be full in the moment of the compaction; server-core/watch/real-answers.test.ts shows it',
  },
  '14296': {
    title: 'A denied watch silences another watch of the same stream',
    releases: '3.4.8-3.4.21, 3.5.0-3.5.5',
    affects: 'Clusters with authentication, and clients that share one connection for several watches.',
    workaround: 'Upgrade to 3.4.22, 3.5.6 or newer.',
    story:
      'The response about the denied watch had id 0, which belongs to the first watch of the stream. The server then sent no more events to that one.',
    sources: '#14296 #14562 #14563; v3rpc/watch.go: recvLoop',
    case: 'denied-watch-silences-other-14296',
  },
  '12385': {
    title: 'A watch without a valid token ends with "permission denied", and the client cannot recover',
    releases: '3.4.10-3.4.21, 3.5.0-3.5.5',
    affects:
      'Clusters with authentication. The token of a stream has expired, is a JWT from before a change of users or roles, or is missing because the stream is older than authentication.',
    workaround:
      'Upgrade to 3.4.22, 3.5.6 or newer, and let your program log in and watch again when it gets the reason.',
    story:
      'The response did not contain the real reason, so clients did not get a new token. The fix also made the Go client repeat the watch; 3.4.25 and 3.5.7 reverted that part.',
    sources: '#12385 #14547 #14995 #15542; v3rpc/watch.go: recvLoop',
    case: 'watch-with-expired-token-12385',
  },
  '8231': {
    title: 'A watch of a compacted revision ends without "canceled"',
    releases: '3.0-3.2',
    affects: 'Clients in other languages that wait for the field `canceled`.',
    workaround: 'Upgrade to 3.3.0 or newer, or check `compact_revision`, too.',
    story: 'The response about a compacted revision only had `compact_revision`.',
    sources: '#8231 #8283; v3rpc/watch.go: sendLoop',
    case: 'compacted-watch-not-canceled-8231',
  },
  '20693': {
    title: 'A watch from a negative revision is accepted, but reads nothing',
    releases: '3.0-3.3, 3.4.0-3.4.37, 3.5.0-3.5.23, 3.6.0-3.6.5',
    affects: 'Clients that compute a start revision below 0. One such watch delays all slow watches of the member.',
    workaround: 'Upgrade to 3.4.38, 3.5.24, 3.6.6 or newer.',
    story:
      'As bytes, a negative revision is greater than all others, so the search returned nothing. The fixed releases reject it as compacted.',
    sources: '#20693 #20709 #20707; v3rpc/watch.go: recvLoop',
    case: 'negative-watch-revision-20693',
  },
  '13505': {
    title: 'Slow watches can end the member',
    releases: '3.5.0-3.5.1',
    affects: 'Members with slow watches whose database grows after a defragmentation.',
    workaround: 'Upgrade to 3.5.2 or newer. Until then: restart a member after each defragmentation.',
    story:
      'The loop for slow watches read pages of the database after it had released its lock. When a database outgrows its memory map, the pages get other addresses. The map is large at the start, but only as large as the file after a defragmentation.',
    sources: '#13505 #13541; mvcc/watchable_store.go: syncWatchers',
    case: 'slow-watch-ends-member-13505',
  },
  '22294': {
    title: 'A compacted watch is ended again and again if many watches are slow',
    releases: '3.0-',
    affects:
      'Members with 512 or more watches that lag behind a compaction. clientv3 ignores the repeated responses, but other clients may not.',
    workaround: 'Cancel a watch when it ends as compacted, as clientv3 does.',
    story:
      'Each round serves a copy of 512 slow watches. A compacted watch is removed only from that copy, so a later round finds it again.',
    sources: '#22294 #22295; mvcc/watcher_group.go: choose',
    case: 'compacted-again-22294',
    onBinaries: {plan: 'compacted-again-22294', rule: 'response-after-end', says: 'compacted'},
    isOpen: true,
  },
  caccf8e5e: {
    title: 'An empty watch request ends the member',
    releases: '3.0.0-3.0.1',
    affects: 'Members that are open to clients with errors.',
    workaround: 'Upgrade to 3.0.2 or newer.',
    story: 'A request that neither creates nor cancels a watch ended the process.',
    sources: 'caccf8e5e; v3rpc/watch.go: recvLoop',
    notShown: 'the clients of a case cannot send such a request; commands/fidelity/boundaries/watch.ts shows it',
  },
} as const satisfies KnownBugs;
