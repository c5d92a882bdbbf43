// explain/repeat/machine-facts.ts: what a run of real binaries could take from the computer, although it should not. If a
// replay differs, the differences between two computers are the first suspects. No fact identifies a computer or a user.
import {closeSync, existsSync, openSync, readFileSync, readSync, realpathSync} from 'node:fs';
import {cpus, release} from 'node:os';
import {dirname, join} from 'node:path';
import {namedFileWith, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {clientOf, engineOf} from '../../history/engine.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {MachineFacts, RunRecord} from '../../history/run-record.ts';
import {listed} from '../../reports/format.ts';

export const TOOLS: readonly string[] = ['etcdctl', 'etcdutl'];
/** An ELF file names its loader in its first page. */
const HEAD_BYTES = 4096;
const LOADER = /\/[\w./-]*\/ld-[\w.-]+\.so[.\d]*(?=\0)/;
const FEATURES_SHOWN = 8;

let ofHost: Pick<MachineFacts, 'processor' | 'features' | 'kernel' | 'node'> | undefined;
const libraries = new Map<string, string>();

const shortHash = (path: string): string | undefined => sha256Of(path)?.slice(0, 16);

const keyOfTool = (tool: string, release: string): string => `${tool} of ${release}`;

/** The beginnings of the hashes of the tools that lay next to a recorded build, by their names. */
export const recordedTools = ({machine}: RunRecord, release: string): Map<string, string> =>
  new Map(
    TOOLS.flatMap((tool) => {
      const hash = machine?.tools[keyOfTool(tool, release)];
      return hash === undefined ? [] : [[tool, hash]];
    }),
  );

/** Of this computer. Undefined: the run has no binary on the virtual clock. */
export function machineFactsFor(run: Pick<RunRecord, 'overrides'>): MachineFacts | undefined {
  const builds = Object.entries(buildsIn(run.overrides ?? []) ?? {});
  if (builds.length === 0) return undefined;
  ofHost ??= {processor: cpus()[0]?.model.trim() ?? '', features: features(), kernel: release(), node: process.version};
  const tools: Record<string, string> = {};
  const client = clientOf(engineOf(run));
  const programs = [client && namedFileWith(client.sha256, client.file)];
  for (const [name, {sha256, file}] of builds) {
    const etcd = namedFileWith(sha256, file);
    programs.push(etcd);
    for (const tool of TOOLS) {
      const hash = etcd && shortHash(join(dirname(etcd), tool));
      if (hash !== undefined) tools[keyOfTool(tool, name)] = hash;
    }
  }
  const libc = programs.map((path) => path && libraryOf(path)).find(Boolean);
  return {...ofHost, tools, ...(libc === undefined ? {} : {libc})};
}

function features(): string {
  const text = existsSync('/proc/cpuinfo') ? readFileSync('/proc/cpuinfo', 'latin1') : '';
  return (/^(?:flags|Features)\s*: (.*)/m.exec(text)?.[1] ?? '').split(' ').sort().join(' ');
}

/** Undefined: the program is linked statically. Distributions patch a version, so the hash is added. */
function libraryOf(program: string): string | undefined {
  const head = Buffer.alloc(HEAD_BYTES);
  const file = openSync(program, 'r');
  readSync(file, head);
  closeSync(file);
  const [named] = LOADER.exec(head.toString('latin1')) ?? [];
  if (named === undefined || !existsSync(named)) return undefined;
  if (!libraries.has(named)) {
    const loader = realpathSync(named);
    const version = /release version (\d+\.\d+)/.exec(readFileSync(loader, 'latin1'))?.[1];
    const hash = shortHash(join(dirname(loader), 'libc.so.6')) ?? shortHash(loader);
    libraries.set(named, version === undefined ? `${hash}` : `glibc ${version}, ${hash}`);
  }
  return libraries.get(named);
}

/** A phrase for each difference. A tool that one side lacks is none: a run that needs it says so itself. */
function differencesBetween(there: MachineFacts, here: MachineFacts): string[] {
  const pairs: [string, string | undefined, string | undefined][] = [
    ...Object.entries(there.tools).map(([name, hash]): [string, string, string | undefined] => [
      name,
      hash,
      here.tools[name],
    ]),
    ['the C library', there.libc, here.libc],
    ['the processor', there.processor, here.processor],
    ['the kernel', there.kernel, here.kernel],
    ['Node', there.node, here.node],
  ];
  const onlyIn = (one: MachineFacts, other: MachineFacts, where: string): string[] => {
    const others = new Set(other.features.split(' '));
    const own = one.features.split(' ').filter((name) => name !== '' && !others.has(name));
    const rest = own.length > FEATURES_SHOWN ? [`${own.length - FEATURES_SHOWN} more features`] : [];
    return own.length === 0
      ? []
      : [`only the processor ${where} has ${listed([...own.slice(0, FEATURES_SHOWN), ...rest])}`];
  };
  return [
    ...pairs.flatMap(([name, was, is]) =>
      was === undefined || is === undefined || was === is ? [] : [`${name} was ${was}, and is ${is} here`],
    ),
    ...onlyIn(there, here, 'there'),
    ...onlyIn(here, there, 'here'),
  ];
}

/** Between the computer that made the record and this one. None if the record does not describe its computer. */
export function machineDifferences(record: RunRecord): string[] {
  const here = record.machine && machineFactsFor(record);
  return record.machine === undefined || here === undefined ? [] : differencesBetween(record.machine, here);
}
