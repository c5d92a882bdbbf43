// commands/upgrade/config/data-place.ts: where etcd keeps its data in a container, also if no setting says so.
import {posix} from 'node:path';
import {isIn} from '../../../server-core/release/ledger/release-set.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {ConfigSetting, Contents} from './member-config.ts';

const OWN_IMAGE = /(?:coreos|etcd-development)\/etcd(?:[:@]|$)/;
/** Its script sets ETCD_DATA_DIR. */
const BITNAMI_IMAGE = /bitnami\w*\/etcd(?:[:@]|$)/;

/** The WORKDIR of etcd's Dockerfile. */
function workingDirsOf(release: string | undefined): string[] {
  if (release === undefined) return ['/', '/var/lib/etcd'];
  return [isSince(release, '3.5.7') || isIn('3.4.24+', release) ? '/var/lib/etcd' : '/'];
}

/** Where the data can be. Empty: that is not known, and the image can have a volume of its own. */
function dataDirsOf({image, workingDir}: Contents, settings: readonly ConfigSetting[], release?: string): string[] {
  const [dir, name] = ['data-dir', 'name'].map((wanted) => settings.findLast((one) => one.name === wanted));
  if (dir?.value.startsWith('/') === true) return [dir.value];
  if (dir?.isUnknown === true) return [];
  if (dir === undefined && BITNAMI_IMAGE.test(image?.name ?? '')) return ['/bitnami/etcd/data'];
  if (!OWN_IMAGE.test(image?.name ?? '')) return [];
  const folders = workingDir === undefined ? workingDirsOf(release) : [workingDir];
  return folders.map((folder) => posix.join(folder, dir?.value || `${name?.value ?? 'default'}.etcd`));
}

/** Does a new container begin without the data? `settings`: those that count. */
export function losesData(contents: Contents, settings: readonly ConfigSetting[], release?: string): boolean {
  const dirs = dataDirsOf(contents, settings, release);
  return dirs.length > 0 && dirs.every((dir) => contents.isKept?.(dir) === false);
}
