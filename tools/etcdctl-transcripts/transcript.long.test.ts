// etcdctl prints the same for a served member as for a real one. `npm run tool -- etcdctl-transcripts` has more commands, and three members.
import {test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {FEW_CALLS} from './commands.ts';
import {compareTranscripts} from './transcript.ts';

// For a very busy machine.
vi.setConfig({testTimeout: 600_000});

for (const [release, folder] of findRealBinaries()) {
  test.concurrent(`etcdctl ${release}`, async ({expect}) => {
    const {exchanges, printed, exitCode} = await compareTranscripts({
      release,
      folder,
      memberCount: 1,
      calls: FEW_CALLS,
    });
    expect(exchanges[0].real).toBe('OK\nexit 0');
    expect(exchanges.filter(({real, served}) => real !== served)).toEqual([]);
    expect(exitCode, printed).toBe(0);
  });
}
