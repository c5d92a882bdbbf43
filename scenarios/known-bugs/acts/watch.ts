// scenarios/known-bugs/acts/watch.ts: what the acts of the known bugs in watches mean.
import type {ActRules} from '../act-rule.ts';

export const WATCH_ACTS: ActRules = {
  8231: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} reports to the watch of ${keys} that ${revision} is compacted, but does not mark it as canceled`,
  },
  8411: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} has received a snapshot, and skips the change of ${keys} at ${revision} in it for a watch`,
  },
  9775: {
    say: ({member, keys, revision}) =>
      `${member} has received a snapshot, and exits at the watch of ${keys}, which waits for the future ${revision}`,
  },
  13505: {
    say: ({member}) =>
      `${member} reads events for a slow watch from pages of its database that are no longer mapped, and exits`,
  },
  14296: {
    same: ['key'],
    say: ({member, keys}) =>
      `${member} denies a new watch with the id of the running watch of ${keys}, which gets no events from then on`,
  },
  15220: {
    say: ({member, revision, how}) =>
      how === 'late'
        ? `${member} sends the requested progress notification for ${revision} through another queue than the events, and newer events overtake it`
        : `${member} answers a progress request with ${revision} at once, although earlier events of the stream are not sent yet`,
  },
  15271: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} has received a snapshot, and continues the watch of ${keys} at ${revision}, because it has not recorded what it had sent`,
  },
  17529: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} cannot report to the watch of ${keys} that ${revision} is compacted, because its stream is full, and continues it after the gap`,
  },
  17557: {
    say: ({member, revision}) =>
      `${member} ignores a progress request at ${revision}, because an earlier one still waits for the next event`,
  },
  22294: {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} reports again to the watch of ${keys} that ${revision} is compacted, because it has kept it among the slow watches`,
  },
  '20221-events': {
    same: ['key'],
    say: ({member, keys, revision}) =>
      `${member} has received a snapshot, and forgets that the watch of ${keys} starts at the future ${revision}`,
  },
  20693: {
    say: ({member, keys, revision}) =>
      `${member} accepts a watch of ${keys} from ${revision}, and so reads no events for any watch that catches up together with it`,
  },
  caccf8e5e: {
    say: ({member}) => `${member} exits at a watch request that neither creates nor cancels a watch`,
  },
};
