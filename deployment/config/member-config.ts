// deployment/config/member-config.ts: the configuration of one member, whatever form its operator keeps it in.
import type {ImageFacts} from '../binaries/image-facts.ts';

/**
 * `kubernetes`: objects other than a static pod. `k3s`: the config.yaml of k3s or RKE2. `kubeadm`: its
 * ClusterConfiguration, also within a KubeadmControlPlane. `operator`: an EtcdCluster. `command-line`: also a script.
 */
export type ConfigForm =
  | 'static-pod'
  | 'kubernetes'
  | 'compose'
  | 'k3s'
  | 'talos'
  | 'kubeadm'
  | 'operator'
  | 'config-file'
  | 'environment'
  | 'systemd-unit'
  | 'command-line';

/** How etcd gets a setting: on its command line, in its environment, or in its configuration file. Each has its own rules. */
export type Source = 'flag' | 'variable' | 'key';

/** Where something is in the text of a file. */
export interface Span {
  readonly start: number;
  readonly end: number;
  /** `word`: of a shell or of systemd; `line`: of an environment file; `item`: of a YAML list or object. */
  readonly style: 'word' | 'line' | 'item';
  /** Where its source has several ways to be written. `assignment`: `A=b`; `pair`: `A: b`; `option`: `-e A=b`. */
  readonly shape?: 'assignment' | 'pair' | 'option';
}

/** The types that etcd's configuration file distinguishes. */
export type ValueType = 'bool' | 'number' | 'string' | 'array' | 'object';

export interface ConfigSetting {
  readonly source: Source;
  /** As it is written: `--enable-v2`, `ETCD_ENABLE_V2`, `peer-transport-security.cert-file`. */
  readonly written: string;
  /** The flag with the same meaning, without dashes. No release need have it. */
  readonly name: string;
  /** As on a command line. `HIDDEN` for a secret, and for a setting that no release has. */
  readonly value: string;
  /** The files do not show its value, which comes from a variable or a command. */
  readonly isUnknown?: true;
  /** Only of keys. */
  readonly type?: ValueType;
  readonly path: string;
  readonly line: number;
  /** Undefined: it is put together from several places, and can only be changed by hand. */
  readonly span: Span | undefined;
}

export interface ConfigFile {
  readonly path: string;
  readonly form: ConfigForm;
  /** With secrets: never print it. Lines end with \n. */
  readonly text: string;
  /** In the file itself, lines end with \r\n. */
  readonly hasReturns?: boolean;
  /** Why it is no configuration by itself. Another file can still name it. */
  readonly refusal?: string;
  /** The user has not given it: another file has named it, or contains it. */
  readonly isNamed?: true;
  /** For an excerpt of files that were joined: the file that a comment `# File: NAME` before it names. */
  readonly origin?: string | undefined;
  /** For an excerpt: the object that it was made for, from 0. The items of a List cannot always be taken apart. */
  readonly objectIndex?: number;
}

export type Place = Pick<ConfigSetting, 'path' | 'line'>;

/** Something that can give etcd a setting or change its restart, and that the files do not show or the readers do not understand. */
export interface Unread extends Place {
  /** Sentences without a period, and without a value of the user. */
  readonly what: string;
  readonly solution: string;
  /** If it is only the value of this flag. */
  readonly flag?: string;
  /** If the user can declare it harmless: its name in the file. */
  readonly key?: string;
}

/** A difference that a change makes, and that is neither judged nor harmless. */
export interface Unjudged {
  /** For --accept. */
  readonly name: string;
  /** A sentence without a period, and without a value of the user. */
  readonly text: string;
}

/** Something that looks like a cluster, and from which no member was read. */
export interface Unexamined extends Place {
  readonly origin: string | undefined;
  /** As in `team-a/store`. Undefined: only its file names it. */
  readonly name: string | undefined;
  /** A sentence without a period. It begins with the place, and says what to do. */
  readonly reason: string;
  /** Its reader has rejected it, and `reason` is the message. */
  readonly isRejected?: true;
}

/** A command that a file runs besides etcd. */
export interface SideCommand {
  /** With secrets: never print them. */
  readonly words: readonly (Place & {readonly text: string})[];
  /** Where the file has it: `lifecycle.preStop`, `ExecStartPre`. */
  readonly key: string;
  /** `script`: on the way to the start of etcd. */
  readonly role: 'script' | 'hook' | 'probe';
  /** It only leads to other programs, which were read. */
  readonly isFollowed?: true;
  /** It runs in another container, which can have etcd's data at any path. */
  readonly hasOwnPaths?: true;
  /** It runs in etcd's container. */
  readonly isInImage?: boolean;
}

/** What the user has said about the files. */
export interface ConfigChoices {
  /** If `--to` names an image. */
  readonly targetImage?: string | undefined;
  /** By release. */
  readonly images?: Readonly<Record<string, ImageFacts>>;
  readonly harmless?: readonly string[];
}

