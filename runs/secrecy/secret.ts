// runs/secrecy/secret.ts: the one secret of a public repository. It is an identity of age (https://age-encryption.org), so
// its owners need no tool of ours to read what a campaign has encrypted. The seeds, and the names and hashes of withheld
// causes, are derived from it too. A campaign stores only its fingerprint.
import {createHmac} from 'node:crypto';
import {InputError} from '../../base/input-error.ts';
import type {Variables} from './visibility.ts';

const SECRET = 'ETCDSIM_SECRET';

const IDENTITY = /^AGE-SECRET-KEY-[A-Z0-9-]+$/m;

export class Secret {
  private readonly identity: string;

  private constructor(identity: string) {
    this.identity = identity;
  }

  /** Takes the whole file of age-keygen, or its last line. Undefined: there is none, as in the job of a fork. Throws InputError. */
  static in(env: Variables): Secret | undefined {
    const text = env[SECRET]?.trim().replaceAll('\r', '');
    if (!text) return undefined;
    const [identity] = IDENTITY.exec(text) ?? [];
    if (identity === undefined)
      throw new InputError(
        `${SECRET}: is no key of age; give it the last line of the file that age-keygen has written, and not its path`,
      );
    return new Secret(identity);
  }

  /** The secret of a campaign that has this fingerprint. Throws InputError. */
  static of(fingerprint: string, env: Variables = process.env): Secret {
    const secret = Secret.in(env);
    if (secret?.fingerprint !== fingerprint)
      throw new InputError(`${SECRET}: this campaign needs the secret with which it was started`);
    return secret;
  }

  get fingerprint(): string {
    return this.hash('fingerprint').toString('hex', 0, 8);
  }

  /** The seed that a run really gets. One that is published says nothing about the others. */
  seedOf(scenario: string, seed: number): number {
    return Number(this.hash(`seed ${scenario} ${seed}`).readBigUInt64BE() >> 11n);
  }

  /** Tells causes apart from night to night. A plain hash would not do, because there are few possible names. */
  aliasOf(name: string): string {
    return this.hash(`name ${name}`).toString('hex', 0, 4);
  }

  /** In place of a plain hash in an accept file, which anyone could compare with those of all rules. */
  keyed(hash: string): string {
    return this.hash(`accept ${hash}`).toString('hex');
  }

  /** Throws InputError if the key is damaged. */
  async encrypt(text: string): Promise<Uint8Array> {
    const age = await import('age-encryption');
    const recipient = await age.identityToRecipient(this.identity).catch(() => {
      throw new InputError(`${SECRET}: the key is damaged; give it the output of age-keygen`);
    });
    const encrypter = new age.Encrypter();
    encrypter.addRecipient(recipient);
    return encrypter.encrypt(text);
  }

  /** Throws InputError if another key has encrypted it. */
  async decrypt(bytes: Uint8Array): Promise<string> {
    const decrypter = new (await import('age-encryption')).Decrypter();
    decrypter.addIdentity(this.identity);
    return decrypter.decrypt(bytes, 'text').catch(() => {
      throw new InputError(`${SECRET}: this key does not open the record`);
    });
  }

  private hash(text: string): Buffer {
    return createHmac('sha256', this.identity).update(text).digest();
  }
}
