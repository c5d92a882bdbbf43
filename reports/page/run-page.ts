// reports/page/run-page.ts: what all parts of the page share: the view, the operations, the selection, and functions to
// move the picture.
import type {RowIndex} from '../run/marks/operations.ts';
import type {DecodedOperations} from '../run/page-data.ts';
import type {UnpackedSteps} from '../run/page-steps.ts';
import type {Band, RunHead} from '../run/view-types.ts';
import type {Store} from './store.ts';

export interface RunPage {
  readonly head: RunHead;
  readonly operations: DecodedOperations;
  readonly rows: RowIndex;
  /** Messages between members and their logs, if the page has them. */
  readonly steps: UnpackedSteps | undefined;
  readonly store: Store;
  readonly camera: Camera;
  /** Does the operation pass the filter? */
  readonly isShown: (operation: number) => boolean;
}

/** Moves the picture. */
export interface Camera {
  /** Zooms to a time range. */
  show(band: Band): void;
  /** Makes an operation visible, with the smallest possible move. */
  reveal(operation: number): void;
  zoom(factor: number): void;
  /** Moves by a fraction of the width. */
  pan(share: number): void;
  fit(): void;
}

/** "3.6.0 × 3" or "3.5.16, 3.6.0". */
export function releaseText(releases: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const release of releases) counts.set(release, (counts.get(release) ?? 0) + 1);
  return [...counts].map(([release, count]) => (count === 1 ? release : `${release} × ${count}`)).join(', ');
}
