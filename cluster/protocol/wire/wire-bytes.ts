// cluster/protocol/wire/wire-bytes.ts: messages that are passed to a real etcd, and from it, as bytes. Our codecs skip fields that are not in
// their tables; a comparison must see those too. Who sends bytes gets bytes.

const bytesOfMessage = new WeakMap<object, Uint8Array>();

/** A message of which only the bytes are known. */
export function bytesMessage(bytes: Uint8Array): object {
  const message = {};
  bytesOfMessage.set(message, bytes);
  return message;
}

const originals = new WeakMap<object, Uint8Array>();

/** The message was decoded from these bytes. They are passed on in its place, with the fields that our codecs skip. */
export function withOriginal(message: object, bytes: Uint8Array): object {
  originals.set(message, bytes);
  return message;
}

export const originalOf = (message: object): Uint8Array | undefined => originals.get(message);

/** Undefined for a message with fields. */
export const bytesOf = (message: object): Uint8Array | undefined => bytesOfMessage.get(message);
