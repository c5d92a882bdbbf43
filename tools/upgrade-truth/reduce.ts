// tools/upgrade-truth/reduce.ts: drops parts of a past as long as the disagreement stays.
import type {RealPast} from './past.ts';

/** Each lacks one part. The cluster keeps its present release. */
function smaller(past: RealPast): RealPast[] {
  const {events, settings} = past;
  const first = events.find((event) => event.kind === 'upgrade');
  const younger = first && {...past, created: first.release, events: events.filter((event) => event !== first)};
  const without = (name: string) => Object.fromEntries(Object.entries(settings).filter(([other]) => other !== name));
  return [
    ...(past.size > 1 ? [{...past, size: past.size - 2}] : []),
    ...(younger === undefined ? [] : [younger]),
    ...events.flatMap(({kind}, i) => (kind === 'upgrade' ? [] : [{...past, events: events.toSpliced(i, 1)}])),
    ...Object.keys(settings).map((name) => ({...past, settings: without(name)})),
    ...(past.tls === undefined ? [] : [{...past, tls: undefined}]),
    ...(past.hasWalDir ? [{...past, hasWalDir: false}] : []),
  ];
}

/** One pass, because each try builds a real cluster. */
export async function reduced(past: RealPast, stays: (past: RealPast) => Promise<boolean>): Promise<RealPast> {
  let smallest = past;
  for (let i = 0, next = smaller(past)[0]; next !== undefined; next = smaller(smallest)[i]) {
    if (await stays(next)) smallest = next;
    else i++;
  }
  return smallest;
}
