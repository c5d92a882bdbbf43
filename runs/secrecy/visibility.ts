// runs/secrecy/visibility.ts: whether strangers can read the log and the files of this job. A job of CI is public unless
// its repository is known to be private.
import {readText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {parseJson} from '../../base/parse-json.ts';

export type Variables = Readonly<Record<string, string | undefined>>;

const VISIBILITY = 'ETCDSIM_REPOSITORY';

/** Most systems set the first. Jenkins and Azure Pipelines have only their own. */
const OF_CI: readonly string[] = ['CI', 'GITHUB_ACTIONS', 'GITLAB_CI', 'PROW_JOB_ID', 'JENKINS_URL', 'TF_BUILD'];

/** GitHub describes the repository in the event that has started the job. */
function isPrivateOnGitHub({GITHUB_EVENT_PATH: path}: Variables): boolean {
  try {
    return path !== undefined && Object(Object(parseJson(readText(path), path)).repository).private === true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** Throws InputError. */
export function isPublicJob(env: Variables): boolean {
  const told = env[VISIBILITY];
  if (told === 'public' || told === 'private') return told === 'public';
  if (told) throw new InputError(`${VISIBILITY}: set it to public or private`);
  const isCi = OF_CI.some((name) => !['', '0', 'false'].includes(env[name] ?? ''));
  return isCi && env['CI_PROJECT_VISIBILITY'] !== 'private' && !isPrivateOnGitHub(env);
}
