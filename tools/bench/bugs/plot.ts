// tools/bench/bugs/plot.ts: the number of bugs that are found, against time, as SVG.
import {curveStepAfter, line, scaleLinear, schemeTableau10} from 'd3';

export interface Curve {
  readonly name: string;
  /** Of the first, second, ... find. */
  readonly seconds: readonly number[];
  readonly endSeconds: number;
}

const [WIDTH, HEIGHT, MARGIN] = [720, 360, 48];

const text = (x: number, y: number, anchor: string, words: string | number, fill = '#333'): string =>
  `<text x="${Math.round(x)}" y="${Math.round(y)}" text-anchor="${anchor}" fill="${fill}">${words}</text>`;

export function plotOf(curves: readonly Curve[], bugCount: number): string {
  const x = scaleLinear([0, Math.max(...curves.map(({endSeconds}) => endSeconds))], [MARGIN, WIDTH - MARGIN / 2]);
  const y = scaleLinear([0, bugCount], [HEIGHT - MARGIN, MARGIN]);
  const pathOf = line(
    ([seconds]) => x(seconds),
    ([, count]) => y(count),
  )
    .curve(curveStepAfter)
    .digits(1);
  const drawn = curves.flatMap(({name, seconds, endSeconds}, index) => {
    const points = [0, ...seconds].map((at, count): [number, number] => [at, count]);
    const colour = schemeTableau10[index];
    return [
      `<path d="${pathOf([...points, [endSeconds, seconds.length]])}" fill="none" stroke="${colour}" stroke-width="2"/>`,
      text(x(endSeconds), y(seconds.length) - 6, 'end', `${name}: ${seconds.length}`, colour),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="sans-serif" font-size="13">`,
    '<title>Known bugs found, against CPU time</title>',
    '<rect width="100%" height="100%" fill="white"/>',
    ...y.ticks(8).map((count) => `<path d="M${MARGIN},${Math.round(y(count))}H${WIDTH - MARGIN / 2}" stroke="#ddd"/>`),
    ...y.ticks(8).map((count) => text(MARGIN - 8, y(count) + 4, 'end', count)),
    ...x.ticks(8).map((seconds) => text(x(seconds), HEIGHT - MARGIN + 18, 'middle', seconds)),
    text(MARGIN, MARGIN / 2, 'start', `Known bugs found, of ${bugCount}`),
    text(WIDTH / 2, HEIGHT - 8, 'middle', 'CPU seconds of the campaign'),
    ...drawn,
    '</svg>\n',
  ].join('\n');
}
