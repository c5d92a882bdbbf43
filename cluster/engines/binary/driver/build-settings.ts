// cluster/engines/binary/driver/build-settings.ts: how a binary of etcd was compiled. Its driver is compiled in the same way, so
// that Go finds the client and gRPC in its build cache, and a race build gets a race driver. Today's GOFLAGS have no
// part in it, because all machines of a campaign must get the same driver.
import {buildInfoOf, buildSetting} from '../../../../sim/linux/executable/go-build.ts';
import {tableOf} from '../../../../sim/linux/executable/go-table.ts';
import {programBytes} from '../../../../sim/linux/executable/program-bytes.ts';
import {HOST} from '../../../../sim/linux/processors/processors.ts';

export interface BuildSettings {
  readonly flags: readonly string[];
  readonly tags: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** Its dependencies came from a vendor folder, for which Go records no checksums. */
  readonly isVendored: boolean;
  /** As in go1.26.8. */
  readonly goVersion: string | undefined;
}

const VARIABLES = ['GOAMD64', 'GOARM64', 'GOEXPERIMENT', 'GOFIPS140'];

export function buildSettingsOf(etcd: string): BuildSettings {
  const bytes = programBytes(etcd);
  // Go quotes a value that contains a space.
  const setting = (name: string): string | undefined => buildSetting(bytes, name)?.replace(/^"(.*)"$/, '$1');
  const gcflags = setting('-gcflags');
  const table = tableOf(etcd);
  const info = table && buildInfoOf(table.file);
  return {
    flags: [
      ...(setting('-race') === 'true' ? ['-race'] : []),
      ...(gcflags === undefined ? [] : [`-gcflags=${gcflags}`]),
    ],
    tags: setting('-tags')?.split(',') ?? [],
    variables: {
      GOOS: 'linux',
      GOARCH: HOST.ofGo,
      CGO_ENABLED: setting('CGO_ENABLED') ?? '0',
      ...Object.fromEntries(VARIABLES.map((name) => [name, setting(name)]).filter(([, value]) => value !== undefined)),
    },
    isVendored: info?.modules.every(({download}) => download === undefined) === true,
    goVersion: info?.goVersion,
  };
}
