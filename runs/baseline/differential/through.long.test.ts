import {describe, expect, it} from 'vitest';
import {findBuildWithDriver} from '../../../cluster/engines/binary/driver/testing/with-driver.ts';
import {INTERMEDIARIES} from '../../../history/through.ts';
import {labsOf} from '../experiments/lab.ts';
import {differencesOf} from './differences.ts';
import {runScripts} from './run-scripts.ts';
import {scriptThrough} from './tables/through.ts';

const build = await findBuildWithDriver('3.7.5');

describe.skipIf(build === undefined)('the differential test through a client or proxy of etcd', () => {
  const runOf = (script) => runScripts(labsOf({build: {release: '3.7.5', build}}).build, [script], {seed: 1})[0];
  const readThrough = (through) => {
    const script = scriptThrough(through);
    return {...script, actions: script.actions.filter(({kind}) => kind === 'KV/Range').slice(0, 1)};
  };

  it.each(INTERMEDIARIES)('gets the keys of the past through %s', (program) => {
    const script = readThrough({program});
    const responses = [...runOf(script).observed.values()].filter(({place}) => place.endsWith(`through ${program}`));
    expect(responses).toMatchObject([{source: 'response', value: expect.stringContaining('kvs')}]);
  });

  it('sees a proxy that answers differently', () => {
    const script = readThrough({program: 'grpc-proxy'});
    const other = readThrough({program: 'grpc-proxy', flags: {namespace: 'p/'}});
    expect(differencesOf(script, runOf(other), runOf(script))[0].kind).toMatch(/^proxy KV\/Range /);
  });
});