/** Where etcd runs, as far as the file decides that. */
export interface Environment {
  /** What the file gives to its container: an entry point, or for that of the image a command, flags or nothing. */
  readonly start?: 'entry-point' | 'command' | 'flags' | 'nothing';
  /** Is this path on a volume that outlasts the container? */
  readonly isKept?: (path: string) => boolean;
  readonly isMounted?: (path: string) => boolean;
  /** Where this path is outside the container, for people. Undefined: it is on no volume. */
  readonly storageOf?: (path: string) => string | undefined;
  /** Both only if they are not those of the image. The user can have a group after a colon; a unit's is root by default. */
  readonly workingDir?: string | undefined;
  readonly user?: string | undefined;
  /** It has ETCDCTL_API=2. */
  readonly selectsV2?: boolean;
  /** Of Kubernetes. A static pod has none, because it uses the network of its machine. */
  readonly namespace?: string | undefined;
  /** The object that describes several members at once, such as a StatefulSet, but not one of its pods. */
  readonly template?: {readonly kind: string; readonly name: string} | undefined;
  /** The name of its object, if that is a Pod. */
  readonly pod?: string | undefined;
  /** What an installer calls the cluster, if each member has a file of its own. */
  readonly clusterName?: string | undefined;
  /** The version of Kubernetes, if kubeadm chooses the release from it. */
  readonly kubernetes?: string | undefined;
  /** The same, also if a tag names the release. */
  readonly kubeadm?: string | undefined;
}

/** What starts a member, where the form of its file does not say it all. */
export type Runner =
  | {readonly kind: 'compose'; readonly service: string}
  | {readonly kind: 'stateful-set'; readonly name: string; readonly namespace: string | undefined}
  | {readonly kind: 'container'; readonly engine: string; readonly name: string | undefined}
  | {readonly kind: 'embedded'; readonly product: 'k3s' | 'RKE2' | undefined}
  /** `what`: as in "a Deployment". */
  | {readonly kind: 'other'; readonly what: string};

/** Paths on the host, also for a container. */
export interface TlsFiles {
  readonly caFile: string | undefined;
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  /** Clients need a certificate. */
  readonly needsCertificate: boolean;
}

export interface ConfigImage {
  readonly name: string;
  /** Of the file that names it. */
  readonly path: string;
  readonly line: number;
  readonly span: Span | undefined;
}

/** `path`, `form` and `text` are those of the file that starts the member. */
export interface MemberConfig extends ConfigFile {
  /** That file, and those that it names: environment files, etcd's configuration file. */
  readonly files: readonly ConfigFile[];
  /** Which of the containers, services or commands in that file it is, from 0. */
  readonly entry: number;
  readonly runner: Runner | undefined;
  /** How many members are started from it, if the file says so. */
  readonly replicas: number | undefined;
  /** Its data directory is on no volume, so a new container begins without it. */
  readonly losesData: boolean;
  readonly unread: readonly Unread[];
  /** Files that it names, that need not exist, and that were not found. */
  readonly missingFiles: readonly string[];
  /** Of all files, in the order in which they count: the last one wins. */
  readonly settings: readonly ConfigSetting[];
  readonly image: ConfigImage | undefined;
  /** That of its own file, if a Kustomization gives it another. */
  readonly replacedImage?: ConfigImage | undefined;
  readonly environment: Environment;
  readonly commands: readonly SideCommand[];
  /** The paths that its probes request over HTTP. */
  readonly probes: readonly string[];
  readonly choices: ConfigChoices;
  /** As the tag of the image says; it can be newer than the model. */
  readonly release: string | undefined;
  readonly name: string | undefined;
  /** Paths on the host, also for a container. */
  readonly dataDir: string | undefined;
  readonly walDir: string | undefined;
  readonly tls: TlsFiles;
  readonly peerTls: TlsFiles;
  readonly clientUrls: readonly string[];
  /** JSON has no text of a file. */
  readonly toJSON: () => object;
}

/** What a reader finds about one member. */
export interface Contents extends Environment {
  readonly settings: readonly ConfigSetting[];
  readonly image?: ConfigImage | undefined;
  /** If not the image names it. */
  readonly release?: string | undefined;
  readonly runner?: Runner | undefined;
  /** As it is written. */
  readonly replicas?: string | undefined;
  /** The path on the host for one that etcd sees. Undefined: it is not on the host. */
  readonly onHost?: (path: string) => string | undefined;
  /** How etcd finds files, if not as its starter does. */
  readonly around?: Surroundings;
}

/** What a reader may ask for, and tell, while it reads one member. */
export interface Surroundings {
  /** A file that another one names. Undefined: it is not here. */
  find(form: ConfigForm, path: string, namedAt: Place): ConfigFile | undefined;
  /** The same for a file without which the member does not start. Throws InputError. */
  require(form: ConfigForm, path: string, namedAt: Place): ConfigFile;
  unread(one: Unread): void;
  runs(command: SideCommand): void;
}

/** `etcd.env: line 7`. */
export const placeOf = ({path, line}: Place): string => `${path}: line ${line}`;
