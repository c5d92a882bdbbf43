// explain/story/picture/window.ts: the period that a picture shows.

export interface Window {
  readonly fromUs: number;
  readonly toUs: number;
}

/** Is any part of this period in the window? */
export const overlaps = ({fromUs, toUs}: Window, from: number, to: number): boolean => to >= fromUs && from <= toUs;
