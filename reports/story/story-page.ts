// reports/story/story-page.ts: the page of a failure: one HTML file with its data and code inside.
import {template} from '../bundle.ts';
import {escapeHtml, fillTemplate} from '../page-template.ts';
import type {BinaryCommands} from '../reproduce.ts';
import {type PackedStory, packStory} from './picture/packed-story.ts';
import {plain, type Story} from './story.ts';
import {actionLines} from './story-text.ts';

/** What the page leads to. Addresses are relative to its folder. */
export interface StoryLinks extends BinaryCommands {
  /** The command that runs the small case again. Absent: the page shows that of the original run. */
  readonly replay?: string | undefined;
  /** Files next to the page, in this order: 'original run', 'plan'. */
  readonly places: readonly {readonly label: string; readonly href: string}[];
  /** The command that prints the trace of the small case. */
  readonly trace?: string | undefined;
  /** Of binaries in the small case: the last lines, and the file with all. */
  readonly logs?:
    | readonly {
        readonly member: string;
        readonly href: string;
        readonly lineCount: number;
        readonly lines: readonly string[];
      }[]
    | undefined;
}

/** What the page contains as JSON. */
export interface StoryPageData {
  readonly story: PackedStory;
  readonly links: StoryLinks;
}

/** The page. Equal stories and links give equal pages. */
export async function renderStoryPage(story: Story, links: StoryLinks): Promise<string> {
  const events = story.events.map(({text}, index) => `${index + 1}. ${plain(text)}`);
  const text = [
    story.title,
    plain(story.why),
    '',
    ...events,
    ...actionLines(story),
    '',
    links.replay ?? story.run.command,
  ].join('\n');
  return fillTemplate(await template('story'), {
    title: story.title,
    data: {story: packStory(story), links} satisfies StoryPageData,
    text,
  });
}

/** The page with what its campaign has learnt later: with which commits the failure came, and what the baseline does. */
export const withOrigin = (page: string, text: string): string =>
  page.replace(/(?<=<meta name="origin" content=")[^"]*/, () => escapeHtml(text));
