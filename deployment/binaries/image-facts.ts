// deployment/binaries/image-facts.ts: what the cache keeps about an image, next to its programs.
import {existsSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {readText} from '../../base/host/files.ts';
import type {TreeNode} from './file-tree.ts';

export const FACTS_FILE = 'image.json';

/** How a container of the image starts. */
export interface ImageSettings {
  /** As in `NAME=value`. */
  readonly environment: readonly string[];
  readonly entryPoint: readonly string[];
  readonly command: readonly string[];
  readonly user: string;
  readonly workingDir: string;
  readonly volumes: readonly string[];
}

export interface ImageFile {
  /** Absolute. */
  readonly path: string;
  readonly kind: TreeNode<unknown>['kind'];
  /** Of a file. */
  readonly size?: number;
  readonly mode?: number;
  /** Of a symbolic link. */
  readonly target?: string;
}

export interface ImageFacts {
  /** Absent for a bare root and for the archive of `docker export`, which do not contain them. */
  readonly settings?: ImageSettings;
  /** The path of each program in the image, by its name. */
  readonly programs: Readonly<Record<string, string>>;
  /** Sorted by path. */
  readonly files: readonly ImageFile[];
}

/** The facts of the image from which this binary of etcd was unpacked. Undefined: it is not from an image. */
export function readImageFacts(etcd: string): ImageFacts | undefined {
  const path = join(dirname(etcd), FACTS_FILE);
  return existsSync(path) ? (JSON.parse(readText(path)) as ImageFacts) : undefined;
}
