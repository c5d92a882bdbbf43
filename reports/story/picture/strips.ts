// reports/story/picture/strips.ts: a picture that is wider than the screen continues below, like lines of text. So no edge hides a label.
import type {Story} from '../story.ts';
import {needsOf} from './picture-layout.ts';
import type {Period} from './picture-parts.ts';
import {placeTimes, type Step, type Stop, timeSteps, widthOf} from './time-scale.ts';

/** A part of the time axis, as wide as the screen. */
export interface Strip {
  readonly steps: readonly Step[];
  readonly stops: readonly Stop[];
  /** It shows what happens after `fromUs`, up to and including `toUs`. */
  readonly period: Period;
}

/** Room before the first moment for its number, and after the last one for what follows from it. */
const MARGINS = {start: 20, end: 40};
/** A strip may be this much narrower than its parts need. */
const SQUEEZE_MIN = 0.75;
const STRIPS_MAX = 4;

/** The strips from top to bottom. What belongs to no event gets room only if one strip has it. */
export function stripsOf(story: Story, width: number): Strip[] {
  const room = width - MARGINS.start - MARGINS.end;
  const full = timeSteps(needsOf(story, 'all'));
  const steps = widthOf(full) <= room ? full : timeSteps(needsOf(story, 'events'));
  const count = Math.min(STRIPS_MAX, Math.ceil((widthOf(steps) * SQUEEZE_MIN) / room));
  const starts = startsOf(steps, count, (step) => costOfBreak(step, story, room));
  return starts.map((start, index) => {
    const next = starts[index + 1];
    const own = steps.slice(start, next);
    const startUs = own[0]?.fromUs ?? story.events[0]?.atUs ?? story.picture.fromUs;
    const period = {
      fromUs: index === 0 ? Number.NEGATIVE_INFINITY : startUs,
      toUs: steps[next ?? steps.length]?.fromUs ?? Number.POSITIVE_INFINITY,
    };
    return {steps: own, stops: placeTimes(startUs, own, width, MARGINS), period};
  });
}

/** Of a strip that begins with this step, in squared pixels. It never divides an arrow of an event, and a request only if the strips would be very unequal. */
function costOfBreak({fromUs, toUs}: Step, {picture: {messages, operations}}: Story, room: number): number {
  const isInArrow = messages.some(
    ({event, sentUs, receivedUs = sentUs, isDelayed}) =>
      event !== undefined && isDelayed !== true && sentUs <= fromUs && receivedUs >= toUs,
  );
  if (isInArrow) return Number.POSITIVE_INFINITY;
  const isInRequest = operations.some(
    (one) => one.event !== undefined && one.isWatch !== true && one.fromUs <= fromUs && one.toUs >= toUs,
  );
  return isInRequest ? (room * room) / 3 : 0;
}

interface Division {
  readonly starts: readonly number[];
  readonly cost: number;
}

/** The first step of each strip, so that the strips are about equally full. There are fewer than `count` if arrows leave no place for a break. */
function startsOf(steps: readonly Step[], count: number, costOf: (step: Step) => number): readonly number[] {
  const lefts = [0];
  for (const {width} of steps) lefts.push((lefts.at(-1) ?? 0) + width);
  const breaks = steps.map(costOf);
  // For each end: the best division of the steps before it.
  let best: Division[] = lefts.map((left) => ({starts: [0], cost: left * left}));
  for (let strips = 2; strips <= count; strips++) {
    const before = best;
    best = before.map((fewer, end) => {
      let chosen = fewer;
      for (let start = 1; start < end; start++) {
        const {starts, cost: earlier} = before[start] ?? fewer;
        const cost = earlier + (breaks[start] ?? 0) + ((lefts[end] ?? 0) - (lefts[start] ?? 0)) ** 2;
        if (cost < chosen.cost) chosen = {starts: [...starts, start], cost};
      }
      return chosen;
    });
  }
  return best.at(-1)?.starts ?? [0];
}
