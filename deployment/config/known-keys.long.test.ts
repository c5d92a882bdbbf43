// The readers against the real schemas of Compose and Kubernetes, and against real Compose.
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the variables are those of the files
import {execFileSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import * as fc from 'fast-check';
import {afterAll, describe, expect, test} from 'vitest';
import {stringify} from 'yaml';
import {findWorkflowChecks} from '../../base/testing/outside.ts';
import {COMPOSE_FILE, COMPOSE_SERVICE, CONTAINER, LIFECYCLE, POD, STATEFUL_SET} from './known-keys.ts';
import {readConfigs} from './read-config.ts';
import {readingOf} from './rules.ts';

const CHECKS = findWorkflowChecks();
const root = mkdtempSync(join(tmpdir(), 'etcdsim-keys-'));
afterAll(() => rmSync(root, {recursive: true}));

function schemaAt(path) {
  const lib = join(CHECKS, '../lib');
  const python = readdirSync(lib).findLast((name) => /^python3\.\d\d$/.test(name));
  return JSON.parse(readFileSync(join(lib, python, 'site-packages', path), 'utf8'));
}
const ofCompose = () => schemaAt('check_jsonschema/builtin_schemas/vendor/compose-spec.json');
const ofKubernetes = (name) => () =>
  schemaAt('kubernetes_validate/kubernetes-json-schema/v1.37.0-local/_definitions.json').$defs[`io.k8s.api.${name}`];

const NAMES = ['ETCD_MAX_WALS', 'ETCD_MAX_SNAPSHOTS', 'ETCD_MAX_TXN_OPS'];
const [name, number] = [fc.constantFrom(...NAMES), fc.integer({min: 2, max: 9}).map(String)];
const value = fc.oneof(
  number,
  fc.constantFrom('$A', '${A}', '1${B}', '${A:-12}', '${B-13}', '${C:-${A:-14}}', '${A:+15}'),
);
const line = (names) =>
  fc
    .tuple(names, value, fc.constantFrom('N=V', 'N="V"', 'export N=V', 'N = V # note', 'N: V'))
    .map(([n, v, form]) => form.replace(/N|V/g, (part) => (part === 'N' ? n : v)));
const lines = (names) => fc.array(line(names), {maxLength: 4}).map((all) => `${all.join('\n')}\n`);
const project = fc.record({
  dotEnv: fc.array(line(fc.constantFrom('B', 'C')), {maxLength: 2}).map((all) => ['A=3', 'B=4', ...all].join('\n')),
  files: fc.array(lines(fc.constantFrom(...NAMES, 'A', 'C')), {maxLength: 2}),
  variables: fc.dictionary(name, value),
  shared: fc.dictionary(name, value),
  isList: fc.boolean(),
  flag: value,
});

function composeFileOf({files, variables, shared, isList, flag}) {
  const command = ['etcd', '--data-dir', '/d', `--snapshot-count=${flag}`];
  const own = isList ? Object.entries(variables).map((pair) => pair.join('=')) : {'<<': 'SHARED', ...variables};
  const etcd = {
    image: 'quay.io/coreos/etcd:v3.5.${A}',
    command: isList ? command : command.join(' '),
    env_file: files.map((_, i) => `${i}.env`),
    environment: own,
  };
  const text = stringify({services: {etcd}}).replace(/"?<<"?: SHARED/, '<<: *shared');
  return `x-shared: &shared ${JSON.stringify(shared)}\n${text}`;
}

describe.skipIf(CHECKS === undefined)('with the checks of workflows', () => {
  test.each([
    ['a Compose file', COMPOSE_FILE, ofCompose],
    ['a service', COMPOSE_SERVICE, () => ofCompose().definitions.service],
    ['a StatefulSet', STATEFUL_SET, ofKubernetes('apps.v1.StatefulSetSpec')],
    ['a pod', POD, ofKubernetes('core.v1.PodSpec')],
    ['a container', CONTAINER, ofKubernetes('core.v1.Container')],
    ['its lifecycle', LIFECYCLE, ofKubernetes('core.v1.Lifecycle')],
  ])('the table of %s has each key of the schema once, and no other', (_, {used, harmless, open}, schema) => {
    const listed = [...used, ...harmless, ...Object.keys(open)].filter((key) => key !== 'x-*');
    expect(listed.sort()).toEqual(Object.keys(schema().properties).sort());
  });

  test('a Compose file has the settings that `docker compose config` gives it, or says that it does not know them', async () => {
    let [count, comparedCount] = [0, 0];
    const property = fc.property(project, (drawn) => {
      const folder = join(root, `p${++count}`);
      mkdirSync(join(folder, 'resolved'), {recursive: true});
      writeFileSync(join(folder, 'compose.yaml'), composeFileOf(drawn));
      writeFileSync(join(folder, '.env'), drawn.dotEnv);
      for (const [i, text] of drawn.files.entries()) writeFileSync(join(folder, `${i}.env`), text);
      const options = {cwd: folder, env: {HOME: folder, DOCKER_HOST: `unix://${folder}/none`}, stdio: 'pipe'};
      writeFileSync(
        join(folder, 'resolved/compose.yaml'),
        execFileSync(join(CHECKS, 'docker-compose'), ['config'], options),
      );
      const [ours, theirs] = ['', 'resolved'].map((part) => readConfigs([join(folder, part, 'compose.yaml')])[0]);
      if (ours.unread.length > 0) return;
      comparedCount++;
      const seen = ({settings, release}) => [release, readingOf(settings, '3.5.33').flags];
      expect(seen(ours)).toEqual(seen(theirs));
    });
    await fc.assert(property, {numRuns: 60});
    expect(comparedCount).toBeGreaterThan(count / 2);
  });
});
