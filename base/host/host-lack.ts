// base/host/host-lack.ts: errors that show a lack of memory or room on this computer. They are no defect of etcdsim,
// wherever they occur.
import {HostLimit, InputError} from '../input-error.ts';
import {printable} from '../printable.ts';
import {reasonOf} from './file-failure.ts';

export const MORE_MEMORY = 'free some, raise the limit of the process or container, or use a larger computer';

/** V8 gives these errors no code. */
const NO_MEMORY =
  /^(Array buffer allocation failed|Failed to allocate memory|WebAssembly.*(Out of|not allocate) memory)/;
const NO_ROOM = ['ENOSPC', 'EDQUOT', 'EFBIG'];

export function isLackOfMemory(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const {code, syscall} = error as NodeJS.ErrnoException;
  return NO_MEMORY.test(error.message) || code === 'Z_MEM_ERROR' || (code === 'ENOMEM' && syscall !== undefined);
}

/** The message for the user, if the error or its cause is such a lack. */
export function hostLackIn(error: unknown): HostLimit | undefined {
  if (!(error instanceof Error)) return undefined;
  if (error instanceof HostLimit) return error;
  if (isLackOfMemory(error)) return new HostLimit(`there is not enough memory for these inputs; ${MORE_MEMORY}`);
  // The faults of a simulated disk have the same codes, but no system call.
  const {code = '', syscall, path} = error as NodeJS.ErrnoException;
  if (syscall === undefined) return hostLackIn(error.cause);
  const place = path === undefined ? 'a file' : printable(path);
  if (NO_ROOM.includes(code))
    return new HostLimit(
      `cannot write ${place}: ${reasonOf(error)}; make room, or choose another folder for the output or in TMPDIR`,
    );
  if (code === 'EMFILE') return new HostLimit(`cannot open ${place}: too many files are open; raise \`ulimit -n\``);
  return undefined;
}

/** Undefined: the error is a defect of etcdsim, and neither a mistake of the user nor a lack of this computer. */
export const inputErrorIn = (error: unknown): InputError | undefined =>
  error instanceof InputError ? error : hostLackIn(error);
