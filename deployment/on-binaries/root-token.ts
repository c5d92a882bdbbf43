// deployment/on-binaries/root-token.ts: how our clients are root on data whose passwords are not known. The
// members verify JWTs with a key of etcdsim, so the stored users stay as they are. Every release from 3.2 on has RS256.
import {createPublicKey, type KeyObject} from 'node:crypto';
import type {FileImage} from '../../base/env/file-image.ts';
import {derivedKey, signatureOf} from '../../cluster/engines/binary/x509/derived-key.ts';
import {authRevisionIn} from './auth-revision.ts';

export const ROOT_NOTE = 'Our clients were root by a JWT, so --auth-token was replaced. Your users were not changed.';

const key = (): KeyObject => derivedKey(2048, 'root');

/**
 * For the member with this database. A read needs exactly the revision of its users, and other calls take any later one.
 * etcd: EtcdServer.doSerialize, authStore.isOpPermitted.
 */
export function rootToken(database: FileImage | undefined): string {
  const revision = (database && authRevisionIn(database)) ?? Number.MAX_SAFE_INTEGER;
  const message = [
    {alg: 'RS256', typ: 'JWT'},
    {username: 'root', revision},
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${message}.${Buffer.from(signatureOf(Buffer.from(message), 'sha256', key())).toString('base64url')}`;
}

/** The value of --auth-token. `store` puts a file on the member's machine, and returns its path. */
export function rootTokenFlag(store: (name: string, bytes: Uint8Array) => string): string {
  const publicKey = store('jwt.pub', Buffer.from(createPublicKey(key()).export({type: 'spki', format: 'pem'})));
  const privateKey = store('jwt.key', Buffer.from(key().export({type: 'pkcs1', format: 'pem'})));
  return `jwt,pub-key=${publicKey},priv-key=${privateKey},sign-method=RS256`;
}
