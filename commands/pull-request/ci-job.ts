// commands/pull-request/ci-job.ts: what Prow and GitHub Actions tell a job about its pull request.
import {z} from 'zod';
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';

export interface CiJob {
  /** `source` says where the commit is from, for messages. */
  readonly base?: {readonly ref: string; readonly source: string} | undefined;
  /** GitHub: the last commit of the pull request itself. */
  readonly head?: string | undefined;
  /** The description of the pull request. Prow does not pass it on. */
  readonly text?: string | undefined;
  /** Prow: the folder that it uploads. */
  readonly artifacts?: string | undefined;
  readonly isCi: boolean;
}

const commit = z.object({sha: z.string()});
const eventSchema = z.object({
  pull_request: z.object({base: commit, head: commit, body: z.string().nullish()}).optional(),
});

/** Throws InputError. */
export function ciJobOf(env: NodeJS.ProcessEnv): CiJob {
  const {PULL_BASE_SHA: ref, PROW_JOB_ID: prowId, ARTIFACTS: artifacts, GITHUB_EVENT_PATH: path} = env;
  // ARTIFACTS alone is too common a name.
  if (ref || prowId)
    return {base: ref ? {ref, source: 'PULL_BASE_SHA'} : undefined, artifacts: artifacts || undefined, isCi: true};
  const request = path ? requestIn(path) : undefined;
  const base = request && {ref: request.base.sha, source: 'the base of the pull request'};
  return {base, head: request?.head.sha, text: request?.body ?? undefined, isCi: env['GITHUB_ACTIONS'] === 'true'};
}

function requestIn(path: string): z.infer<typeof eventSchema>['pull_request'] {
  const text = readText(path);
  try {
    return eventSchema.parse(JSON.parse(text)).pull_request;
  } catch {
    throw new InputError(`GITHUB_EVENT_PATH: ${path} is not an event of GitHub; unset that variable, and give --base`);
  }
}
