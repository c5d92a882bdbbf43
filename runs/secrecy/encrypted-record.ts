// runs/secrecy/encrypted-record.ts: opens the record of a withheld run. Only the threads that repeat it do so.
import {readFileSync} from 'node:fs';
import {explained} from '../../base/host/file-failure.ts';
import {Secret} from './secret.ts';

export interface EncryptedRecord {
  readonly path: string;
  /** The fingerprint of the campaign's. */
  readonly secret: string;
}

/** Throws InputError. */
export const decryptedText = ({path, secret}: EncryptedRecord): Promise<string> =>
  Secret.of(secret).decrypt(explained(path, 'read', () => readFileSync(path)));
