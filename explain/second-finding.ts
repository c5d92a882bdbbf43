// explain/second-finding.ts: a small case can have two findings, the first one of the original run and the harm to a client. Its story is about one, and
// names the other.

import type {Finding} from '../history/findings/finding.ts';
import {guaranteeOf} from '../reports/guarantees.ts';
import type {Story} from '../reports/story.ts';
import {isHidden} from './failure.ts';
import {withoutPadding} from './seen.ts';

/** The rest of a longer message is a dump of some state. */
const MESSAGE_LENGTH_MAX = 240;

export function withSecondFinding(story: Story, leading: Finding, other: Finding | undefined): Story {
  if (other === undefined) return story;
  const whole = withoutPadding(other.message);
  const message = whole.length > MESSAGE_LENGTH_MAX ? `${whole.slice(0, MESSAGE_LENGTH_MAX)}…` : whole;
  return {...story, second: {role: isHidden(leading) ? 'harm' : 'first', title: guaranteeOf(other).title, message}};
}
