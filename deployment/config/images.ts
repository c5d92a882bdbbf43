// deployment/config/images.ts: what an image gives to the etcd in it: read from the image if the user has given it,
// and otherwise known for the usual ones.
import {posix} from 'node:path';
import {isIn} from '../../server-core/release/ledger/release-set.ts';
import {isSince} from '../../server-core/release/release.ts';
import {FileTree, newFolder} from '../binaries/file-tree.ts';
import type {ImageFacts} from '../binaries/image-facts.ts';
import type {UserFlags} from '../steps/flags.ts';
import {flagOfVariable} from './secrets.ts';

/** Undefined, in each field: that is not known. */
export interface KnownImage {
  /** `program`: a name or an absolute path. */
  readonly has: (program: string) => boolean | undefined;
  /** What the arguments of a container are: a command, or the flags of etcd. Without any, it starts etcd. */
  readonly takes: 'command' | 'flags' | undefined;
  /** Settings of etcd, unless the container has others: those of its environment, and those that its entry point adds. */
  readonly variables: UserFlags;
  readonly ofEntryPoint: UserFlags;
  readonly user: string | undefined;
  readonly workingDir: string | undefined;
}

export const UNKNOWN_IMAGE: KnownImage = {
  has: () => undefined,
  takes: undefined,
  variables: {},
  ofEntryPoint: {},
  user: undefined,
  workingDir: undefined,
};

/** Mirrors keep the last parts of a name. */
const OF_ETCD = /(?:coreos[/-]|etcd-development\/)etcd$/;
const OF_KUBERNETES = /(?:k8s\.(?:gcr\.)?io|google[_-]containers)\/etcd(?:-a\w+)?$/;
const OF_BITNAMI = /bitnami\w*\/etcd$/;

export const repositoryOf = (image: string): string => image.replace(/(?::[^/:@]*|:\$\{[^}]*\})?(?:@.*)?$/, '');

/** What stays the same if an image gets another tag, or comes from a mirror. */
export const familyOf = (image: string): string =>
  `${[OF_ETCD, OF_KUBERNETES, OF_BITNAMI].findIndex((pattern) => pattern.test(repositoryOf(image))) + 1 || repositoryOf(image)}`;

const isOfBitnami = (image: string): boolean => OF_BITNAMI.test(repositoryOf(image));

/**
 * Docker Hub has had no tags of releases in bitnami/etcd since 2025 (bitnami/containers #87816), so its archive and its
 * mirrors get no new ones. `isNamed`: the user has named this tag, and may have it in one of those.
 */
export const isUnpublished = (image: string, isNamed: boolean): boolean =>
  isNamed ? /^(?:(?:[\w-]+\.)?docker\.io\/)?bitnami\/etcd$/.test(repositoryOf(image)) : isOfBitnami(image);

const isShell = (program: string): boolean => program === 'sh' || program === '/bin/sh';

function isToolIn(folder: string, program: string, release: string): boolean {
  const tools = ['etcd', 'etcdctl', ...(isSince(release, '3.5.0') ? ['etcdutl'] : [])];
  return tools.some((tool) => program === tool || program === `${folder}/${tool}`);
}

/** etcd: Dockerfile-release and Dockerfile at each tag. The base changed often, until it became distroless/static. */
function ofEtcd(release: string): KnownImage {
  if (!isSince(release, '3.0.0')) return {...UNKNOWN_IMAGE, takes: 'flags', user: '0', workingDir: '/'};
  const isDistroless = isSince(release, '3.5.7') || isIn('3.4.24+', release);
  const has = (program: string): boolean | undefined => {
    if (isToolIn('/usr/local/bin', program, release)) return true;
    const lacks =
      /(?:^|\/)(?:etcd\w*|curl)$|^\/opt\//.test(program) || (isSince(release, '3.4.0') && /wget$/.test(program));
    return isDistroless || lacks ? false : isShell(program) || undefined;
  };
  return {...UNKNOWN_IMAGE, has, takes: 'command', user: '0', workingDir: isDistroless ? '/var/lib/etcd' : '/'};
}

/** Kubernetes added a static shell to a distroless base (kubernetes #91171), and has copied etcd's image since 3.6.5 (#134251). */
function ofKubernetes(release: string): KnownImage {
  if (isSince(release, '3.6.5')) return ofEtcd(release);
  // Later patches of 3.5 were published after that change.
  const hasShell = isIn('3.5.22+', release) ? undefined : true;
  // Its Makefile (cluster/images/etcd) installs only etcd and etcdctl, at least up to 3.5.12. See also etcd #13764.
  const hasEtcdutl = isSince(release, '3.5.13') ? undefined : false;
  const has = (program: string): boolean | undefined => {
    if (posix.basename(program) === 'etcdutl') return hasEtcdutl;
    return isToolIn('/usr/local/bin', program, release) || (isShell(program) ? hasShell : undefined);
  };
  return {...UNKNOWN_IMAGE, has, user: '0', workingDir: hasShell && '/'};
}

