// reports/untested-client.ts: the one line which says that the search has run without etcd's Go client, and why.
import {printable} from '../base/printable.ts';
import {buildsIn, type PlanOverride} from '../history/overrides.ts';
import {listed} from './format.ts';

/** Undefined: each build has its driver, or there is no build. */
export function untestedClientLine(overrides: readonly PlanOverride[]): string | undefined {
  const lacking = Object.values(buildsIn(overrides) ?? {}).filter(({withoutDriver}) => withoutDriver !== undefined);
  const sentences = [...Map.groupBy(lacking, ({withoutDriver}) => withoutDriver ?? '')].map(
    ([why, builds]) =>
      `The Go client of etcd ${listed(builds.map(({version}) => version))} was not tested, because ${why}.`,
  );
  return sentences.length === 0 ? undefined : printable(sentences.join(' '));
}
