// checkers/unexpected-responses.ts: reports the messages for which a recorder had no place (history/unexpected-response.ts).
import {type Finding, finding} from '../history/findings/finding.ts';
import {notesAbout} from '../history/notes.ts';
import type {UnexpectedResponse} from '../history/unexpected-response.ts';
import type {WatchLog} from '../history/watch-log.ts';
import type {RunEvidence} from './run-evidence.ts';

/** A long run forgets watches that have ended, and those of locks are not recorded. So the last two need a rule without the watch. */
const RULE_OF = {
  unrequested: 'response-without-request',
  undecodable: 'response-undecodable',
  'no-header': 'response-without-header',
  'unknown-watch': 'response-for-unknown-watch',
  'watch-id-in-use': 'watch-id-in-use',
  'other-watch-id': 'watch-id-replaced',
  'misplaced-events': 'events-in-wrong-response',
  fragment: 'events-in-wrong-response',
  'after-end': 'response-for-unknown-watch',
} as const satisfies Record<UnexpectedResponse['problem'], string>;

/** The first finding of each rule and detail. `sinceUs`: what came before was checked with an earlier part of the history. */
export function checkUnexpectedResponses(
  {timeline = [], watches = []}: Pick<RunEvidence, 'timeline' | 'watches'>,
  sinceUs = 0,
): Finding[] {
  const firsts = new Map<string, Finding>();
  for (const {about, member, atUs} of notesAbout(timeline, 'unexpected-response')) {
    if (atUs < sinceUs) continue;
    const found = findingFor(
      about,
      {member, atUs},
      watches.find(({id}) => id === about.watch),
    );
    const name = `${found.rule} ${found.detail}`;
    if (!firsts.has(name)) firsts.set(name, found);
  }
  return [...firsts.values()];
}

function findingFor(
  {problem, method, end = '', next = ''}: UnexpectedResponse,
  place: {readonly member: string; readonly atUs: number},
  log: WatchLog | undefined,
): Finding {
  const facts = {...place, watch: log?.id};
  if (log !== undefined && problem === 'after-end') return finding('response-after-end', {...facts, log, end, next});
  if (log !== undefined && problem === 'fragment') return finding('fragment-not-requested', {...facts, log});
  return finding(RULE_OF[problem], {...facts, method});
}
