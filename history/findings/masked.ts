// history/findings/masked.ts: the part of a message that is the same in all runs of one failure.

/** A message of etcd or of a user without what differs between runs of one failure: ids, members, releases, and numbers other than the line of a case. */
export const masked = (text: string): string =>
  text
    .replaceAll(/\b[0-9a-f]{8,}\b/g, '#')
    .replaceAll(/\bm\d+\b/g, 'member')
    .replaceAll(/(\.case\.\w+:\d+)|\d+(?:\.\d+)*/g, (_, place: string | undefined) => place ?? '#');
