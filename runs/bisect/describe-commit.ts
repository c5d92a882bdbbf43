// runs/bisect/describe-commit.ts: what a reader needs to know about a commit: its subject, its pull request, and the
// versions of the modules that it updates.
import {git} from '../../base/host/git.ts';
import type {ModuleUpdate, NamedCommit} from '../../reports/campaign/guilty-commit.ts';

const subjectOf = (repository: string, commit: string): string =>
  git(repository, ['log', '-1', '--no-show-signature', '--format=%s', commit, '--']);

/** GitHub's subjects of a merge and of a squashed pull request. */
export function pullRequestOf(repository: string, merge: string): {readonly pullRequest?: number} {
  const [, merged, squashed] = /^Merge pull request #(\d+) |\(#(\d+)\)$/.exec(subjectOf(repository, merge)) ?? [];
  const number = merged ?? squashed;
  return number === undefined ? {} : {pullRequest: Number(number)};
}

/** `merge`: the commit that has taken it into the branch, or the commit itself. */
export function describeCommit(repository: string, commit: string, merge: string): NamedCommit {
  const subject = subjectOf(repository, commit);
  const modules = updatesIn(repository, commit, subject);
  return {commit, subject, ...pullRequestOf(repository, merge), ...(modules.length > 0 && {modules})};
}

interface Requirement {
  readonly version: string;
  readonly isIndirect: boolean;
}

/** A line of `require` or `toolchain`, or of a `replace` by another module. See https://go.dev/ref/mod#go-mod-file. */
const REQUIREMENT = /^\s*(?:require\s+|replace\s+)?(\S+)\s+(?:(?:v\S+\s+)?=>\s+\S+\s+)?((?:v|go)\d\S*)\s*(\/\/.*)?$/;

function requirementsIn(text: string): Map<string, Requirement> {
  const found = new Map<string, Requirement>();
  const lines = text.replace(/^(?:exclude|retract)\s*(?:\([^)]*\)|.*)/gm, '').split('\n');
  // A replacement decides, wherever it stands.
  for (const line of lines.toSorted((a, b) => Number(a.includes('=>')) - Number(b.includes('=>')))) {
    const [, module, version, comment = ''] = REQUIREMENT.exec(line) ?? [];
    if (module !== undefined && version !== undefined && module !== '//')
      found.set(module, {version, isIndirect: /\bindirect\b/.test(comment)});
  }
  return found;
}

/** An update takes other modules along. The one that the subject names comes first, and indirect ones come last. */
function updatesIn(repository: string, commit: string, subject: string): ModuleUpdate[] {
  const options = ['-r', '-z', '--name-only', '--diff-filter=M'];
  const files = git(repository, ['diff-tree', ...options, `${commit}^`, commit, '--', ':(top,glob)**/go.mod']);
  const updates = files
    .split('\0')
    .filter(Boolean)
    .flatMap((file) => {
      const before = requirementsIn(git(repository, ['cat-file', 'blob', `${commit}^:${file}`]));
      const after = requirementsIn(git(repository, ['cat-file', 'blob', `${commit}:${file}`]));
      return [...after].flatMap(([module, {version: to, isIndirect}]) => {
        const from = before.get(module)?.version ?? to;
        const rank = subject.split(/\s+/).includes(module) ? 0 : 1 + Number(isIndirect);
        return from === to ? [] : [{rank, update: {module, from, to}}];
      });
    });
  const ranked = updates.sort((a, b) => a.rank - b.rank).map(({update}) => update);
  return [...new Map(ranked.map((update) => [JSON.stringify(update), update])).values()];
}
