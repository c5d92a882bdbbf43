// explain/story/second-finding.ts: a small case can have two findings, the first one of the original run and the harm to a client. Its story is about one, and
// names the other.

import type {Finding} from '../../history/findings/finding.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import type {Story} from '../../reports/story/story.ts';
import {isHidden} from '../cause/failure.ts';
import {sayingOf} from './saying.ts';

export function withSecondFinding(story: Story, leading: Finding, other: Finding | undefined): Story {
  if (other === undefined) return story;
  const message = sayingOf(other);
  return {...story, second: {role: isHidden(leading) ? 'harm' : 'first', title: guaranteeOf(other).title, message}};
}
