// tools/kubernetes.ts: `npm run tool -- kubernetes [--minutes 10] [--seed 1] [--plant stale-read] [--out FOLDER]`: kube-apiserver and the controller of
// docs/serve.md under the faults of `swarm`, with an upgrade from 3.5 to 3.6 after half of the time. The informer must have what etcd has stored,
// the run must be `ok`, and its replay must have the same digest. With --plant it must be a violation instead, which is then explained.
import {parseArgs} from 'node:util';
import {InputError} from '../base/input-error.ts';
import {findKubernetes} from '../base/testing/outside.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseSeed} from '../cli/options/values.ts';
import {etcdsim, runControllerTest} from '../commands/serve/testing/kubernetes.ts';
import {runTool} from './run-tool.ts';

await runTool('kubernetes', async () => {
  const text = (given: string) => ({type: 'string', default: given}) as const;
  const {values} = parseArgs({
    options: {minutes: text('10'), seed: text('1'), plant: {type: 'string'}, out: text('etcdsim-out')},
  });
  const {plant, out} = values;
  const seed = parseSeed(values.seed, '--seed');
  const half = `sleep ${Math.round(Number(values.minutes) * 30)}s`;
  if (!(Number(values.minutes) > 0)) throw new InputError(`--minutes ${values.minutes}: write a number above 0`);
  const programs = findKubernetes();
  if (programs === undefined) throw new InputError('kube-apiserver is missing; run .ci/install-kubernetes');
  const {result, stderr} = await runControllerTest({
    programs,
    options: [
      '--release',
      '3.5',
      '--chaos',
      'swarm',
      '--seed',
      `${seed}`,
      '--out',
      out,
      ...(plant === undefined ? [] : ['--plant', plant]),
    ],
    // The steps of an upgrade wait for a healthy cluster, so the faults pause.
    commands: [half, 'heal', 'healthy', 'upgrade 3.6', `chaos swarm ${seed + 1}`, half],
    onText: (part) => process.stderr.write(part),
  });
  const {verdict, digest, failed, record = ''} = result;
  const timed = async (command: string) => {
    const startMs = performance.now();
    const {stdout, stderr: problems} = await etcdsim([command, record]);
    console.log(`${command}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`);
    process.stderr.write(problems);
    return stdout;
  };
  const demands: [string, boolean][] = [
    ['the replay has the same digest', (await timed('replay')).includes(`digest ${digest}, as recorded`)],
  ];
  if (plant === undefined) {
    demands.push(['all members were upgraded', stderr.includes('all members have 3.6')]);
    demands.push(
      ['the informer has what etcd has stored', !failed.includes('command')],
      ['the run is ok', verdict === 'ok'],
    );
  } else {
    demands.push(['the run is a violation', verdict === 'violation']);
    if (verdict === 'violation') console.log(await timed('explain'));
  }
  for (const [demand, holds] of demands) console.log(`${holds ? 'yes' : 'NO '}  ${demand}`);
  return demands.every(([, holds]) => holds) ? EXIT_OK : EXIT_VIOLATION;
});
