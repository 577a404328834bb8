#!/bin/bash
# Usage: build-guest.sh FOLDER NODE
# Writes the guest's disk, kernel and initrd, and the files of a stand-in for the image node:26-slim.
# NODE is the program of Node.js for both. Needs root, debootstrap, mke2fs and micromamba.
set -euo pipefail

# debootstrap mounts /proc. In a namespace of its own, the host never sees that.
if [ $$ != 1 ]; then exec unshare --mount --pid --fork --kill-child "$0" "$@"; fi

folder=$1 node=$2
root=$folder/root
export DEBIAN_FRONTEND=noninteractive
install_packages() { chroot "$root" apt-get install --yes --quiet --no-install-recommends "$@"; }

rm -rf "$folder"
mkdir -p "$folder"
debootstrap --variant=minbase --include=libatomic1 trixie "$root"
# No package may start its service on the host.
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
install "$node" "$root/usr/local/bin/node"
npm install --global --ignore-scripts --prefix "$root/usr/local" npm@11
chroot "$root" useradd --uid 1000 --create-home node
chroot "$root" apt-get update --quiet
chroot "$root" apt-get clean

# The image's only source of Debian packages is a folder with tini, which the Containerfile installs.
base=$folder/base
cp --archive "$root" "$base"
mkdir "$base/packages"
chroot "$base" sh -ec 'cd /packages && apt-get download tini
  apt-cache show --no-all-versions tini | sed "s,^Filename: .*,Filename: $(ls ./*.deb)," >Packages'
echo 'deb [trusted=yes] file:/packages ./' >"$base/etc/apt/sources.list"
rm -r "$base"/var/lib/apt/lists/* "$base"/usr/share/{doc,locale,man}
tar --create --file "$folder/base.tar" --directory "$base" .

mount --types proc proc "$root/proc"
install_packages linux-image-cloud-amd64 systemd-sysv udev dbus apparmor iproute2 iptables \
  docker.io docker-cli docker-buildx docker-compose containernetworking-plugins catatonit \
  conntrack curl openssl redis-tools
chroot "$root" apt-get clean
umount "$root/proc"

micromamba create --yes --quiet --prefix "$folder/conda" --channel conda-forge --override-channels \
  kubernetes-{server,node,client}=1.34 kubernetes-helm=4.2 etcd=3.4 coredns
install "$folder"/conda/bin/{kube{-apiserver,-controller-manager,-scheduler,-proxy,let,ctl},helm,etcd,coredns} \
  "$root/usr/local/bin"

install "$(dirname "$0")/agent.sh" "$root/usr/local/bin/agent"
cat >"$root/etc/systemd/system/agent.service" <<'UNIT'
[Unit]
After=docker.service
[Service]
Environment=HOME=/root
ExecStart=/usr/local/bin/agent
[Install]
WantedBy=multi-user.target
UNIT
chroot "$root" systemctl enable agent
echo guest >"$root/etc/hostname"
echo '127.0.0.1 localhost guest' >"$root/etc/hosts"
: >"$root/etc/resolv.conf"

cp "$root"/boot/vmlinuz-* "$folder/kernel"
cp "$root"/boot/initrd.img-* "$folder/initrd"
mke2fs -q -t ext4 -d "$root" "$folder/disk.new" 24G
rm -r "$root" "$base" "$folder/conda"
# The disk gets its name last, so that an interrupted build is repeated.
mv "$folder/disk.new" "$folder/disk"
