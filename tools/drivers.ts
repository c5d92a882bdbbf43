// tools/drivers.ts: builds the drivers of the releases in .ci/etcd/, and prints for each a folder for --binary.
//
//   npm run tool -- drivers [RELEASE...]
import {dirname} from 'node:path';
import {CURRENT_RELEASES} from '../base/testing/outside.ts';
import {findBuildWithDriver} from '../cluster/engines/binary/driver/testing/with-driver.ts';

const named = process.argv.slice(2);
for (const release of CURRENT_RELEASES.filter((one) => named.length === 0 || named.includes(one))) {
  const build = await findBuildWithDriver(release);
  if (build !== undefined) console.log(dirname(build.file));
}
