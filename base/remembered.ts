// base/remembered.ts: pure functions of a string that are called with the same few strings all the time, such as releases and paths.

const TEXTS_MAX = 1_000;

/** The same function. Its results are shared, so they must not be changed. */
export function remembered<Result extends object>(compute: (text: string) => Result): (text: string) => Result {
  const known = new Map<string, Result>();
  return (text) => {
    const found = known.get(text);
    if (found !== undefined) return found;
    const result = compute(text);
    if (known.size === TEXTS_MAX) known.clear();
    known.set(text, result);
    return result;
  };
}
