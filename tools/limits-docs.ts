// tools/limits-docs.ts: `node tools/limits-docs.ts` writes docs/limits.md from the table in base/limits.ts. A test compares the two.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {LIMITS, type LimitName, limitText} from '../base/limits.ts';
import {ROOT} from './source-files.ts';

export const LIMITS_PAGE = join(ROOT, 'docs', 'limits.md');

export function limitsPage(): string {
  const rows = (Object.keys(LIMITS) as LimitName[]).map(
    (name) => `| \`${name}\` | ${limitText(name)} | ${LIMITS[name].what} |`,
  );
  return `# Limits of input

<!-- Written by \`node tools/limits-docs.ts\` from base/limits.ts. -->

Input above a limit gets one message and exit code 2. Files and plans are rejected before anything runs. A case is stopped when it reaches a limit, and the
message names its line or step. A served cluster continues at its limits; see [long sessions](serve-reference.md#long-sessions).

| name | limit | what it limits |
|---|---|---|
${rows.join('\n')}

All commands read records up to the same size. If a run would have a larger record, \`run\` prints its verdict, writes no record, and says so.
The ranges of single settings are in [plans.md](plans.md) and [case.schema.json](case.schema.json).
`;
}

if (process.argv[1] === import.meta.filename) writeFileSync(LIMITS_PAGE, limitsPage());
