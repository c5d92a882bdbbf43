// tools/arm64/testing/count-stops.ts: a program for the machine, which prints the stops of the etcd that it is given.
import {stopsOf} from '../../bench/stops.ts';

console.log(stopsOf(process.argv[2] ?? ''));
