// cli/campaign/init-command.ts: `etcdsim init`: prepares a project with a first case, the lines for .gitignore and, on request,
// a nightly workflow. It overwrites nothing, so it can be run again.

import {appendFileSync, existsSync, mkdirSync} from 'node:fs';
import {dirname} from 'node:path';
import {fileURLToPath} from 'node:url';
import {reasonOf} from '../../base/host/file-failure.ts';
import {readText, writeText} from '../../base/host/files.ts';
import {ROOT} from '../../base/host/package-root.ts';
import {InputError} from '../../base/input-error.ts';
import {caseText} from '../case/new-command.ts';
import {EXIT_OK} from '../exit-code.ts';
import {programName} from '../program-name.ts';

export interface InitArguments {
  readonly ci?: 'github' | 'gitlab';
  readonly yaml?: boolean;
}

/** The default folders of `run`, `campaign` and `pull-request`, and of the state that campaigns keep. */
const IGNORED = ['etcdsim-out/', 'etcdsim-campaign/', 'etcdsim-pull-request/', '.etcdsim/'];
const PACKAGE_PLACEHOLDER = 'git+https://HOST/PATH/etcdsim.git#COMMIT';
const GITLAB_FILE = '.gitlab-ci.yml';

export function initCommand({ci, yaml = false}: InitArguments): number {
  const casePath = `first.case.${yaml ? 'yaml' : 'ts'}`;
  create(casePath, caseText('a key survives the crash of the leader', yaml));
  extendGitignore();
  const advice = ci === undefined ? [] : createWorkflow(ci);
  const next = [`Run the case:        ${programName()} run ${casePath}`];
  if (ci === undefined) next.push(`Add a nightly job:   ${programName()} init --ci github   (or gitlab)`);
  console.log(['', ...next, ...advice].join('\n'));
  return EXIT_OK;
}

/** Returns false if the file exists already. */
function create(path: string, text: string): boolean {
  if (existsSync(path)) {
    console.log(`kept     ${path} (it exists already)`);
    return false;
  }
  change(path, () => mkdirSync(dirname(path), {recursive: true}));
  writeText(path, text);
  console.log(`created  ${path}`);
  return true;
}

function change(path: string, act: () => void): void {
  try {
    act();
  } catch (error) {
    throw new InputError(`${path}: cannot be written: ${reasonOf(error)}`);
  }
}

function extendGitignore(): void {
  const path = '.gitignore';
  const exists = existsSync(path);
  const text = exists ? readText(path) : '';
  const bare = (line: string): string => line.trim().replace(/^\/|\/$/g, '');
  const present = text.split('\n').map(bare);
  const missing = IGNORED.filter((line) => !present.includes(bare(line)));
  if (missing.length === 0) {
    console.log(`kept     ${path} (it already ignores the output of etcdsim)`);
    return;
  }
  const separator = text === '' || text.endsWith('\n') ? '' : '\n';
  change(path, () => appendFileSync(path, `${separator}${missing.join('\n')}\n`));
  console.log(`${exists ? 'extended' : 'created '} ${path}`);
}

/** Returns what the user still has to do. */
function createWorkflow(ci: 'github' | 'gitlab'): string[] {
  const template = readText(fileURLToPath(new URL(`docs/examples/ci/${ci}-nightly.yml`, ROOT)));
  const source = installedFrom();
  const text = template
    .replace(/ Copy it .*/, '')
    .replace(PACKAGE_PLACEHOLDER, () => (source === undefined ? PACKAGE_PLACEHOLDER : JSON.stringify(source)));
  const hasOwnPipeline = existsSync(GITLAB_FILE) && !readText(GITLAB_FILE).includes('etcdsim-shard:');
  const gitlabPath = hasOwnPipeline ? 'etcdsim.gitlab-ci.yml' : GITLAB_FILE;
  const path = ci === 'github' ? '.github/workflows/etcdsim-nightly.yml' : gitlabPath;
  if (!create(path, text)) return [];
  const advice = [
    source === undefined
      ? `In ${path}, set ETCDSIM_PACKAGE to the git URL or the tarball of etcdsim.`
      : `The workflow installs ${source}. If CI cannot reach that, change ETCDSIM_PACKAGE in ${path}.`,
  ];
  if (ci === 'gitlab' && hasOwnPipeline) advice.push(`Add this line to ${GITLAB_FILE}: include: ${path}`);
  if (ci === 'gitlab') advice.push('Add a pipeline schedule in the settings of the GitLab project.');
  return advice;
}

/** Where this project got etcdsim from. The lock file is preferred, because it names the exact commit. */
function installedFrom(): string | undefined {
  const manifest = jsonIn('package.json');
  const source: unknown =
    jsonIn('package-lock.json')?.packages?.['node_modules/etcdsim']?.resolved ??
    manifest?.devDependencies?.etcdsim ??
    manifest?.dependencies?.etcdsim;
  return typeof source === 'string' && source.includes(':') ? source : undefined;
}

interface NpmFile {
  readonly packages?: Readonly<Record<string, {readonly resolved?: unknown} | undefined>>;
  readonly devDependencies?: {readonly etcdsim?: unknown};
  readonly dependencies?: {readonly etcdsim?: unknown};
}

/** Undefined if the file is missing or broken. The workflow then keeps its placeholder, and the user is told so. */
function jsonIn(path: string): NpmFile | undefined {
  try {
    return JSON.parse(readText(path));
  } catch {
    return undefined;
  }
}
