// tools/upgrade-truth/failing/recoveries.ts: a recovery whose commands fail.
import {listsAreRight} from '../clients.ts';
import type {RealMachines} from '../machines.ts';
import {breakCluster} from '../outages/break-cluster.ts';
import {Desk} from '../outages/desk.ts';
import {Kubelet} from '../outages/kubelet.ts';
import {type Outage, quorumOf} from '../outages/outage.ts';
import {Questioner} from '../outages/question.ts';
import type {Score} from '../outages/score.ts';
import {Writer} from '../outages/writer.ts';
import {type Sweep, withFaults} from './faults.ts';
import {Broken, UnluckyOperator} from './unlucky-operator.ts';

/** In both, some member has every write. */
const OUTAGES = {
  'one member is lost': {damages: [[], [], ['no-wal']], end: 'keep'},
  'the quorum is lost': {damages: [[], ['wiped'], ['wiped']], end: 'stop'},
} as const;

export type OutageKind = keyof typeof OUTAGES;

export const isOutage = (kind: string): kind is OutageKind => kind in OUTAGES;

export async function failInOutage(cluster: RealMachines, kind: OutageKind, sweep: Sweep, score: Score): Promise<void> {
  const outage: Outage = {
    ...OUTAGES[kind],
    ...{past: cluster.past, writeCounts: [5, 5, 5], given: 'copies', givesConfig: true},
    ...{writesOn: false, wantsRestore: false, hopesForReturn: false, mistakes: [], seed: 1},
  };
  const writer = new Writer();
  await breakCluster(cluster, outage, writer);
  const questioner = new Questioner(cluster, outage, false);
  const {answer} = await questioner.ask(await questioner.collect(), []);
  const desk = new Desk(cluster, cluster.members, answer, (script) => withFaults(script, sweep));
  const kubelet = new Kubelet(cluster);
  const operator = new UnluckyOperator(desk, sweep, score);
  operator.phase = 'recovery';
  operator.runningMin = outage.end === 'keep' ? quorumOf(cluster.members.length) : 0;
  try {
    for (const machine of desk.used.slice(0, 1)) await operator.followNext(machine);
    await listsAreRight(cluster);
    for (const machine of cluster.members) {
      const {lostCount} = await cluster.until('a read', () => writer.keptBy(cluster, machine));
      operator.judge('writes', lostCount > 0 && `${lostCount} are lost on ${machine.name}`);
    }
    await operator.judgeLeftovers();
  } catch (error) {
    if (!(error instanceof Broken)) throw error;
  } finally {
    desk.close();
    kubelet.close();
  }
}