const BITNAMI_ENTRY_POINT = '/opt/bitnami/scripts/etcd/entrypoint.sh';

/** `given`: the user's images. One that was built on Bitnami's can have any name. */
export const hasBitnamiScripts = (name: string, given: Readonly<Record<string, ImageFacts>> = {}): boolean =>
  isOfBitnami(name) || Object.values(given).some(({settings}) => settings?.entryPoint[0] === BITNAMI_ENTRY_POINT);

const OF_DEBIAN = /^(?:(?:\/usr)?\/bin\/)?(?:sh|bash|awk|cat|chmod|cut|env|grep|hostname|mkdir|rm|sed|sleep|tr)$/;

/** bitnami/containers: the Dockerfile of etcd, and etcd-env.sh. */
const ofBitnami = (release: string): KnownImage => ({
  has: (program) =>
    isToolIn('/opt/bitnami/etcd/bin', program, release) ||
    program.startsWith('/opt/bitnami/scripts/') ||
    OF_DEBIAN.test(program) ||
    (program.startsWith('/usr/local/bin/etcd') ? false : undefined),
  takes: 'command',
  variables: {},
  ofEntryPoint: {
    'data-dir': '/bitnami/etcd/data',
    'listen-client-urls': 'http://0.0.0.0:2379',
    'advertise-client-urls': 'http://127.0.0.1:2379',
  },
  user: '1001',
  workingDir: undefined,
});

/** Docker's, for an image that sets none. */
const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

function ofGiven({settings, files}: ImageFacts, cited: KnownImage, release: string): KnownImage {
  const tree = new FileTree<undefined>('the image');
  for (const {path, kind, target = '', size = 0, mode = 0} of files)
    if (kind !== 'other')
      tree.add(path, kind === 'folder' ? newFolder() : {kind, target, size, mode, source: undefined});
  const environment = new Map(settings?.environment.map((one) => one.split(/=(.*)/s, 2) as [string, string]));
  const folders = (environment.get('PATH') ?? DEFAULT_PATH).split(':');
  const has = (program: string): boolean =>
    (program.includes('/') ? [program] : folders.map((folder) => `${folder}/${program}`)).some(
      (path) => ((tree.fileAt(path)?.mode ?? 0) & 0o111) !== 0,
    );
  if (settings === undefined)
    return {
      ...cited,
      has: (program) => has(program) || (program.includes('/') ? false : (cited.has(program) ?? false)),
    };
  const {entryPoint, command, user, workingDir} = settings;
  const isEtcdAlone = (words: readonly string[]): boolean =>
    words.length === 1 && posix.basename(words.join()) === 'etcd';
  const plain = isEtcdAlone(entryPoint)
    ? 'flags'
    : entryPoint.length === 0 && isEtcdAlone(command)
      ? 'command'
      : undefined;
  const start =
    entryPoint[0] === BITNAMI_ENTRY_POINT ? ofBitnami(release) : ({takes: plain, ofEntryPoint: {}} as const);
  const variables = [...environment].flatMap(([name, value]) => {
    const flag = flagOfVariable(name);
    return flag === undefined ? [] : [[flag, value] as const];
  });
  return {
    has,
    takes: start.takes,
    variables: Object.fromEntries(variables),
    ofEntryPoint: start.ofEntryPoint,
    user: /^(?:root)?(?::|$)/.test(user) ? '0' : user.replace(/:.*/, ''),
    workingDir: workingDir.replace(/(?<=.)\/$/, '') || '/',
  };
}

/** `given`: the user's images, by release. */
export function imageOf(name: string, release: string, given: Readonly<Record<string, ImageFacts>> = {}): KnownImage {
  const repository = repositoryOf(name);
  const usual = OF_ETCD.test(repository) ? ofEtcd : OF_KUBERNETES.test(repository) ? ofKubernetes : undefined;
  const cited = (usual ?? (isOfBitnami(name) ? ofBitnami : undefined))?.(release) ?? UNKNOWN_IMAGE;
  const facts = given[release];
  return facts === undefined ? cited : ofGiven(facts, cited, release);
}
