// tools/ways-in/testing/go-program.ts: the way of a Go program on the virtual clock. player.go sends the script to a binary.
import {toBytes} from '../../../base/byte-string.ts';
import {inspectProgram} from '../../../cluster/engines/binary/program-file.ts';
import {toBase64} from '../../../library/run/text.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {runAsCase} from './in-cases.ts';
import {runAsPlan} from './in-plans.ts';
import {encoded, httpOf, type Step} from './script.ts';
import {LINGER_US, type Way} from './way.ts';

/** As player.go reads it. */
function forPlayer(step: Step): object {
  if (step.op === 'sleep') return step;
  if (step.op === 'v2') {
    const {method, target, body} = httpOf(step);
    return {op: 'http', method, path: target, body: toBase64(toBytes(body))};
  }
  const {method, bytes} = encoded(step);
  const op = RPCS[method].kind === 'bidirectional' ? 'send' : 'call';
  return {
    op,
    path: method,
    body: toBase64(bytes),
    as: step.as,
    login: step.op === 'call' ? step.bind?.slot : undefined,
  };
}

const commandOf = (player: string, steps: readonly Step[]): string[] => [
  player,
  JSON.stringify([...steps, {op: 'sleep', us: LINGER_US} as const].map(forPlayer)),
];

/** `player`: the path of the compiled program. */
export const goProgram = (player: string): Way => ({
  hosts: /^(player|program)$/,
  async play(script, engine) {
    if (script.needsPlan === true && engine.program === 'binary') {
      const client = inspectProgram({
        command: commandOf(player, script.steps),
        variables: {},
        files: [],
        directory: '/',
      });
      return runAsPlan(script, {...engine, client});
    }
    return runAsCase(script, engine, async (cluster, _member, steps) => {
      await cluster.exec(commandOf(player, steps), {name: 'player'}).exited();
    });
  },
});
