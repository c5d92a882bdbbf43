// kube-apiserver and a controller on a served cluster, through faults and an upgrade.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findKubernetes} from '../../base/testing/outside.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {etcdsim, runControllerTest} from './testing/kubernetes.ts';

const programs = findKubernetes() ?? '';

test.runIf(programs !== '')(
  'an informer has what etcd has stored, the run is ok, and it replays',
  async () => {
    const out = mkdtempSync(join(tmpdir(), 'etcdsim-kubernetes-'));
    onTestFinished(() => rmSync(out, {recursive: true, force: true}));
    const commands = [
      ...['sleep 1s', 'partition follower for 2s', 'sleep 2s'],
      ...['kill leader for 1s', 'sleep 1s', 'heal', 'healthy'],
      ...['upgrade 3.6', 'sleep 1s'],
    ];
    const {status, stderr, result} = await runControllerTest({
      programs,
      options: ['--release', '3.5', '--out', out],
      commands,
    });
    expect(status, stderr).toBe(0);
    expect(stderr).toContain('The informer has what etcd has stored');
    expect(result).toMatchObject({verdict: 'ok', findings: []});
    const path = result.record ?? '';
    const {operations, watches = [], timeline} = decodeRunRecord(readFileSync(path, 'utf8'), path);
    expect(operations.filter(({request}) => request.kind === 'txn').length).toBeGreaterThan(20);
    const ofMaps = watches.filter(({request}) => request.key === '/registry/configmaps/');
    expect(ofMaps.length).toBeGreaterThan(1);
    expect(ofMaps.flatMap(({entries}) => entries).map(({kind}) => kind)).toContain('events');
    expect(timeline.filter((event) => event.kind === 'start' && event.release.startsWith('3.6'))).toHaveLength(3);
    expect((await etcdsim(['replay', path])).stdout).toContain(`digest ${result.digest}, as recorded`);
  },
  600_000,
);
