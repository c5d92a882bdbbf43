// server-core/backend/bolt/sort-by.ts: sorts the pages of a commit. They are mostly a handful, and for those the engine's sort takes longer to start
// than to sort.

const FEW = 16;

/** In place, ascending. */
export function sortBy<T>(items: T[], rankOf: (item: T) => number): void {
  if (items.length > FEW) {
    items.sort((a, b) => rankOf(a) - rankOf(b));
    return;
  }
  for (let next = 1; next < items.length; next++) {
    const item = items[next] as T;
    let at = next;
    for (; at > 0 && rankOf(items[at - 1] as T) > rankOf(item); at--) items[at] = items[at - 1] as T;
    items[at] = item;
  }
}
