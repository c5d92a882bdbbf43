// commands/recover/plan/functions.ts: the functions of bash that only a recovery needs, and that are the same in each.
import {word} from '../../../deployment/plan/lines.ts';
import {PROBE_KEY} from '../../../deployment/plan/shell/checks.ts';
import {type Functions, readFunctions} from '../../../deployment/plan/shell/functions.ts';
import {ERR_COMPACTED} from '../../../server-core/rpctypes/errors.ts';

export const GIVEN = 'given.db';

const FILES = ['cluster', 'members', 'files', 'v2-keys', 'put-back', 'settings'];

export const RECOVERY_FUNCTIONS: Functions = readFunctions(
  FILES.map((name) => `recover/${name}.sh`),
  {PROBE_KEY, GIVEN, ERR_COMPACTED: word(ERR_COMPACTED.message)},
);
