// reports/page/story/picture.ts: the picture of a story, drawn with d3: lanes, arrows, faults and numbers over a stretched time axis, and the
// cursor. Names of lanes stay visible when a narrow screen scrolls the rest.
import {pointer, type ScaleLinear, scaleLinear, select} from 'd3';
import {layoutPicture, needsOf, POINT_RADIUS} from '../../story-picture/picture-layout.ts';
import {decimalsFor, secondsText} from '../../story-picture/seconds.ts';
import {placeTimes, type Step, timeSteps, widthOf} from '../../story-picture/time-scale.ts';
import {textWidth} from '../../svg.ts';
import {h, svgElement} from '../dom.ts';
import {drawAxis} from './axis.ts';
import {drawBars, drawCursor, drawExplanation, drawNames, type Plot, TIME_WIDTH} from './draw.ts';
import type {Look, View} from './view.ts';

/** Room before the first moment for its number, and after the last one for what follows from it. */
const MARGINS = {start: 26, end: 64};
/** A picture may be this much narrower than its parts need; narrower screens scroll it. */
const SQUEEZE_MIN = 0.8;
const SCREENS_MAX = 3;
const GUTTER_MIN = 58;
/** As in picture.css. */
const TEXT_SIZE = 11;

export class Picture {
  readonly element: HTMLElement;
  private readonly view: View;
  private readonly names = svgElement('svg', {class: 'names', 'aria-hidden': 'true'});
  private readonly plot = svgElement('svg', {class: 'plot', role: 'img', 'aria-labelledby': 'picture-title'});
  private readonly scroller: HTMLElement;
  /** With room for everything, and with room only for what belongs to the events. */
  private readonly axes: readonly [Step[], Step[]];
  private readonly decimals: number;
  private x: ScaleLinear<number, number> = scaleLinear();
  private cursor: Plot<SVGGElement> | undefined;
  private isFollowing = false;

  constructor(view: View) {
    this.view = view;
    this.axes = [timeSteps(needsOf(view.story, 'all')), timeSteps(needsOf(view.story, 'events'))];
    this.decimals = decimalsFor(view.story.events.map(({atUs}) => atUs));
    this.scroller = h('div', {class: 'scroller'}, this.names, this.plot);
    this.plot.setAttribute('aria-describedby', 'events');
    this.element = h(
      'section',
      {class: 'card picture'},
      h('h2', {id: 'picture-title'}, 'The failure, step by step'),
      this.scroller,
      h(
        'p',
        {class: 'hint'},
        'Busy periods are stretched. ',
        h(
          'span',
          {class: 'keys'},
          'Move the mouse over the picture, or press ',
          h('kbd', {}, '1'),
          '–',
          h('kbd', {}, String(view.story.events.length)),
          ' ',
          h('kbd', {}, '←'),
          ' ',
          h('kbd', {}, '→'),
        ),
      ),
    );
  }

  /** Call once the element is in the page. */
  start(): void {
    let width = 0;
    new ResizeObserver(() => {
      const {clientWidth} = this.scroller;
      // A hidden page has no width.
      if (clientWidth === width || clientWidth === 0) return;
      width = clientWidth;
      this.draw(width);
    }).observe(this.scroller);
    this.plot.addEventListener('pointermove', (event) => this.point(event));
    this.plot.addEventListener('click', (event) => this.point(event));
  }

  private draw(available: number): void {
    const {story} = this.view;
    const gutter = Math.ceil(Math.max(...story.picture.lanes.map(({name}) => name.length * 9 + 18), GUTTER_MIN));
    const [full, short] = this.axes;
    const room = available - gutter;
    const steps = neededWidth(full) <= room ? full : short;
    const width = Math.max(room, Math.min(Math.ceil(neededWidth(steps) * SQUEEZE_MIN), SCREENS_MAX * room));
    const startUs = steps[0]?.fromUs ?? story.events[0]?.atUs ?? story.picture.fromUs;
    const stops = placeTimes(startUs, steps, width, MARGINS);
    this.x = scaleLinear(
      stops.map(({atUs}) => atUs),
      stops.map(({x}) => x),
    ).clamp(true);
    const textWidth = textMeasure(getComputedStyle(this.plot).fontFamily);
    const layout = layoutPicture(story, {x: this.x, width, textWidth});
    const {height} = layout;
    select(this.names).attr('width', gutter).attr('height', height);
    select(this.plot).attr('width', width).attr('height', height).selectAll('*').remove();
    drawNames(select(this.names), layout.lanes);
    const plot = select<SVGSVGElement, unknown>(this.plot);
    drawAxis(plot, {x: this.x, steps, width, height, decimals: this.decimals});
    drawBars(plot, layout, width);
    this.cursor = drawCursor(plot, height);
    drawExplanation(plot, layout);
    if (!this.isFollowing) this.view.follow((look) => this.show(look));
    else this.show(this.view.look);
    this.isFollowing = true;
  }

  /** The mouse or a finger is at a place of the picture. */
  private point(event: PointerEvent | MouseEvent): void {
    const [x] = pointer(event, this.plot);
    const marked = (event.target as Element).closest<SVGElement>('[data-event]')?.dataset['event'];
    // A number is reached as soon as the cursor touches it.
    const reachedUs = this.x.invert(x + POINT_RADIUS);
    const number = marked === undefined ? this.view.eventBefore(reachedUs) : Number(marked);
    if (event.type === 'click' && marked !== undefined) this.view.choose(Number(marked));
    else this.view.pass(Math.round(this.x.invert(x)), number);
  }

  private show({atUs, event, isChosen}: Look): void {
    const x = this.x(atUs);
    const isMarked = (element: Element) => (element as SVGElement).dataset['event'] === String(event);
    this.cursor?.attr('transform', `translate(${x} 0)`).select('text').text(secondsText(atUs, this.decimals));
    // The time stays inside the picture when the line is at its edge.
    const inside = Math.min(this.plot.clientWidth - TIME_WIDTH / 2, Math.max(TIME_WIDTH / 2, x));
    this.cursor?.select('g').attr('transform', `translate(${inside - x} 0)`);
    select(this.plot)
      .selectAll<SVGElement, unknown>('[data-event]')
      .classed('active', function () {
        return isMarked(this);
      });
    if (isChosen) this.reveal(x);
  }

  /** Scrolls a picture that is wider than the screen, so that a place is visible. */
  private reveal(x: number): void {
    const {scroller, names} = this;
    const room = scroller.clientWidth - names.clientWidth;
    if (x >= scroller.scrollLeft + MARGINS.start && x <= scroller.scrollLeft + room - MARGINS.end) return;
    scroller.scrollTo({left: x - room / 2});
  }
}

const neededWidth = (steps: readonly Step[]): number => widthOf(steps) + MARGINS.start + MARGINS.end;

/** How wide a label of the picture is. */
function textMeasure(family: string): (text: string) => number {
  const context = document.createElement('canvas').getContext('2d');
  if (context === null) return (text) => textWidth(text, TEXT_SIZE);
  context.font = `600 ${TEXT_SIZE}px ${family}`;
  return (text) => Math.ceil(context.measureText(text).width) + 1;
}
