// base/remove-item.ts: for short lists that change very often. splice() would make a new array each time.

/** Removes the first occurrence, if there is one. The others keep their order. */
export function removeItem<T>(items: T[], item: T): void {
  const index = items.indexOf(item);
  if (index < 0) return;
  for (let at = index + 1; at < items.length; at++) items[at - 1] = items[at] as T;
  items.pop();
}
