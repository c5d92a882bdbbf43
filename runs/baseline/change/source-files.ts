// runs/baseline/change/source-files.ts: which file in the table of a binary a path of a diff stands for.
// A diff has paths from the root of a repository. Go records absolute paths, or with -trimpath the path of the module,
// which can have a version: server/embed/etcd.go is go.etcd.io/etcd/server/v3@v3.7.5/embed/etcd.go. So a path must be
// the end of a recorded one, and what remains before it, the root, must be the same for all files of the diff.

import {isOwnName} from '../../../cluster/engines/binary/etcd-functions.ts';
import {type GoLines, spellingsOf} from '../../../sim/linux/executable/go-lines.ts';
import type {FileSide} from './source-diff.ts';

const VENDOR = /^(?:.*\/)?vendor\//;

/** Comments and empty lines have no code, so one that has shows that the binary was built from another version. */
export function misplacedLine({texts}: FileSide, file: string, program: GoLines): number | undefined {
  const lines = program.linesIn(file);
  return [...texts].find(([line, text]) => (text === '' || text.startsWith('//')) && lines.has(line))?.[0];
}

/**
 * The recorded names, by the paths in the diff. Files that are not in the binary are absent. `differing`: the functions
 * whose machine code differs, which help to tell raft's storage.go from etcd's.
 */
export function recordedFiles(
  sides: readonly FileSide[],
  program: GoLines,
  differing: ReadonlySet<string>,
): Map<string, string> {
  const recorded = program.files.flatMap((file) => spellingsOf(file).map((spelling) => ({file, spelling})));
  const byRoot = new Map<string, Map<FileSide, string>>();
  const vendored = new Map<string, string>();
  for (const side of sides) {
    const end = `/${side.path}`;
    const imported = VENDOR.test(side.path) ? side.path.replace(VENDOR, '/') : undefined;
    for (const {file, spelling} of recorded) {
      if (spelling === imported) vendored.set(side.path, file);
      if (!spelling.endsWith(end)) continue;
      const root = spelling.slice(0, -end.length);
      byRoot.set(root, (byRoot.get(root) ?? new Map<FileSide, string>()).set(side, file));
    }
  }
  const ranked = [...byRoot].map(([root, files]) => {
    const count = (holds: (file: string, side: FileSide) => boolean): number =>
      [...files].filter(([side, file]) => holds(file, side)).length;
    const differs = count((file) => program.functionsIn(file).some(({name}) => differing.has(name)));
    const own = count((file) => program.functionsIn(file).some(({fullName}) => isOwnName(fullName)));
    const fits = count((file, side) => misplacedLine(side, file, program) === undefined);
    return {files, merits: [differs, own, fits, -root.length]};
  });
  const [best] = ranked.sort((a, b) => a.merits.map((one, at) => (b.merits[at] ?? 0) - one).find(Boolean) ?? 0);
  return new Map([...vendored, ...[...(best?.files ?? [])].map(([{path}, file]) => [path, file] as const)]);
}
