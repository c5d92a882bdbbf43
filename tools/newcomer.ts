// tools/newcomer.ts: `npm run tool -- newcomer`: what a new user does. It installs the package in two kinds of empty project, and runs
// the examples of docs/examples/. One project also runs the commands of the README, and the other those of the other pages (tools/docs/examples/).
// The package is that of the last commit: from its git URL, or as the tarball that a nightly template makes (newcomer-workflows.ts).

import {chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {parseArgs} from 'node:util';
import {CODE_VERSION} from '../base/code-version.ts';
import {InputError} from '../base/input-error.ts';
import {findNpms} from '../base/testing/outside.ts';
import {isFullSweep, sampled} from '../base/testing/sample.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {shellWord} from '../reports/reproduce.ts';
import {useLocalMirror} from './docs/examples/local-mirror.ts';
import {OMISSION} from './docs/examples/shown-output.ts';
import {
  differenceFrom,
  execute,
  makePageFolder,
  needsBinary,
  type PageStep,
  type Step,
  stepsOf,
} from './docs/examples/steps.ts';
import {manualPages} from './docs/generated.ts';
import {tryNight} from './newcomer-workflows.ts';
import {runTool} from './run-tool.ts';
import {ROOT} from './source-files.ts';

interface Setting {
  /** Also the commands that depend on no kind of project. Otherwise it runs the other pages. */
  readonly runsReadme: boolean;
  readonly npm: string;
  readonly from: 'git' | 'tarball';
  /** Of the user's package.json. */
  readonly type: 'commonjs' | 'module';
}

const SETTINGS: readonly Setting[] = [
  {runsReadme: true, npm: '11', from: 'tarball', type: 'commonjs'},
  {runsReadme: false, npm: '12', from: 'git', type: 'module'},
];

const INSTALL = 'npm install --no-audit --no-fund';
const TARBALL = `etcdsim-${CODE_VERSION}.tgz`;

const FILES: Readonly<Record<string, string>> = {
  'tsconfig.json': JSON.stringify({
    compilerOptions: {module: 'node16', target: 'es2022', strict: true, noEmit: true, types: ['node']},
    include: ['*.case.ts', 'required.cts'],
  }),
  'required.cts':
    "import etcdsim = require('etcdsim');\n// @ts-expect-error: no such option\netcdsim.simulate({membrs: 1}, async () => {});\n",
  'required.cjs': `require('etcdsim').simulate({members: 1}, async ({client}) => console.log((await client.put('a', '1')) && 'required'));\n`,
  'wrong.case.ts': `import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
interface Answer {
  readonly count: number;
}
export default defineCase('wrong', {members: 1}, async ({client}) => {
  const {count}: Answer = await client.get('a');
  assert.equal(count, 1);
});
`,
};

const passes = (command: string, firstLine?: string): Step => ({
  command,
  exitCode: EXIT_OK,
  outputs: firstLine === undefined ? [] : [[firstLine, OMISSION]],
});

/** They take long, and depend on no kind of project. So only one runs them. */
const OWN_ONCE: readonly Step[] = [
  // The README's first example has written these pages.
  passes("cd README/etcdsim-out && grep -l '</html>' */index.html && grep -l '</html>' */run.html"),
  passes("etcdsim bisect '#9339' 14931 --releases 3.3.1,3.5.7", '#9339: …'),
  passes('echo ETCD_SNAPSHOT_COUNT=10000 > etcd.env'),
  passes(
    'etcdsim upgrade --from 3.6.13 --to 3.6.14 --config etcd.env --members 1 --cluster-history fresh --use plain --out change.html',
    'NO PROBLEM FOUND…',
  ),
  passes("grep -l '</html>' change.html"),
  passes(
    `etcdsim serve --release 3.6 --chaos clients --seed 1 -- node -e 'fetch(process.env.ETCDCTL_ENDPOINTS.split(",")[0] + "/version")' 2>&1 | grep -F 'passed. Nothing was tested'`,
  ),
];

/** What the manual does not show. */
const OWN: readonly Step[] = [
  passes('etcdsim --version', CODE_VERSION),
  passes('etcdsim init --ci github && ! grep HOST .github/workflows/etcdsim-nightly.yml'),
  passes('etcdsim new "my first case"', 'my-first-case.case.ts'),
  passes('etcdsim run my-first-case.case.ts --seeds 1..2 --jobs 2'),
  passes('etcdsim new "my first case" --yaml && etcdsim run my-first-case.case.yaml'),
  passes("etcdsim run wrong.case.ts --no-explain | grep -F 'wrong.case.ts:8:10: expected 1, received 0'"),
  // This folder has no socket of a server.
  passes('etcdsim worker --queue "postgres:///none?host=$PWD" 2>&1 | grep -F "cannot be reached"'),
  passes('node required.cjs', 'required'),
  passes('npx tsc'),
  passes('npx vitest run --maxWorkers 1 --testTimeout 60000 .test.ts'),
  passes('node --test examples/node.test.mjs'),
  passes('NODE_OPTIONS=--experimental-vm-modules npx jest --testTimeout 60000 examples/jest.test.mjs'),
];

/** An example of the manual with a real binary, as a user other than root with an empty cache. Its record must also replay. */
function asOtherUser(step: Step): Step[] {
  const asUser = process.getuid?.() === 0 ? 'setpriv --reuid=65534 --regid=65534 --clear-groups ' : '';
  const etcdsim = `cd own && XDG_CACHE_HOME="$PWD/cache" ${asUser}node ../node_modules/etcdsim/bin/etcdsim.js`;
  return [
    passes('mkdir -p -m 777 own'),
    {...step, command: step.command.replace('etcdsim', () => etcdsim)},
    passes(`${etcdsim} replay "$(ls -t */*/run.json | head -n 1)" | grep ', as recorded'`),
  ];
}

/** Where commands run, and the folders of the user's npm and packages. */
interface Shell {
  readonly label: string;
  readonly cwd: string;
  readonly bin?: string;
}

/** Runs a line in a shell; prints its output if it is not as expected. */
async function run(step: Step, {label, cwd, bin}: Shell): Promise<boolean> {
  const startMs = performance.now();
  const result = await execute(step.command, cwd, bin === undefined ? process.env : usersEnvironment(bin));
  const difference = differenceFrom(step, result);
  const seconds = ((performance.now() - startMs) / 1000).toFixed(0).padStart(3);
  console.log(`${label}  ${difference === undefined ? 'ok    ' : 'FAILED'} ${seconds} s  ${step.command}`);
  if (difference !== undefined) console.log(`${difference}\nIt has printed:\n${result.stdout}${result.stderr}`);
  return difference === undefined;
}

/** Without what `npm run` added for this checkout: the user must not find its tools. */
function usersEnvironment(bin: string): NodeJS.ProcessEnv {
  const isOfCheckout = /^(?:npm_(?!config_)|npm_config_(?:local_prefix|loglevel|user_agent|node_gyp)$|INIT_CWD$|NODE$)/;
  const kept = Object.entries(process.env).filter(([name]) => !isOfCheckout.test(name));
  const path = (process.env['PATH'] ?? '').split(delimiter).filter((folder) => !folder.includes('node_modules'));
  return {...Object.fromEntries(kept), PATH: [bin, ...path].join(delimiter), NO_COLOR: '1'};
}

async function trySetting(
  {npm, from, type}: Setting,
  folder: string,
  once: readonly Step[],
  ofPages: readonly PageStep[],
): Promise<boolean> {
  const label = `npm ${npm}, ${from}, ${type}`;
  const [runtime, cwd] = [join(folder, `npm-${npm}`), join(folder, `project-${type}`)];
  for (const one of [runtime, cwd]) {
    mkdirSync(one);
    writeFileSync(join(one, 'package.json'), JSON.stringify({private: true, type}));
  }
  if (!(await run(passes(`${INSTALL} npm@${npm}`), {label, cwd: runtime}))) return false;
  const shell = {label, cwd, bin: [runtime, cwd].map((one) => join(one, 'node_modules/.bin')).join(delimiter)};
  const source = from === 'git' ? `git+${pathToFileURL(ROOT).href}` : join(folder, TARBALL);
  const {devDependencies: own, dependencies} = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const tools = ['vitest', 'typescript', '@types/node', 'fast-check'].map(
    (name) => `${name}@${own[name] ?? dependencies[name]}`,
  );
  const installation = [
    passes('npm --version', `${npm}.…`),
    ...(from === 'git' ? [passes('echo allow-git=root >>.npmrc')] : []),
    passes(`${INSTALL} --save-dev ${shellWord(source)}`),
    passes('npm ci --no-audit --no-fund'),
    // The package must work before anything else is installed.
    passes('etcdsim run 19557 --release 3.5.20'),
    passes(`${INSTALL} --save-dev ${tools.join(' ')} jest@30`),
  ];
  for (const step of installation) if (!(await run(step, shell))) return false;
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  cpSync(join(cwd, 'node_modules/etcdsim/docs/examples'), join(cwd, 'examples'), {recursive: true});
  let isOk = true;
  for (const path of new Set(ofPages.map((step) => step.path))) {
    const inFolder = {...shell, cwd: makePageFolder(cwd, path)};
    for (const step of ofPages.filter((one) => one.path === path)) isOk = (await run(step, inFolder)) && isOk;
  }
  for (const step of [...once, ...OWN]) isOk = (await run(step, shell)) && isOk;
  return isOk;
}

/** Each template with another major of npm. Leaves the tarball in the folder. Throws InputError. */
async function tryNights(folder: string): Promise<boolean> {
  const [older, newer] = Array.from(findNpms(), ([major, bin]) => ({major, bin}));
  if (older === undefined || newer === undefined)
    throw new InputError('npm 11 and 12 are missing; run .ci/install-npm');
  const onPacked = (packed: string): void => cpSync(join(packed, TARBALL), join(folder, TARBALL));
  const results = await Promise.all([
    tryNight({system: 'github', npm: newer, environment: usersEnvironment(newer.bin), onPacked}),
    ...(isFullSweep ? [tryNight({system: 'gitlab', npm: older, environment: usersEnvironment(older.bin)})] : []),
  ]);
  return results.every(Boolean);
}

await runTool('newcomer', async () => {
  // It has no options, so this refuses every argument.
  parseArgs({options: {}});
  const steps = stepsOf(manualPages());
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-newcomer-'));
  // Some commands run as another user.
  chmodSync(folder, 0o755);
  const mirror = await useLocalMirror();
  try {
    const nights = await tryNights(folder);
    // Without the tarball, one project has nothing to install.
    if (!existsSync(join(folder, TARBALL))) return EXIT_VIOLATION;
    const withBinary = steps.filter((step) => needsBinary(step, steps));
    if (!mirror.hasBinary) for (const {command} of withBinary) console.log(`SKIPPED without its binary: ${command}`);
    const once = [
      ...OWN_ONCE,
      ...(mirror.hasBinary ? withBinary.slice(0, isFullSweep ? Infinity : 1).flatMap(asOtherUser) : []),
    ];
    // The short form has one project, which runs some of the other pages too.
    const others = isFullSweep ? [] : sampled([...new Set(steps.map(({path}) => path))], 4);
    const results = await Promise.all(
      SETTINGS.filter(({runsReadme}) => isFullSweep || runsReadme).map((setting) => {
        const isOwn = ({path}: PageStep): boolean =>
          (path === 'README.md') === setting.runsReadme || others.includes(path);
        const ofPages = steps.filter((step) => isOwn(step) && !withBinary.includes(step));
        return trySetting(setting, folder, setting.runsReadme ? once : [], ofPages);
      }),
    );
    return [nights, ...results].every(Boolean) ? EXIT_OK : EXIT_VIOLATION;
  } finally {
    mirror.close();
    rmSync(folder, {recursive: true, force: true});
  }
});
