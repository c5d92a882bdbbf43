// commands/upgrade/event.ts: what an operator sees of one failed upgrade, as a sentence without a period.
import type {Stage} from '../../deployment/steps/route.ts';
import type {Failed} from './runs.ts';

export function eventOf({setting, failure}: Failed, route: readonly Stage[]): string {
  const {exit, done, stage, message} = failure;
  const to = route[stage]?.release;
  // A name in quotes or in a URL is a value that the message shows.
  if (exit === undefined)
    return message
      .replace(/(?<!["/])\bm\d+\b(?: \([\d.]+\))?/, `a member on ${to}`)
      .replace(/(?<!["/])\bm\d+\b/g, 'another one');
  const {release, message: last} = exit;
  const which = setting.trouble === 'join' ? 'a new' : done === 0 ? 'the first' : 'a';
  const who = release === to ? `${which} member on ${to} exits` : `members on ${release} exit`;
  return `${who} with "${last}"`;
}
