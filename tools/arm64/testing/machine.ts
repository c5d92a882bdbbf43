// tools/arm64/testing/machine.ts: runs a shell script in an emulated arm64 computer, whose parts .ci/install-arm64-machine
// installs. It has no network. As on most desktops, the user is not root, and Yama lets a process trace only its children.
import {execFile, execFileSync} from 'node:child_process';
import {appendFileSync, copyFileSync, cpSync, mkdirSync, mkdtempDisposableSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {promisify} from 'node:util';

export interface Machine {
  /** As QEMU names it. */
  readonly cpu: string;
  /** A file in the folder of the parts. */
  readonly kernel: string;
}

/** Armv8.0 without any of the later features, and Linux 6.1 with pages of 4 kB. */
export const OLD_MACHINE: Machine = {cpu: 'cortex-a72', kernel: 'kernel-4k'};
/** Each feature that QEMU has, and Linux 6.12 with pages of 16 kB. The standard algorithm of signatures is slow to emulate. */
export const NEW_MACHINE: Machine = {cpu: 'max,pauth-impdef=on', kernel: 'kernel-16k'};

export interface Task {
  /** Files and folders of this computer, by their names in the user's folder, /work. */
  readonly files: Readonly<Record<string, string>>;
  /** What it writes to the folder `out` there is copied back. */
  readonly script: string;
  /** Where that copy is made. */
  readonly out: string;
}

const RESULT = 'result of the script:';
const INIT = `#!/bin/busybox sh
/bin/busybox --install -s /bin
mkdir -p /proc /dev /tmp /work/out
mount -t proc proc /proc
mount -t devtmpfs dev /dev
chmod 755 / && chmod 1777 /tmp && chown -R 1000:1000 /work
echo 'user:x:1000:1000::/work:/bin/sh' >/etc/passwd
echo 'user:x:1000:' >/etc/group
ip link set lo up
echo 1 >/proc/sys/kernel/yama/ptrace_scope && su - user -c 'sh -e /script' </dev/null
echo "${RESULT} $?"
tar -cz -C /work/out . | base64
echo '${RESULT} end'
poweroff -f
`;

/** The kernel unpacks archives that follow each other into one file system. */
function writeImage(parts: string, {files, script}: Task, folder: string): string {
  const [root, image] = [join(folder, 'root'), join(folder, 'image')];
  mkdirSync(join(root, 'work'), {recursive: true});
  for (const [name, path] of Object.entries(files))
    cpSync(path, join(root, 'work', name), {recursive: true, verbatimSymlinks: true});
  writeFileSync(join(root, 'init'), INIT, {mode: 0o755});
  writeFileSync(join(root, 'script'), script);
  copyFileSync(join(parts, 'system.cpio'), image);
  appendFileSync(
    image,
    execFileSync('sh', ['-c', 'find . | cpio --quiet -o -H newc'], {cwd: root, maxBuffer: 2 ** 31}),
  );
  return image;
}

/** Returns what the script has printed. Throws if it fails. `parts`: see findArm64Machine(). */
export async function runInMachine(
  parts: string,
  {cpu, kernel}: Machine,
  task: Task,
  signal?: AbortSignal,
): Promise<string> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-arm64-'));
  const folder = temporary.path;
  const hardware = ['-machine', 'virt', '-cpu', cpu, '-m', '6G', '-nic', 'none', '-nodefaults', '-no-reboot'];
  const boot = ['-kernel', join(parts, kernel), '-initrd', writeImage(parts, task, folder)];
  const console = ['-display', 'none', '-serial', 'stdio', '-append', 'quiet loglevel=1 panic=-1 mitigations=off'];
  const {stdout} = await promisify(execFile)('qemu-system-aarch64', [...hardware, ...boot, ...console], {
    maxBuffer: 2 ** 28,
    ...(signal && {signal}),
  });
  const [printed = '', result = ''] = stdout.replaceAll('\r', '').split(RESULT);
  const [status, ...archive] = result.trim().split('\n');
  mkdirSync(task.out, {recursive: true});
  if (archive.length > 0)
    execFileSync('tar', ['-xz', '-C', task.out], {input: Buffer.from(archive.join(''), 'base64')});
  if (status !== '0') throw new Error(`on ${cpu}, the script has failed after this output:\n${printed}`);
  return printed;
}
