// reports/story/picture/free-space.ts: finds places for texts, so that no text covers another one, a bar or a number.

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Line {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

/** Between two labels in one line, so that they are not read as one. */
const TEXT_GAP = 8;

export class FreeSpace {
  private readonly taken: Box[] = [];
  private readonly lines: Line[] = [];
  private readonly width: number;
  private readonly height: number;

  constructor(width: number, height: number) {
    this.width = width;
    this.height = height;
  }

  /** Texts must not cover it. */
  take(box: Box): void {
    this.taken.push(box);
  }

  /** Texts avoid it if they can. */
  avoid(line: Line): void {
    this.lines.push(line);
  }

  /** The candidate that covers nothing and the fewest lines, the first of equals. It is taken then. Undefined: none is free. */
  choose(candidates: readonly Box[]): Box | undefined {
    let best: Box | undefined;
    let fewest = Number.POSITIVE_INFINITY;
    for (const box of candidates) {
      if (!this.isFree(box)) continue;
      const count = this.lines.filter((line) => crosses(line, box)).length;
      if (count >= fewest) continue;
      best = box;
      fewest = count;
    }
    if (best !== undefined) this.take({...best, x: best.x - TEXT_GAP, width: best.width + 2 * TEXT_GAP});
    return best;
  }

  private isFree(box: Box): boolean {
    if (box.x < 0 || box.y < 0 || box.x + box.width > this.width || box.y + box.height > this.height) return false;
    return !this.taken.some((other) => overlap(box, other));
  }
}

function overlap(a: Box, b: Box): boolean {
  return a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
}

/** Does any part of the line lie in the box? Clips the line at the four edges (Liang-Barsky). */
function crosses({x1, y1, x2, y2}: Line, {x, y, width, height}: Box): boolean {
  let from = 0;
  let to = 1;
  const edges = [
    [x1 - x2, x1 - x],
    [x2 - x1, x + width - x1],
    [y1 - y2, y1 - y],
    [y2 - y1, y + height - y1],
  ] as const;
  for (const [step, distance] of edges) {
    if (step === 0) {
      if (distance < 0) return false;
    } else if (step < 0) from = Math.max(from, distance / step);
    else to = Math.min(to, distance / step);
  }
  return from <= to;
}
