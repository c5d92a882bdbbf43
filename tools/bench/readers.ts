// tools/bench/readers.ts: what it costs to read large inputs: a log for `diagnose`, and manifests for `upgrade --config`.
import {spawn} from 'node:child_process';
import {once} from 'node:events';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {peakBytesOf} from '../../base/host/process-usage.ts';
import {readConfigs} from '../../deployment/config/read-config.ts';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';
import {ROOT} from '../source-files.ts';
import {cpuSeconds} from './against-real.ts';
import {endedChildrenSeconds} from './cpu-ticks.ts';
import type {Figure} from './figure.ts';

const MB = 1e6;

/** No two lines are the same, and a third are warnings, as on a member with a slow disk. */
function logLine(at: number): string {
  const head = `"ts":"${new Date(at).toISOString()}"`;
  const key = `/registry/pods/default/pod-${at}`;
  if (at % 3 === 0)
    return `{"level":"warn",${head},"caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"${100 + (at % 900)}ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\\"${key}\\" ","response":"range_response_count:1 size:${at}"}\n`;
  return `{"level":"info",${head},"caller":"traceutil/trace.go:171","msg":"trace[${at}] range","detail":"{range_begin:${key}; range_end:; response_count:1; response_revision:${at}; }","duration":"${100 + (at % 900)}ms","step_count":1}\n`;
}

export async function largeLog(isQuick: boolean): Promise<Figure[]> {
  const megabytes = isQuick ? 100 : 1_000;
  const before = endedChildrenSeconds();
  const child = spawn(process.execPath, [join(ROOT, 'bin/etcdsim.js'), 'diagnose', '-'], {
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  const exit = once(child, 'exit');
  let peakBytes = 0;
  function* chunks(): Generator<string> {
    for (let [at, bytes] = [0, 0]; bytes < megabytes * MB; ) {
      const chunk = Array.from({length: 1_000}, () => logLine(at++)).join('');
      bytes += chunk.length;
      yield chunk;
    }
    peakBytes = peakBytesOf(child.pid ?? 0);
  }
  await pipeline(Readable.from(chunks()), child.stdin);
  const [code] = await exit;
  if (code > 1) throw new Error(`bench: diagnose has exited with ${code}`);
  const name = `a log of ${megabytes} MB`;
  return [
    {name, value: endedChildrenSeconds() - before, unit: 'CPU s', goal: 30, better: 'lower'},
    {name, value: peakBytes / MB, unit: 'MB', goal: 300, better: 'lower'},
  ];
}

const workload = (kind: string, name: string, container: string): string => `---
apiVersion: apps/v1
kind: ${kind}
metadata:
  name: ${name}
  labels:
    app: ${name}
spec:
  replicas: 1
  template:
    spec:
      containers:
        - name: ${name}
${container.replace(/^/gm, ' '.repeat(10))}
`;

/** As `helm template` prints a large chart: etcd is one of thousands of documents. */
function manifests(bytes: number): string {
  let text = workload('StatefulSet', 'etcd', 'image: quay.io/coreos/etcd:v3.5.16\ncommand: [etcd, --data-dir=/data]');
  for (let at = 0; text.length < bytes; at++)
    text += workload('Deployment', `app-${at}`, `image: example.com/app:1\nenv:\n  - name: ID\n    value: "${at}"`);
  return text;
}

export const largeManifests = async (): Promise<Figure[]> =>
  [1, 4].map((megabytes) => {
    const path = join(temporaryFolder(), 'chart.yaml');
    writeFileSync(path, manifests(megabytes * MB));
    const before = cpuSeconds();
    readConfigs([path]);
    return {
      name: `${megabytes} MB of manifests`,
      value: cpuSeconds() - before,
      unit: 'CPU s',
      goal: 5,
      better: 'lower',
    };
  });
