// tools/regressions/main.ts: `npm run regressions -- LIST`: which defects does a campaign find in builds of etcd, and how soon?
// LIST is a JSON file outside the project: [{"name": "a01", "binary": "a01/etcd", "baseline": "base/etcd", "options": []}].
// In place of a baseline, "finds" can give a regular expression for the name of the cause at which the search ends.
// Finished searches are kept in etcdsim-out/regressions.json as long as the code is the same, so the same command continues.
// Options: --jobs N (1), --cpu SECONDS (300), --id TEXT (1), --only NAME,NAME, --explain (a find gets its explanation), --out FOLDER.
import {dirname, join, resolve} from 'node:path';
import {parseArgs} from 'node:util';
import {z} from 'zod';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {parseJson} from '../../base/parse-json.ts';
import {EXIT_OK} from '../../cli/exit-code.ts';
import {parseCount} from '../../cli/options/values.ts';
import {runTool} from '../run-tool.ts';
import {SavedAnswers} from '../saved-answers.ts';
import {ROOT} from '../source-files.ts';
import {type Search, type Searched, search} from './search.ts';

const listSchema = z.array(
  z.strictObject({
    name: z.string().regex(/^\w[\w.-]*$/),
    binary: z.string(),
    baseline: z.string().optional(),
    finds: z.string().optional(),
    options: z.array(z.string()).default([]),
  }),
);

/** Its paths are relative to the file. */
function readList(path: string): Search[] {
  const parsed = listSchema.safeParse(parseJson(readText(path), path));
  if (!parsed.success) throw new InputError(`${path}: ${z.prettifyError(parsed.error)}`);
  const placed = (other: string): string => resolve(dirname(path), other);
  return parsed.data.map((one) => ({
    ...one,
    binary: placed(one.binary),
    baseline: one.baseline && placed(one.baseline),
  }));
}

const time = (seconds: number): string => `${Math.round(seconds)} s`;

const hasGoal = ({baseline, finds}: Search): boolean => baseline !== undefined || finds !== undefined;

function linesOf(wanted: Search, {foundAt, explainedAt, seconds, runCount, causes, changes = []}: Searched): string[] {
  const find = foundAt === undefined ? 'nothing new' : `found after ${time(foundAt)}`;
  const parts = [
    ...(hasGoal(wanted) ? [find] : []),
    ...(explainedAt === undefined ? [] : [`explained after ${time(explainedAt)}`]),
    `${runCount} runs in ${time(seconds)}`,
  ];
  return [
    `${wanted.name}: ${parts.join(', ')}`,
    ...causes.map((one) => `  ${time(one.seenAt).padStart(6)}  ${one.name} ${one.verdict ?? ''}`.trimEnd()),
    ...changes.map((text) => `  changed behaviour: ${text}`),
  ];
}

await runTool('regressions', async () => {
  const {values, positionals} = parseArgs({
    allowPositionals: true,
    options: {
      jobs: {type: 'string', default: '1'},
      cpu: {type: 'string', default: '300'},
      id: {type: 'string', default: '1'},
      only: {type: 'string'},
      explain: {type: 'boolean', default: false},
      out: {type: 'string', default: join(ROOT, 'etcdsim-out', 'regressions')},
    },
  });
  const [list] = positionals;
  if (list === undefined) throw new InputError('name the list of builds; tools/regressions/main.ts has its form');
  const limits = {id: values.id, cpuSeconds: parseCount(values.cpu, '--cpu', 1, 86_400), explains: values.explain};
  const left = readList(list).filter(({name}) => values.only?.split(',').includes(name) ?? true);
  const saved = new SavedAnswers<Searched>('regressions');
  const compared: Searched[] = [];
  const work = async (): Promise<void> => {
    for (let one = left.shift(); one !== undefined; one = left.shift()) {
      const key = JSON.stringify([one, limits]);
      const searched = saved.answers[key] ?? (await search(one, {...limits, out: join(values.out, one.name)}));
      saved.add(key, searched);
      if (hasGoal(one)) compared.push(searched);
      console.log(linesOf(one, searched).join('\n'));
    }
  };
  await Promise.all(Array.from({length: parseCount(values.jobs, '--jobs', 1, 64)}, work));
  const foundCount = compared.filter(({foundAt}) => foundAt !== undefined).length;
  if (compared.length > 0) console.log(`${foundCount} of ${compared.length} builds have a new failure`);
  return EXIT_OK;
});
