// tools/ci/long-stages.ts: the stage of .ci/run to which a long test belongs. That follows from what it takes from base/testing/outside.ts,
// so a new test needs no entry in a list.
import {readFileSync} from 'node:fs';
import {dirname, join} from 'node:path';

const OLD = ['findRealBinaries', 'realEtcdFolder'];
const NEW = [...OLD, 'findCurrentBinaries', 'findUnlistedBinary'];
/** No stage can install these. */
const OF_MACHINE = ['findShared', 'hasNamespaces', 'hasSandbox'];

/** What each stage installs; see needs_of in .ci/run. A test is in the first one that has all that it needs. */
const STAGES: Readonly<Record<string, readonly string[]>> = {
  commands: [],
  'old-etcd': [...OLD, 'findJq'],
  pages: [...OLD, 'findChromium'],
  'new-etcd': NEW,
  go: [...NEW, 'findGo', 'findCompiler', 'findNewestGo', 'findDelve'],
  services: [
    ...OLD,
    'findGo',
    'findPostgres',
    'findPgBouncer',
    'findImageTools',
    'findKubernetes',
    'findWorkflowChecks',
    'findNpms',
  ],
  nights: [...NEW, 'findGo', 'findNpms'],
};

/** Only test support and tools can import outside.ts for a test. */
function needsOf(path: string, seen = new Set<string>()): string[] {
  if (seen.has(path)) return [];
  seen.add(path);
  const imports = [...readFileSync(path, 'utf8').matchAll(/^import \{([^}]*)\} from '(\.[^']*\.ts)';$/gm)];
  return imports.flatMap(([, names = '', from = '']) => {
    const imported = join(dirname(path), from);
    if (imported.endsWith('base/testing/outside.ts')) return names.match(/\b(?:find|has|real)[A-Z]\w+/g) ?? [];
    return /\/(?:testing|tools)\//.test(imported) ? needsOf(imported, seen) : [];
  });
}

/** Throws if no stage has all that the test needs, so that none is left out. */
export function stageOfTest(path: string): string {
  const needs = needsOf(path).filter((need) => !OF_MACHINE.includes(need));
  const [stage] = Object.entries(STAGES).find(([, has]) => needs.every((need) => has.includes(need))) ?? [];
  if (stage === undefined)
    throw new Error(`${path}: no stage has ${needs.join(' and ')}; split the file, or extend a stage`);
  return stage;
}
