// reports/page/story/view.ts: what the reader looks at: a time and an event. Picture, list and members follow it, and each can change it.
import {bisectRight} from 'd3';
import type {Story, StoryEvent} from '../../story/story.ts';

export interface Look {
  readonly atUs: number;
  /** The event that is explained, as an index; undefined before the first one. */
  readonly event: number | undefined;
  /** Chosen, by a click or a key. False: the mouse only passes. */
  readonly isChosen: boolean;
}

export class View {
  readonly story: Story;
  look: Look;
  private readonly listeners: ((look: Look) => void)[] = [];
  /** Every time at which the picture or the table of members changes. */
  private readonly momentsUs: readonly number[];

  constructor(story: Story) {
    this.story = story;
    const {events, picture} = story;
    const all = [...events, ...picture.states].map(({atUs}) => atUs);
    this.momentsUs = [...new Set(all)].filter((us) => us >= picture.fromUs && us <= picture.toUs).sort((a, b) => a - b);
    // Faults are bad, too; the emphasized event is what the failure is about.
    const isEmphasized = ({text}: StoryEvent) => text.some((part) => typeof part !== 'string' && 'strong' in part);
    // The story of a program names no cause, so it begins at the failure itself.
    const emphasized =
      story.cause.kind === 'program' ? -1 : events.findIndex((event) => event.isBad && isEmphasized(event));
    const failure = emphasized < 0 ? events.findLastIndex(({isBad}) => isBad) : emphasized;
    this.look = this.lookAt(Math.max(0, failure));
  }

  /** Calls back now and after each change. */
  follow(listener: (look: Look) => void): void {
    this.listeners.push(listener);
    listener(this.look);
  }

  choose(event: number): void {
    if (this.story.events[event] !== undefined) this.change(this.lookAt(event));
  }

  /** The mouse is at a time. `event`: what it points to. */
  pass(atUs: number, event: number | undefined): void {
    this.change({atUs, event, isChosen: false});
  }

  /** To the next moment at which something changes, or to the previous one. */
  step(direction: 1 | -1): void {
    const {atUs} = this.look;
    const next = direction === 1 ? this.momentsUs.find((us) => us > atUs) : this.momentsUs.findLast((us) => us < atUs);
    if (next !== undefined) this.change({atUs: next, event: this.eventBefore(next), isChosen: true});
  }

  /** The last event up to a time. */
  eventBefore(us: number): number | undefined {
    const times = this.story.events.map(({atUs}) => atUs);
    const count = bisectRight(times, us);
    return count === 0 ? undefined : count - 1;
  }

  private lookAt(event: number): Look {
    const atUs = this.story.events[event]?.atUs ?? this.story.picture.fromUs;
    return {atUs, event: event < this.story.events.length ? event : undefined, isChosen: true};
  }

  private change(look: Look): void {
    this.look = look;
    for (const listener of this.listeners) listener(look);
  }
}
