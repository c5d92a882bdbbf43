// commands/fidelity/disk/real-member.ts: starts a real member on the files that a failure of a simulated disk has left.
import {RealCluster} from '../../../cluster/engines/real/real-cluster.ts';
import type {DataFiles, Difference, Written} from './bench.ts';
import {readBack} from './bench.ts';
import type {CellResult} from './cells.ts';

const MEMBER = 'm1';
const LOOK_EVERY_US = 50_000;
const START_US = 30_000_000;

export class RealDisk {
  private readonly port: RealCluster;
  private readonly release: string;
  private startCount = 0;

  private constructor(port: RealCluster, release: string) {
    this.port = port;
    this.release = release;
  }

  static async open({release, path}: {readonly release: string; readonly path: string}): Promise<RealDisk> {
    return new RealDisk(await RealCluster.open({[release]: path}, {seed: 1, isBare: true}), release);
  }

  /** What the member does: `exits` with a message, `unharmed`, or how its answers differ from what was written. */
  async startOn({files, written}: {readonly files: DataFiles; readonly written: Written}): Promise<CellResult> {
    const {port} = this;
    port.files.remove(MEMBER, '');
    for (const [path, bytes] of files) port.files.write(MEMBER, path, bytes);
    port.start(MEMBER, {
      release: this.release,
      flags: {},
      initialCluster: [{name: MEMBER, peerUrl: port.urls(MEMBER).peerUrl}],
      initialClusterState: 'new',
      forceNewCluster: false,
    });
    await this.until(() => port.stateOf(MEMBER).kind !== 'starting');
    let difference: Difference | undefined = 'hangs';
    if (port.stateOf(MEMBER).kind === 'serving') {
      const client = port.program(`c${++this.startCount}`, 'client', (env) =>
        readBack(env, MEMBER, written, (found) => {
          difference = found;
        }),
      );
      await this.until(() => !client.isAlive);
    }
    const state = port.stateOf(MEMBER);
    if (state.kind === 'exited') return {outcome: 'exits', message: state.message};
    port.signal(MEMBER, 'SIGKILL');
    await this.until(() => port.stateOf(MEMBER).kind === 'down');
    return {outcome: difference ?? 'unharmed'};
  }

  private async until(holds: () => boolean): Promise<void> {
    const endUs = this.port.nowUs() + START_US;
    while (!holds() && this.port.nowUs() < endUs) await this.port.passTime(LOOK_EVERY_US);
  }

  close(): void {
    this.port.close();
  }
}
