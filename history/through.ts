// history/through.ts: the intermediaries, which are the programs of etcd that can stand between callers and members.

/** `clientv3` is etcd's Go client, in the program of `driver/`. The others are commands of the binary `etcd`. */
export const INTERMEDIARIES = ['clientv3', 'grpc-proxy', 'gateway'] as const;

/** It is also the name of its machine. */
export type IntermediaryName = (typeof INTERMEDIARIES)[number];

export const isIntermediary = (name: string | undefined): name is IntermediaryName =>
  INTERMEDIARIES.some((one) => one === name);

/** What the driver's flag `package` can name. `stm` is part of the package concurrency. */
export const CLIENT_PACKAGES = ['namespace', 'ordering', 'kubernetes', 'cache', 'leasing', 'stm', 'naming'] as const;
export type ClientPackage = (typeof CLIENT_PACKAGES)[number];

/** An intermediary that the search must use, with the package of the client if that matters. */
export interface IntermediaryChoice {
  readonly program: IntermediaryName;
  readonly package?: ClientPackage | undefined;
}

export interface Through {
  readonly program: IntermediaryName;
  /** For its command line, without dashes. */
  readonly flags?: Readonly<Record<string, string>> | undefined;
}
