// runs/baseline/cost/pprof.ts: the memory or the goroutines of one action as a profile that `go tool pprof` opens without the binary.
import {gzipSync} from 'node:zlib';
import {Function as GoFunction, Line, Location, Profile, Sample, StringTable, ValueType} from 'pprof-format';
import type {GoFrame} from '../../../base/go-process.ts';
import type {Measure} from '../../../reports/baseline/cost-summary.ts';
import type {ByStack} from './amounts.ts';

/** The names are those of Go's own profiles. */
const SAMPLE_TYPES: Readonly<Partial<Record<Measure, readonly [type: string, unit: string]>>> = {
  allocatedBytes: ['alloc_space', 'bytes'],
  allocatedObjects: ['alloc_objects', 'count'],
  remainingBytes: ['inuse_space', 'bytes'],
  leakedBytes: ['inuse_space', 'bytes'],
};

export function profileOf(measure: Measure, byStack: ByStack): Buffer {
  const strings = new StringTable();
  const functions = new Map<string, GoFunction>();
  const locations = new Map<string, Location>();
  const idOf = ({name, file, line}: GoFrame): number => {
    const fields = {name: strings.dedup(name), filename: strings.dedup(file)};
    const own = functions.getOrInsertComputed(name, () => new GoFunction({id: functions.size + 1, ...fields}));
    const key = `${name} ${line}`;
    const location = locations.getOrInsertComputed(
      key,
      () => new Location({id: locations.size + 1, line: [new Line({functionId: own.id, line})]}),
    );
    return Number(location.id);
  };
  // As in Go's profiles, the caller of the runtime has allocated.
  const samples = [...byStack].map(([stack, amount]) => {
    const first = Math.max(
      0,
      stack.findIndex(({name}) => !/^(?:runtime|maps)\./.test(name)),
    );
    return new Sample({locationId: stack.slice(first).map(idOf), value: [Math.round(amount)]});
  });
  const [type, unit] = SAMPLE_TYPES[measure] ?? ['goroutine', 'count'];
  const profile = new Profile({
    sampleType: [new ValueType({type: strings.dedup(type), unit: strings.dedup(unit)})],
    sample: samples,
    location: [...locations.values()],
    function: [...functions.values()],
    stringTable: strings,
  });
  return gzipSync(profile.encode());
}
