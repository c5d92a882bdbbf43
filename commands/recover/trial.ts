// commands/recover/trial.ts: one recovery on copies of the inputs, on the model, a binary or real servers.
import {InvariantError, must} from '../../base/assert.ts';
import type {FileData} from '../../base/env/file-image.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import {databaseOf, filesForStart} from '../../deployment/examination/inputs/inputs.ts';
import {isFailureInMember, UnsimulatedData} from '../../deployment/files/unsimulated-data.ts';
import {TlsFiles} from '../../deployment/on-binaries/tls-files.ts';
import {UserDeployment} from '../../deployment/on-binaries/user-deployment.ts';
import {MemberExited} from '../../library/run/errors.ts';
import {EtcdError} from '../../library/run/etcd-error.ts';
import {type ClusterOptions, runCase} from '../../library/run/simulate.ts';
import {StepFailed, WaitedInVain} from '../../library/run/step-failed.ts';
import {type Recovered, RecoveryExecutor, RecoveryFailed, type Script} from './execute.ts';
import type {Outage} from './outage.ts';
import {forcedIn, keptIn, type RecoveryStep} from './steps.ts';

export type Trial = Recovered | {readonly failure: string};

const ALONE = 'alone';
const DAY_MS = 86_400_000;

const isOfEtcd = (error: unknown): error is Error =>
  [RecoveryFailed, MemberExited, EtcdError, StepFailed, WaitedInVain].some((kind) => error instanceof kind);

/** The machines, and that of the temporary member. Only the directories that the steps start are copied. */
export function dataOf({machines, release}: Outage, steps: readonly RecoveryStep[]): MemberData[] {
  const forced = forcedIn(steps);
  const isReplayed = (name: string): boolean =>
    (forced?.member === name && forced.repair !== undefined) ||
    steps.some((step) => step.kind === 'repair' && step.member === name);
  const isUsed = (name: string): boolean => keptIn(steps).includes(name);
  const data = machines.map(({name, peerUrls, clientUrls, input}) => {
    const addresses = {peerUrls, clientUrls};
    if (input === undefined || !isUsed(name)) return {name, addresses, files: new Map()};
    return {name, addresses, files: isReplayed(name) ? input.files : filesForStart(input, release)};
  });
  const scheme = machines[0]?.peerUrls[0]?.startsWith('https:') === true ? 'https' : 'http';
  const addresses = {peerUrls: [`${scheme}://${ALONE}:2380`], clientUrls: [`http://${ALONE}:2379`]};
  return [...data, {name: ALONE, addresses, files: new Map()}];
}

export function givenDatabase({history}: Outage, path: string, withChecksum: boolean): FileData {
  const input = must(
    history.find((one) => one.path === path),
    'a step names an input',
  );
  return must((withChecksum ? input.file : undefined) ?? databaseOf(input), 'that input has a database');
}

/** Findings name machines, which are m1, m2 and so on. */
const withOwnNames = (message: string, data: readonly MemberData[]): string =>
  message.replace(/^m(\d+)\b/, (machine, number) => data[Number(number) - 1]?.name ?? machine);

/** Throws UnsimulatedData, or another Error if etcdsim itself has failed. */
export async function runScript(
  script: Script,
  options: ClusterOptions & {readonly data: readonly MemberData[]},
  onStep: (step: RecoveryStep) => void = () => undefined,
): Promise<Trial> {
  let recovered: Recovered | undefined;
  const endsBroken = 'the steps have their own checks';
  const run = await runCase({...options, release: script.release, endsBroken}, async ({cluster}) => {
    recovered = await new RecoveryExecutor(cluster, script).run(onStep);
  });
  const own = run.findings.find(({kind}) => kind === 'error');
  const isOnModel = (options.binary ?? options.etcd) === undefined;
  if (own !== undefined && isOnModel && isFailureInMember(own)) throw new UnsimulatedData(own);
  if (own !== undefined) throw new InvariantError(own.stack ?? own.message);
  if (run.failure !== undefined && !isOfEtcd(run.failure)) throw run.failure;
  const exit = run.findings.find(({rule}) => rule === 'member-exited');
  const failure = exit?.message ?? run.failure?.message;
  return failure === undefined
    ? must(recovered, 'the steps have ended')
    : {failure: withOwnNames(failure, options.data)};
}

/** Our clients are root on a binary, and its members get certificates, as in an upgrade. */
function onBinary({build, release}: Outage, data: readonly MemberData[], hasAuth: boolean): Partial<ClusterOptions> {
  if (build === undefined) return {};
  const facts = {sources: [], cannotShow: [], hasAuth};
  const upgrade = {route: [{release}], by: 'in-place', flags: {}, configs: [], data, facts} as const;
  const date = new Date(Date.now() - (Date.now() % DAY_MS)).toISOString();
  return {binary: [build.file], date, deployment: new UserDeployment(upgrade, new TlsFiles([]), new Set())};
}

export function tryRecovery(
  outage: Outage,
  steps: readonly RecoveryStep[],
  hasAuth: boolean,
  onStep?: (step: RecoveryStep) => void,
): Promise<Trial> {
  const data = dataOf(outage, steps);
  const script: Script = {
    release: outage.release,
    steps,
    names: outage.machines.map(({name}) => name),
    database: (path, withChecksum) => givenDatabase(outage, path, withChecksum),
    files: (member) =>
      must(
        data.find(({name}) => name === member),
        'a step names a machine',
      ).files,
  };
  return runScript(script, {data, ...onBinary(outage, data, hasAuth)}, onStep);
}
