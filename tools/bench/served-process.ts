// tools/bench/served-process.ts RELEASE FOLDER: three served members in a process of their own, so that its CPU time is theirs. It prints their URLs.
import {serve} from '../../index.ts';

const [release = '', out = ''] = process.argv.slice(2);
console.log((await serve({release, out})).endpoints.join(','));
// The run is not judged: that is no part of serving.
process.stdin.on('end', () => process.exit()).resume();
