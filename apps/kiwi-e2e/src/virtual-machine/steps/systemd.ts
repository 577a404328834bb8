import { equal } from 'node:assert/strict';
import type { Guest } from '../machine/guest.ts';
import { findLeader, untilReady } from './probes.ts';
import { sourceOf } from './releases.ts';
import type { Release } from './releases.ts';
import { slowTimers } from './slow-timers.ts';
import { Writer } from './writer.ts';

/** The first has the real unit. The others stand for two more hosts, and have renamed copies. */
const units = ['kiwi', 'kiwi2', 'kiwi3'];
const addresses = ['10.0.0.1:7379', '10.0.0.2:7379', '10.0.0.3:7379'];

/** Three members run by the steps of the manual, through an upgrade, a crash and a lost disk. */
export async function systemd(guest: Guest): Promise<void> {
  const timers = Object.entries(slowTimers).map(([key, value]) => `${key} = ${value}\\n`);
  await install(guest, 'previous');
  await guest.run(`mkdir -p /etc/kiwi
    printenv | grep ^KIWI_ | install --mode=600 /dev/stdin /etc/kiwi/environment
    install --directory --owner=kiwi --group=kiwi /mnt/backup/kiwi
    cp ${sourceOf('previous')}/deploy/systemd/kiwi.conf /etc/kiwi
    printf '${timers.join('')}[backup]\\ntarget = "/mnt/backup/kiwi"\\n' >>/etc/kiwi/kiwi.conf
    for id in 2 3; do
      sed "/^binding/s/10.0.0.1/10.0.0.$id/; s/^node_id = 1/node_id = $id/; s,lib/kiwi,&$id," \
        /etc/kiwi/kiwi.conf >/etc/kiwi/kiwi$id.conf
    done
    for id in 1 2 3; do ip address replace 10.0.0.$id/32 dev lo; done
    systemctl start ${units.join(' ')}`);
  const writer = new Writer(guest, addresses);
  await writer.start();

  await install(guest, 'present');
  // The changelog's step for a file of 1.4.
  await guest.run("sed -i '/^bootstrap/d' /etc/kiwi/kiwi*.conf");
  for (const unit of units) {
    await guest.run(`systemctl restart ${unit}`);
    await untilReady(guest, ...addresses);
  }
  await writer.expectAllWrites();

  const leader = units[await findLeader(guest, addresses)] as string;
  await guest.run(`systemctl kill --signal=KILL ${leader}`);
  await writer.expectAllWrites();
  equal(await guest.run(`systemctl show --value --property=NRestarts ${leader}`), '1');

  await guest.run('systemctl stop kiwi && rm -r /var/lib/kiwi && systemctl start kiwi');
  await untilReady(guest, ...addresses);
  await writer.expectAllWrites();

  await guest.run('systemctl reload kiwi');
  await guest.until('journalctl --unit=kiwi --grep=log_settings_reloaded');

  await writer.stop();
  await guest.until('kiwi backup --config /etc/kiwi/kiwi.conf');
  await guest.run(`systemctl start kiwi-verify && systemctl stop ${units.join(' ')}`);
  for (const unit of units) {
    equal(await guest.run(`systemctl show --value --property=Result ${unit}`), 'success');
  }
}

async function install(guest: Guest, release: Release): Promise<void> {
  await guest.run(`cd ${sourceOf(release)}
    npm install --global --ignore-scripts ./dist/packages/kiwi-*.tgz
    install -D --mode=644 deploy/systemd/kiwi.sysusers /etc/sysusers.d/kiwi.conf
    systemd-sysusers
    cp deploy/systemd/*.service /etc/systemd/system
    for id in 2 3; do
      sed "s,lib/kiwi,&$id,; s/^StateDirectory=kiwi/&$id/; s/kiwi.conf/kiwi$id.conf/" \
        deploy/systemd/kiwi.service >/etc/systemd/system/kiwi$id.service
    done
    systemctl daemon-reload`);
}
