// cli/testing/ci-system.ts: runs the jobs of the files in docs/examples/ci/ on this machine. Their command lines run as they are, each job in an empty folder.
// Caches and artifacts are folders here, with the rules that GitHub and GitLab document.
import {execFile, execFileSync} from 'node:child_process';
import {cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, dirname, join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {parse} from 'yaml';
import {must} from '../../base/assert.ts';
import {commitAll, git, makePackage} from './ci-package.ts';
import {installedProgram} from './installed-package.ts';

type Variables = Readonly<Record<string, string>>;

interface GithubStep {
  readonly run?: string;
  readonly uses?: string;
  readonly if?: string;
  readonly with?: Variables;
  readonly env?: Variables;
}

interface GitlabJob {
  readonly variables?: Variables;
  readonly before_script?: readonly string[];
  readonly script: readonly string[];
  readonly parallel?: number;
  readonly needs: readonly string[];
  readonly cache?: {readonly key: string; readonly paths: [string]; readonly policy: string; readonly when?: string};
  readonly artifacts: {readonly paths: [string]; readonly when?: string};
}

export interface JobResult {
  readonly folder: string;
  /** Of the first command that failed. */
  status: number;
  output: string;
}

const ROOT = join(import.meta.dirname, '../..');

export const EXAMPLES: string = join(ROOT, 'docs/examples/ci');
const PLACEHOLDER = 'git+https://HOST/PATH/etcdsim.git#COMMIT';
/** A closed port. */
const NO_REGISTRY = 'http://127.0.0.1:1';
/** Where `init --ci` writes its template. */
const WRITTEN = {github: '.github/workflows/etcdsim-nightly.yml', gitlab: '.gitlab-ci.yml'} as const;

const exampleText = (name: string): string => readFileSync(join(EXAMPLES, name), 'utf8');
export const exampleFile = (name: string) => parse(exampleText(name));

export interface CiOptions {
  /** The folder with `npm` and `npx`. */
  readonly npm: string;
  /** They replace those of the files. */
  readonly variables?: Variables;
  /** The files of a checkout, and those of its parent commit. */
  readonly repository?: Variables;
  readonly base?: Variables;
  /** The git URL of etcdsim. Default: that of ci-package.ts. */
  readonly source?: string;
  /** Default: an empty home, and no registry. */
  readonly environment?: NodeJS.ProcessEnv;
  /** Gets the name of the file and the text of each shell step that is executed. */
  readonly onStep?: (file: string, script: string) => void;
}

/** Call remove() at the end. */
export class CiSystem {
  private readonly root = mkdtempSync(join(tmpdir(), 'etcdsim-ci-'));
  private readonly options: CiOptions;
  private readonly source: string;
  private readonly repository: Variables;
  private readonly base: Variables | undefined;
  /** What `init` has made of a template, by the name of that template. */
  private readonly written = new Map<string, string>();
  /** Folders by key and by name, the newest last. */
  private readonly caches = new Map<string, string>();
  private readonly artifacts = new Map<string, string>();

  constructor(options: CiOptions) {
    this.options = options;
    this.base = options.base;
    this.source = options.source ?? makePackage(join(this.root, 'package'));
    // With package.json, npm does not look for a project in the folders above.
    this.repository = {...options.repository, 'package.json': '{}'};
  }

  /** Installs etcdsim in a project as the README says, and runs `init --ci`. Later jobs of that template use the written file. */
  async init(system: keyof typeof WRITTEN): Promise<JobResult> {
    const result = this.newJob();
    const script = `echo allow-git=root >>.npmrc; npm install --save-dev "$SOURCE"; npx --no-install etcdsim init --ci ${system}`;
    await this.run(['sh', '-ec', script], {SOURCE: this.source}, result);
    if (result.status === 0)
      this.written.set(`${system}-nightly.yml`, readFileSync(join(result.folder, WRITTEN[system]), 'utf8'));
    return result;
  }

  private read(file: string) {
    return parse(this.written.get(file) ?? exampleText(file).replace(PLACEHOLDER, () => this.source));
  }

  remove(): void {
    rmSync(this.root, {recursive: true, force: true});
  }

  /** One job of a GitHub workflow; `shard` and `build`: its values in the matrix. `variables`: for this job alone. */
  async github(
    file: string,
    name: string,
    {id = 1, attempt = 1, shard = 0, build = 'binary', secret = '', variables = {}} = {},
  ): Promise<JobResult> {
    const workflow = this.read(file);
    const context: Readonly<Record<string, unknown>> = {
      'github.run_id': id,
      'github.run_attempt': attempt,
      'matrix.shard': shard,
      'matrix.build': build,
      'secrets.ETCDSIM_SECRET': secret,
      'strategy.job-total': workflow.jobs[name].strategy?.matrix.shard?.length,
    };
    const text = JSON.stringify({...workflow.jobs[name], if: undefined});
    const job = JSON.parse(text.replace(/\$\{\{ (.*?) \}\}/g, (_, key) => String(must(context[key], key))));
    const result = this.newJob();
    const summary = join(result.folder, 'step-summary.md');
    const own = {GITHUB_ACTIONS: 'true', GITHUB_RUN_ID: String(id), GITHUB_STEP_SUMMARY: summary};
    const event = this.eventOf(result.folder);
    for (const step of job.steps as GithubStep[]) {
      const conditions = {'success()': result.status === 0, 'failure()': result.status !== 0, 'always()': true};
      if (!must(conditions[(step.if ?? 'success()') as keyof typeof conditions], 'a known condition')) continue;
      if (step.run === undefined) this.act(step, result.folder);
      else {
        this.options.onStep?.(file, step.run);
        await this.run(
          ['sh', '-ec', step.run],
          {...workflow.env, ...job.env, ...step.env, ...own, ...event, ...variables},
          result,
        );
      }
    }
    return result;
  }

  /** One job of a GitLab pipeline; `index`: its number among the parallel ones. */
  async gitlab(file: string, name: string, index = 1): Promise<JobResult> {
    const jobs = this.read(file);
    const [own, base] = [jobs[name], jobs[jobs[name].extends]];
    const job: GitlabJob = {...base, ...own, cache: {...base.cache, ...own.cache}};
    const {key, paths, policy, when} = must(job.cache, 'a cache');
    const result = this.newJob();
    const [cache, artifact] = [join(result.folder, paths[0]), job.artifacts.paths[0]];
    copy(this.caches.get(key), cache);
    for (const [from, folder] of this.artifacts)
      if (job.needs.includes(from.split(' ')[0] ?? '')) copy(folder, result.folder);
    const node = {CI_PIPELINE_ID: '1', CI_NODE_INDEX: String(index), CI_NODE_TOTAL: String(job.parallel ?? 1)};
    const lines = [...(job.before_script ?? []), ...job.script];
    for (const line of lines) this.options.onStep?.(file, line);
    await this.run(['bash', '-ec', lines.join('\n')], {...job.variables, ...node}, result);
    const isKept = (condition: string | undefined) => result.status === 0 || condition === 'always';
    if (policy !== 'pull' && isKept(when) && existsSync(cache)) this.caches.set(key, this.keep(cache));
    if (isKept(job.artifacts.when))
      this.artifacts.set(`${name} ${index}`, this.keep(join(result.folder, artifact), artifact));
    return result;
  }

  /** The container of a Kubernetes Job. `secrets`: by 'NAME/KEY'. */
  async kubernetes(file: string, secrets: Variables): Promise<JobResult> {
    const [{command, env}] = this.read(file).spec.template.spec.containers;
    const variables: Record<string, string> = {};
    for (const {name, value, valueFrom} of env)
      variables[name] = value ?? must(secrets[`${valueFrom.secretKeyRef.name}/${valueFrom.secretKeyRef.key}`], name);
    const result = this.newJob();
    this.options.onStep?.(file, command.at(-1));
    await this.run(command, variables, result);
    return result;
  }

  /** The only job in a file for Prow. Its artifacts are in the folder `artifacts` of the job. */
  async prow(file: string): Promise<JobResult> {
    const {presubmits, periodics} = this.read(file);
    const [job] = periodics ?? presubmits['etcd-io/etcd'];
    // The image's runner.sh only starts them.
    const [{args, env}] = job.spec.containers;
    const result = this.newJob();
    const artifacts = join(result.folder, 'artifacts');
    mkdirSync(artifacts);
    git(result.folder, 'tag', 'v1.0.0', 'HEAD^');
    const request = {REPO_OWNER: 'etcd-io', REPO_NAME: 'etcd', PULL_NUMBER: '7'};
    const variables: Record<string, string> = {
      ...{PROW_JOB_ID: 'job', JOB_NAME: job.name, BUILD_ID: '12', ARTIFACTS: artifacts},
      ...(presubmits && {...request, PULL_BASE_SHA: commitIn(result.folder, 'HEAD^')}),
    };
    for (const {name, value} of env) variables[name] = value;
    this.options.onStep?.(file, args.at(-1));
    await this.run(args, {...variables, NODE_RELEASE: this.nodeRelease()}, result);
    return result;
  }

  /** The URL of a folder like that of a release of Node. Its archive has a link to this Node. */
  private nodeRelease(): string {
    const folder = mkdtempSync(join(this.root, 'node-'));
    const script = `mkdir -p node/bin; ln -s "$0" node/bin/node; tar -czf $1 node; sha256sum $1 > SHASUMS256.txt`;
    execFileSync('sh', ['-ec', script, process.execPath, 'node-v26.0.0-linux-x64.tar.gz'], {cwd: folder});
    return pathToFileURL(folder).href;
  }

  private eventOf(folder: string): Variables {
    if (this.base === undefined) return {};
    const path = `${folder}.event.json`;
    const [base, head] = ['HEAD^', 'HEAD'].map((ref) => ({sha: commitIn(folder, ref)}));
    writeFileSync(path, JSON.stringify({pull_request: {base, head, body: null}}));
    return {GITHUB_EVENT_PATH: path, GITHUB_BASE_REF: 'main'};
  }

  /** etcdsim itself, outside of any job. */
  async etcdsim(...args: string[]): Promise<JobResult> {
    const result = this.newJob();
    await this.run([installedProgram(), ...args], {}, result);
    return result;
  }

  private act({uses = '', with: given = {}}: GithubStep, folder: string): void {
    const {name = '', pattern = ''} = given;
    const path = join(folder, given['path'] ?? '');
    const action = uses.replace(/^actions\/|@.*/g, '');
    if (action === 'cache/restore') {
      this.restoreCache(given, folder);
    } else if (action === 'cache/save') {
      this.saveCache(given, folder);
    } else if (action === 'upload-artifact') {
      if (this.artifacts.has(name) && !given['overwrite']) throw new Error(`the artifact ${name} exists`);
      if (existsSync(path)) this.artifacts.set(name, this.keep(path));
    } else if (action === 'download-artifact' && name !== '') {
      copy(must(this.artifacts.get(name), `the artifact ${name}`), path);
    } else if (action === 'download-artifact') {
      for (const [one, from] of this.artifacts)
        if (one.startsWith(pattern.replace(/\*$/, ''))) copy(from, given['merge-multiple'] ? path : join(path, one));
    } else if (action !== 'checkout' && action !== 'setup-go') throw new Error(`unknown action ${uses}`);
  }

  /** A cache belongs to its list of paths, so a job with another list does not find it. */
  private restoreCache({path = '', key = '', 'restore-keys': prefix = key}: Variables, folder: string): void {
    const newest = [...this.caches].findLast(([one]) => one.startsWith(`${path} ${prefix}`));
    copy(this.caches.get(`${path} ${key}`) ?? newest?.[1], folder);
  }

  /** A key is never replaced. */
  private saveCache({path = '', key = ''}: Variables, folder: string): void {
    const paths = path.split('\n').filter((one) => one !== '' && existsSync(join(folder, one)));
    if (this.caches.has(`${path} ${key}`) || paths.length === 0) return;
    const kept = mkdtempSync(join(this.root, 'kept-'));
    for (const one of paths) copy(join(folder, one), join(kept, one));
    this.caches.set(`${path} ${key}`, kept);
  }

  private run([program = '', ...args]: readonly string[], variables: Variables, result: JobResult): Promise<void> {
    const closed = {
      PATH: process.env['PATH'],
      TMPDIR: process.env['TMPDIR'],
      HOME: this.root,
      npm_config_registry: NO_REGISTRY,
    };
    const {npm, environment = closed} = this.options;
    const env = {
      ...environment,
      PATH: [npm, dirname(process.execPath), environment['PATH']].join(delimiter),
      NO_COLOR: '1',
      ETCDSIM_CORES: '1',
      npm_config_update_notifier: 'false',
      // This can run in such a job itself.
      GITHUB_ACTIONS: '',
      GITHUB_BASE_REF: '',
      GITHUB_RUN_ID: '',
      GITHUB_STEP_SUMMARY: '',
      ...variables,
      ...this.options.variables,
    };
    return new Promise((done) => {
      execFile(program, args, {cwd: result.folder, env}, (error, stdout, stderr) => {
        result.status ||= error === null ? 0 : Number(error.code ?? -1);
        result.output += stdout + stderr;
        done();
      });
    });
  }

  private newJob(): JobResult {
    const folder = mkdtempSync(join(this.root, 'job-'));
    for (const files of this.base === undefined ? [this.repository] : [this.base, this.repository]) {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(folder, name)), {recursive: true});
        writeFileSync(join(folder, name), text);
      }
      commitAll(folder);
      // As in GitHub's checkout of a pull request.
      git(folder, 'checkout', '--quiet', '--detach');
    }
    return {folder, status: 0, output: ''};
  }

  /** A new folder with a copy. */
  private keep(path: string, below = ''): string {
    const folder = mkdtempSync(join(this.root, 'kept-'));
    copy(path, join(folder, below));
    return folder;
  }
}

const commitIn = (folder: string, ref: string): string => git(folder, 'rev-parse', ref);

function copy(from: string | undefined, to: string): void {
  if (from !== undefined && existsSync(from)) cpSync(from, to, {recursive: true});
}
