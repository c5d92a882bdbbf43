// The files in docs/examples/ci/ and our own workflow pass the checks of their systems, and each check notices a mistake.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findWorkflowChecks} from '../../base/testing/outside.ts';
import {exampleFile} from '../testing/ci-system.ts';

const EXAMPLES = join(import.meta.dirname, '../../docs/examples/ci');
const programs = findWorkflowChecks();
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-ci-files-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** The command, the start of the names of its files, and a mistake in the first of them. */
const CHECKS = [
  ['actionlint -shellcheck= -pyflakes=', 'github', ['restore-keys', 'restore-key']],
  ['check-jsonschema --builtin-schema vendor.github-workflows', 'github', ['timeout-minutes', 'timeout-hours']],
  ['check-jsonschema --builtin-schema vendor.gitlab-ci', 'gitlab', ['resource_group', 'resource-group']],
  ['kubernetes-validate --strict', 'kubernetes', ['secretKeyRef', 'secretRef']],
];

const OF_PROW = ['https://nodejs.org/dist/latest-v26.x', 'https://storage.googleapis.com/kubernetes-ci-logs'];

const names = readdirSync(EXAMPLES).sort();

test('every file has a check, and installs one commit in the stock image', () => {
  for (const name of names) {
    // Prow's own check is in no package; ci-jobs.long.test.ts runs those jobs.
    expect([...CHECKS.map(([, start]) => start), 'prow']).toContain(name.split('-')[0]);
    const text = readFileSync(join(EXAMPLES, name), 'utf8');
    const urls = new Set(text.match(/\S*https?:\/\/\S+/g));
    const images = [...new Set(text.match(/(?<=(image|container): ).*/g))];
    // etcd's Prow has its own image, which lacks Node, and its own bucket.
    const isProw = name.startsWith('prow');
    expect(urls).toEqual(new Set(['git+https://HOST/PATH/etcdsim.git#COMMIT', ...(isProw ? OF_PROW : [])]));
    expect(images).toEqual([isProw ? expect.stringMatching(/\/kubekins-e2e:v\d{8}-\w+-master$/) : 'node:26']);
    expect(text).not.toMatch(/\b(make|go) build\b/);
  }
});

// From config/tests/jobs/jobs_test.go of kubernetes/test-infra.
test.each(['prow-nightly.yml', 'prow-pull-request.yml'])("%s follows the rules of etcd's Prow", (name) => {
  const {periodics, presubmits} = exampleFile(name);
  const [job] = periodics ?? presubmits['etcd-io/etcd'];
  const [{resources}] = job.spec.containers;
  expect(job).toMatchObject({
    cluster: 'k8s-infra-prow-build',
    decorate: true,
    annotations: {'testgrid-tab-name': job.name},
  });
  expect(resources).toEqual({
    requests: resources.limits,
    limits: {cpu: expect.any(String), memory: expect.any(String)},
  });
});

/**
 * actionlint knows the inputs of an action only by its tag, and lacks the newest ones. So it gets a copy with v5 in place of
 * each hash, which has all inputs that the templates use.
 */
function withTags(name: string): string {
  const text = readFileSync(join(EXAMPLES, name), 'utf8').replace(/@[0-9a-f]{40} # v\S+/g, '@v5');
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

describe.runIf(programs !== undefined)('the checks', () => {
  test.each(CHECKS)('%s', (command, start, [right, wrong]) => {
    const [program, ...args] = command.split(' ');
    const check = (files) => {
      const {status, stdout, stderr} = spawnSync(join(programs, program), [...args, ...files], {encoding: 'utf8'});
      return {status, output: stdout + stderr};
    };
    const files = names.filter((name) => name.startsWith(start)).map(withTags);
    if (start === 'github')
      files.push(...['ci', 'site'].map((name) => join(import.meta.dirname, `../../.github/workflows/${name}.yml`)));
    expect(check(files)).toEqual({status: 0, output: expect.not.stringContaining('WARN')});
    const broken = join(folder, 'broken.yml');
    writeFileSync(broken, readFileSync(files[0], 'utf8').replace(right, wrong));
    expect(check([broken])).toEqual({status: 1, output: expect.stringContaining(wrong)});
  });
});
