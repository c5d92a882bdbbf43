// tools/ci/affected-stages.ts: the stages of .ci/run that a change of some files can affect.
// Most stages start the command line, which imports nearly everything. So a file affects all stages, unless a rule here knows better.
import {join} from 'node:path';
import {ROOT, type SourceFile} from '../source-files.ts';
import {stageOfTest} from './long-stages.ts';

/** They check every source and page. */
const ALWAYS = ['checks', 'quick'];
/** The stages that can use any command. */
const OF_PRODUCT = ['long', 'newcomer', 'site'];

/** The first rule that fits a path applies. */
const RULES: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(docs\/(architecture\.md|contributors\/|decisions\/)|CONTRIBUTING\.md)/, []],
  [/^(docs\/.*|[A-Z]+)\.md$|^docs\/pictures\//, ['newcomer', 'site']],
  [/^docs\//, OF_PRODUCT],
  [/^driver\//, ['go', 'nights']],
  // The trials on real clusters use only `upgrade` and `recover`, and `recover` reads logs with the code of `diagnose`.
  [/^(cli|commands)\/(upgrade|recover|diagnose)\//, [...OF_PRODUCT, 'upgrades', 'outages']],
  [/^(cli|commands)\/(pull-request|serve|stress|debug)\/|^reports\/page\//, OF_PRODUCT],
  // Neither the supervisor nor the comparison with real etcd uses these.
  [
    /^(runs|explain|reports)\/|^(cli|commands)\/campaign\//,
    [...OF_PRODUCT, 'known-bugs', 'mutants', 'upgrades', 'outages'],
  ],
  [/^tools\/site\//, ['site']],
  [/^tools\/docs\//, OF_PRODUCT],
  [/^tools\/mutants\//, ['long', 'mutants']],
  [/^tools\/upgrade-truth\//, ['long', 'upgrades', 'outages']],
];

/** `paths`: from the root, also those of deleted files. `sources`: today's. The names are those that .ci/run takes. */
export function affectedStages(paths: readonly string[], sources: readonly SourceFile[]): string[] {
  const tests = sources.filter(({path}) => path.endsWith('.test.ts'));
  const stagesOf = (changed: string): readonly string[] => {
    if (changed.endsWith('.test.ts')) return tests.filter(({path}) => path === changed).flatMap(stagesOfTest);
    // Some tests execute what a page shows.
    const readers = changed.startsWith('docs/') ? tests.filter(({text}) => text.includes(changed)) : [];
    const [, stages = ['all']] = RULES.find(([pattern]) => pattern.test(changed)) ?? [];
    return [...stages, ...readers.flatMap(stagesOfTest)];
  };
  const stages = new Set([...ALWAYS, ...paths.flatMap(stagesOf)]);
  return stages.has('all') ? ['all'] : [...stages];
}

function stagesOfTest({path}: SourceFile): string[] {
  if (path.endsWith('.long.test.ts')) return [stageOfTest(join(ROOT, path))];
  if (path.endsWith('.slow.test.ts')) return ['slow'];
  return path.endsWith('.arm64.test.ts') ? ['arm64'] : [];
}
