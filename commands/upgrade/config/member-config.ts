// commands/upgrade/config/member-config.ts: the configuration of one member, whatever form its operator keeps it in.

export type ConfigForm = 'static-pod' | 'config-file' | 'environment' | 'systemd-unit' | 'command-line';

/** How etcd gets a setting: on its command line, in its environment, or in its configuration file. Each has its own rules. */
export type Source = 'flag' | 'variable' | 'key';

/** Where something is in the text of a file. */
export interface Span {
  readonly start: number;
  readonly end: number;
  /** `word`: of a shell or of systemd; `line`: of an environment file; `item`: of a YAML list or object. */
  readonly style: 'word' | 'line' | 'item';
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
}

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
  readonly span: Span | undefined;
}

/** `path`, `form` and `text` are those of the file that starts the member. */
export interface MemberConfig extends ConfigFile {
  /** That file, and those that it names: environment files, etcd's configuration file. */
  readonly files: readonly ConfigFile[];
  /** Files that it names, that need not exist, and that were not found. */
  readonly missingFiles: readonly string[];
  /** Of all files, in the order in which they count: the last one wins. */
  readonly settings: readonly ConfigSetting[];
  readonly image: ConfigImage | undefined;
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

/** What a reader finds in one file. */
export interface Contents {
  readonly settings: readonly ConfigSetting[];
  readonly image?: ConfigImage | undefined;
  /** The path on the host for one that etcd sees. */
  readonly onHost?: (path: string) => string;
}

export const lineAt = (text: string, offset: number): number => text.slice(0, offset).split('\n').length;

/** `etcd.env: line 7`. */
export const placeOf = ({path, line}: Pick<ConfigSetting, 'path' | 'line'>): string => `${path}: line ${line}`;
