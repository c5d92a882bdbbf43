// deployment/config/config-text.ts: the text of a user's configuration file.
import {readFileSync, statSync} from 'node:fs';
import {isatty} from 'node:tty';
import {decodeText} from '../../base/decode-text.ts';
import {InputError} from '../../base/input-error.ts';
import {LIMITS} from '../../base/limits.ts';
import type {ConfigFile} from './member-config.ts';

export const FORMS =
  'a static pod, a StatefulSet, an EtcdCluster, a Compose file, a systemd unit, an environment file, or the configuration of etcd, k3s, RKE2, Talos or kubeadm. Otherwise, give the command line of a running member, which `ps -ww -o args= -C etcd` prints';

const STANDARD_INPUT = '-';
/** It can be read only once. */
let piped: Buffer | undefined;

function readPiped(): Buffer {
  if (isatty(0)) throw new InputError('--config -: pipe the configuration into etcdsim, or give its file');
  piped ??= readFileSync(0);
  return piped;
}

function readBytes(path: string): Buffer {
  const stats = path === STANDARD_INPUT ? undefined : statSync(path);
  if (stats?.isDirectory() === true)
    throw new InputError(`--config ${path}: is a folder; give ${FORMS}. For data, use --data-dir`);
  if ((stats?.size ?? readPiped().length) > LIMITS.configSize.value)
    throw new InputError(`--config ${path}: is too large for a configuration; give ${FORMS}`);
  return stats === undefined ? readPiped() : readFileSync(path);
}

/** Throws InputError. */
export function readConfigText(path: string): Omit<ConfigFile, 'form'> {
  let bytes: Buffer;
  try {
    bytes = readBytes(path);
  } catch (error) {
    if (error instanceof InputError) throw error;
    const {code} = error as NodeJS.ErrnoException;
    throw new InputError(
      `--config ${path}: ${code === 'ENOENT' ? 'no such file; check the path' : `cannot be read (${code}); give a copy that you can read`}`,
    );
  }
  return {path, text: [...decodeText([bytes], path)].join(''), hasReturns: bytes.includes('\r\n')};
}
