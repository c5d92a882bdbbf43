// reports/page/story/picture.ts: the picture of a story, drawn with d3: lanes, arrows, faults and numbers over a stretched time axis, the cursor and the
// legend. On a narrow screen it has several strips.
import {pointer, type ScaleLinear, scaleLinear, select} from 'd3';
import {legendOf} from '../../story/picture/legend.ts';
import {layoutPicture, POINT_RADIUS, releasesIn} from '../../story/picture/picture-layout.ts';
import {isIn, type PictureLayout, type Ruler} from '../../story/picture/picture-parts.ts';
import {decimalsFor, secondsText} from '../../story/picture/seconds.ts';
import {type Strip, stripsOf} from '../../story/picture/strips.ts';
import {textWidth} from '../../svg.ts';
import {h, svgElement} from '../dom.ts';
import {drawAxis} from './axis.ts';
import {
  drawBars,
  drawCursor,
  drawExplanation,
  drawMarkers,
  drawNames,
  legendItem,
  type Plot,
  TIME_WIDTH,
} from './draw.ts';
import {KEYED_EVENTS_MAX} from './keyboard.ts';
import type {Look, View} from './view.ts';

/** As in picture.css. */
const TEXT_SIZE = 11;
const NAME_SIZE = 13;
/** Left and right of a name. */
const NAME_PADDING = 16;

interface DrawnStrip {
  readonly element: HTMLElement;
  readonly ruler: Ruler;
  readonly layout: PictureLayout;
  readonly cursor: Plot<SVGGElement>;
}

export class Picture {
  readonly element: HTMLElement;
  private readonly view: View;
  private readonly drawing = h('div', {
    role: 'img',
    'aria-labelledby': 'picture-title',
    'aria-describedby': 'events',
    class: 'strips',
  });
  private readonly legend = h('p', {class: 'legend', 'aria-hidden': 'true'});
  private readonly decimals: number;
  private strips: readonly DrawnStrip[] = [];

  constructor(view: View) {
    this.view = view;
    this.decimals = decimalsFor(view.story.events.map(({atUs}) => atUs));
    const markers = svgElement('svg', {width: 0, height: 0});
    drawMarkers(select(markers));
    this.element = h(
      'section',
      {class: 'card picture'},
      h('h2', {id: 'picture-title'}, 'The failure, step by step'),
      h('div', {class: 'drawing'}, markers, this.drawing, this.legend),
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
          h('kbd', {}, String(Math.min(KEYED_EVENTS_MAX, view.story.events.length))),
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
    const redraw = () => {
      const {clientWidth} = this.drawing;
      // A hidden page has no width.
      if (clientWidth === width || clientWidth === 0) return;
      width = clientWidth;
      this.draw(width);
    };
    redraw();
    // Drawing changes the height of what is observed, so it waits for the next frame.
    new ResizeObserver(() => requestAnimationFrame(redraw)).observe(this.drawing);
    this.view.follow((look) => this.show(look));
  }

  private draw(available: number): void {
    const {story, look} = this.view;
    const {fontFamily} = getComputedStyle(this.drawing);
    const [textWidth, nameWidth] = [textMeasure(fontFamily, TEXT_SIZE), textMeasure(fontFamily, NAME_SIZE)];
    const widths = story.picture.lanes.flatMap(({name, releases}) => [
      nameWidth(name),
      ...releases.map(({release}) => textWidth(release)),
    ]);
    const gutter = Math.max(...widths) + NAME_PADDING;
    const width = available - gutter;
    const strips = stripsOf(story, width);
    this.strips = strips.map((strip) => this.drawStrip(strip, {gutter, width, textWidth}));
    this.drawing.replaceChildren(...this.strips.map(({element}) => element));
    const hasCuts = strips.some(({steps}) => steps.some(({isCut}) => isCut));
    const layouts = this.strips.map(({layout}) => layout);
    this.legend.replaceChildren(...legendOf(layouts, releasesIn(story.picture), hasCuts).map(legendItem));
    this.show(look);
  }

  private drawStrip(
    {steps, stops, period}: Strip,
    {gutter, width, textWidth}: Pick<Ruler, 'width' | 'textWidth'> & {readonly gutter: number},
  ): DrawnStrip {
    const x = scaleLinear(
      stops.map(({atUs}) => atUs),
      stops.map((stop) => stop.x),
    ).clamp(true);
    const ruler = {x, width, textWidth, period};
    const layout = layoutPicture(this.view.story, ruler);
    const {height} = layout;
    const names = svgElement('svg', {class: 'names', width: gutter, height});
    const svg = svgElement('svg', {class: 'plot', width, height});
    drawNames(select(names), layout.lanes);
    const plot = select<SVGSVGElement, unknown>(svg);
    drawAxis(plot, {x, steps, width, height, decimals: this.decimals, textWidth});
    drawBars(plot, layout, width);
    const cursor = drawCursor(plot, height);
    drawExplanation(plot, layout);
    svg.addEventListener('pointermove', (event) => this.point(event, svg, x));
    svg.addEventListener('click', (event) => this.point(event, svg, x));
    return {element: h('div', {class: 'strip'}, names, svg), ruler, layout, cursor};
  }

  /** The mouse or a finger is at a place of a strip. */
  private point(event: PointerEvent | MouseEvent, plot: SVGSVGElement, scale: ScaleLinear<number, number>): void {
    const [x] = pointer(event, plot);
    const marked = (event.target as Element).closest<SVGElement>('[data-event]')?.dataset['event'];
    // A number is reached as soon as the cursor touches it.
    const number = marked === undefined ? this.view.eventBefore(scale.invert(x + POINT_RADIUS)) : Number(marked);
    if (event.type === 'click' && marked !== undefined) this.view.choose(Number(marked));
    else this.view.pass(Math.max(0, Math.round(scale.invert(x))), number);
  }

  private show({atUs, event}: Look): void {
    // An action can lie before the picture. The cursor then shows its time at the edge.
    const shownUs = Math.max(atUs, this.view.story.picture.fromUs);
    for (const {ruler, cursor} of this.strips) {
      const x = ruler.x(atUs);
      cursor.attr('display', isIn(ruler, shownUs) ? null : 'none').attr('transform', `translate(${x} 0)`);
      cursor.select('text').text(secondsText(atUs, this.decimals));
      // The time stays inside the picture when the line is at its edge.
      const inside = Math.min(ruler.width - TIME_WIDTH / 2, Math.max(TIME_WIDTH / 2, x));
      cursor.select('g').attr('transform', `translate(${inside - x} 0)`);
    }
    for (const element of this.drawing.querySelectorAll<SVGElement>('[data-event]'))
      element.classList.toggle('active', element.dataset['event'] === String(event));
  }
}

/** How wide a bold text of this size is. */
function textMeasure(family: string, size: number): (text: string) => number {
  const context = document.createElement('canvas').getContext('2d');
  if (context === null) return (text) => textWidth(text, size);
  context.font = `600 ${size}px ${family}`;
  return (text) => Math.ceil(context.measureText(text).width) + 1;
}
