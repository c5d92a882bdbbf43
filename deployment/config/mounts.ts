// deployment/config/mounts.ts: the volumes of a container: where its paths are outside, and whether they last.
import {posix} from 'node:path';
import type {ConfigFile, Contents, Surroundings} from './member-config.ts';

export interface Mount {
  /** The path in the container. */
  readonly inside: string;
  /** Undefined: it is a volume, and no path of the host. */
  readonly host?: string | undefined;
  /** The name of a volume or a claim, and the folder of it that is mounted. */
  readonly volume?: string | undefined;
  /** It outlasts the container. */
  readonly isKept: boolean;
  /** A file whose text is in the configuration itself, by its path below the mount. */
  readonly fileAt?: ((path: string) => ConfigFile | undefined) | undefined;
}

/** As in `docker run -v`: a path in the container alone, or `SOURCE:TARGET:OPTIONS`. */
export function mountOf(text: string): Mount {
  const [source = '', target] = text.replace(/\$\{[^}]*\}/g, (whole) => whole.replaceAll(':', '')).split(':');
  return {
    inside: target ?? source,
    host: target !== undefined && /^[/.~$]/.test(source) ? source : undefined,
    volume: target === undefined ? undefined : source,
    isKept: true,
  };
}

/** As in `docker run --tmpfs`. */
export const tmpfsOf = (text: string): Mount => ({inside: text.replace(/:.*/, ''), isKept: false});

/** The volumes of another container can be at any path. */
export const OF_OTHER_CONTAINER: Mount = {inside: '', isKept: true};

export class Mounts {
  private readonly mounts: readonly Mount[];

  constructor(mounts: readonly Mount[]) {
    this.mounts = mounts
      .map((mount) => ({...mount, inside: mount.inside.replace(/\/$/, '')}))
      .sort((a, b) => b.inside.length - a.inside.length);
  }

  private at(path: string): Mount | undefined {
    return this.mounts.find(({inside}) => `${path}/`.startsWith(`${inside}/`));
  }

  private onHost(path: string): string | undefined {
    const mount = this.at(path);
    return mount?.host === undefined ? undefined : posix.join(mount.host, path.slice(mount.inside.length));
  }

  private storageOf(path: string): string | undefined {
    const mount = this.at(path);
    const onVolume = mount?.volume && `${posix.join(mount.volume, path.slice(mount.inside.length))} (a volume)`;
    return this.onHost(path) ?? onVolume;
  }

  get contents(): Pick<Contents, 'onHost' | 'isKept' | 'isMounted' | 'storageOf'> {
    return {
      storageOf: (path) => this.storageOf(path),
      onHost: (path) => this.onHost(path),
      isKept: (path) => this.at(path)?.isKept === true,
      isMounted: (path) => path.startsWith('/') && Boolean(this.at(path)?.inside),
    };
  }

  /** How a program in the container finds files. */
  within(around: Surroundings): Surroundings {
    const ownOrOnHost = (path: string): string => {
      const mount = this.at(path);
      return mount?.fileAt?.(path.slice(mount.inside.length + 1))?.path ?? this.onHost(path) ?? path;
    };
    return {
      find: (form, path, namedAt) => around.find(form, ownOrOnHost(path), namedAt),
      require: (form, path, namedAt) => around.require(form, ownOrOnHost(path), namedAt),
      unread: (one) => around.unread(one),
      runs: (command) => around.runs(command),
    };
  }
}
