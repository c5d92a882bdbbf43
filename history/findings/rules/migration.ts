// history/findings/rules/migration.ts: the rules for `etcdctl migrate`.
import {rule} from '../rule.ts';

/** The last write of a key through the v2 API. */
interface Written {
  readonly key: string;
  readonly value: string;
  readonly index: number;
}

const after = (state: string, {key, value, index}: Written): string =>
  `after etcdctl migrate, the v3 store ${state}: ${key} = "${value}" was written at index ${index} of the v2 API`;

export const MIGRATION_RULES = {
  'migration-lost-key': rule('v2-api', (facts: Written) => after('lacks it', facts)),
  'migration-wrong-value': rule('v2-api', (facts: Written & {readonly found: string}) =>
    after(`has "${facts.found}"`, facts),
  ),
};
