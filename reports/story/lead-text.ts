// reports/story/lead-text.ts: where to begin to look, in the same words for a campaign, a page and `replay`.
import type {Lead, StoryFrame} from './story.ts';

const frameText = ({name, file, line}: StoryFrame): string => `${name} (${file}:${line})`;

/** 'at mvcc.(*store).restore (mvcc/kvstore.go:412)'. Empty: the run shows no place. */
function placeText({stack = [], handler}: Lead): string {
  const [innermost] = stack;
  if (innermost !== undefined) return `at ${frameText(innermost)}`;
  return handler === undefined ? '' : `handled by ${frameText(handler)}`;
}

/** 'server, at mvcc.(*store).restore (mvcc/kvstore.go:412)' */
export const whereText = (lead: Lead & {readonly component?: string | undefined}): string =>
  [lead.component, placeText(lead)].filter(Boolean).join(', ');

export const requestText = ({request}: Lead): string => (request === undefined ? '' : `Request: ${request}`);

export const stackLines = ({stack = []}: Lead): string[] => stack.map(frameText);
