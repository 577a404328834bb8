import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { startChild, waitUntil } from '@kiwi/test-cluster';
import { Guest } from './guest.ts';

/**
 * Boots the guest under software emulation, without a network device. It changes neither of its
 * disks, and it ends with this process.
 */
export async function boot(system: string, inputs: string, folder: string): Promise<Guest> {
  const socket = join(folder, 'agent');
  const disk = (file: string) => ['-drive', `file=${file},format=raw,if=virtio,snapshot=on`];
  const options = [
    ['-machine', 'q35'],
    ['-accel', 'tcg,thread=multi,tb-size=1024'],
    // Programs would choose AVX, which QEMU emulates more slowly than what it replaces.
    ['-cpu', 'Westmere'],
    ['-smp', '2'],
    ['-m', '8G'],
    ['-nic', 'none'],
    ['-display', 'none'],
    ['-no-reboot'],
    ['-kernel', join(system, 'kernel')],
    ['-initrd', join(system, 'initrd')],
    ['-append', 'root=/dev/vda rw console=ttyS0 panic=-1 mitigations=off'],
    disk(join(system, 'disk')),
    disk(inputs),
    ['-serial', `file:${join(folder, 'console.log')}`],
    ['-serial', `unix:${socket},server=on`],
  ];
  const qemu = startChild('qemu-system-x86_64', options.flat(), {});
  qemu.stderr.pipe(process.stderr);
  process.once('exit', () => qemu.kill('SIGKILL'));
  const serialPort = await waitUntil('QEMU', async () => {
    const connection = connect(socket);
    await once(connection, 'connect');
    return connection;
  });
  const guest = new Guest(serialPort);
  await guest.booted();
  await guest.run(`mkdir /inputs
    tar --extract --file /dev/vdb --directory /inputs
    mv /inputs/offline/root/.npm{,rc} /root`);
  return guest;
}
