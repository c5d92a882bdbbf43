// explain/story/last-lines.ts: what the failing member, client or proxy has logged last, in a form that fits beside the story.
import {printable} from '../../base/printable.ts';
import type {PrintedLine} from '../../cluster/evidence/activities.ts';
import type {Story} from '../../reports/story/story.ts';
import {cutInside} from './causality/phrases.ts';
import {subjectOf} from './causality/subject.ts';
import type {Seen} from './seen.ts';

const BEFORE_FAILURE = 8;
const BEFORE_CRASH = 6;
const LENGTH_MAX = 220;
/** Each reconnection writes dozens of these, and the story has the stack of a panic. */
const NOISE =
  /"caller":"rafthttp\/(?:stream|peer|peer_status|probing_status|pipeline|transport)\.go|^\s|^$|^goroutine |^created by |^[\w./-]+(?:\(.*\))?[\w.[\]]*\(.*\)$/;
const UNSHOWN_FIELDS: readonly string[] = ['level', 'ts', 'caller', 'msg', 'logger', 'stacktrace', 'local-member-id'];

function shortLine(text: string): string {
  try {
    const line: Record<string, unknown> = JSON.parse(text);
    const fields = Object.entries(line).flatMap(([name, value]) =>
      UNSHOWN_FIELDS.includes(name) ? [] : `${name}=${JSON.stringify(value)}`,
    );
    return 'msg' in line ? `${line['level']}  ${line['msg']}  ${fields.join(' ')}`.trimEnd() : text;
  } catch {
    // Old releases and Go's runtime write plain text.
    return text;
  }
}

const shown = ({atUs, text}: PrintedLine): string =>
  printable(`${(atUs / 1_000_000).toFixed(4)} s  ${cutInside(shortLine(text), LENGTH_MAX)}`);

/** A start writes so much that the lines before the last crash would not be among the last ones. */
export function lastLinesOf(seen: Seen): Story['lastLines'] {
  const {record, steps} = seen;
  const {members, untilUs} = subjectOf(seen);
  const crashes = record.timeline.flatMap((one) =>
    one.kind === 'stop' && one.how !== 'panic' && one.atUs < untilUs ? [one] : [],
  );
  const member =
    seen.finding.program ??
    [...members, crashes.at(-1)?.member, ...record.members].find(
      (name) => name !== undefined && record.members.includes(name),
    );
  const own = steps.activities.lines.filter(
    (line) => line.member === member && line.atUs <= untilUs && !NOISE.test(line.text),
  );
  if (member === undefined || own.length === 0) return undefined;
  const crashUs = crashes.findLast((one) => one.member === member)?.atUs ?? -1;
  const last = own.slice(-BEFORE_FAILURE);
  const earlier = own
    .filter(({atUs}) => atUs <= crashUs)
    .slice(-BEFORE_CRASH)
    .filter((line) => !last.includes(line));
  return {member, lines: [...earlier.map(shown), ...(earlier.length === 0 ? [] : ['…']), ...last.map(shown)]};
}
