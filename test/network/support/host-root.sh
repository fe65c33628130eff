#!/bin/sh
# Gives a new host a root file system in memory, with the system's programs and nothing else. $1: the host's name.
set -eu
mount -t tmpfs -o mode=755 root /mnt
cd /mnt
mkdir -p etc/cni/net.d proc tmp var/lib var/log old
for dir in usr bin sbin lib lib64 dev sys run/sandbox etc/alternatives; do
  if [ -e "/$dir" ]; then mkdir -p "$dir" && mount --rbind "/$dir" "$dir"; fi
done
ln -s ../run var/run
mount -t proc proc proc
echo '127.0.0.1 localhost' >etc/hosts
echo 'nameserver 127.0.0.1' >etc/resolv.conf
echo 'root:x:0:0::/:/bin/sh' >etc/passwd
printf 'tcp 6\nudp 17\n' >etc/protocols
pivot_root . old
umount -l /old
mount --make-rshared /
hostname "$1"
ip link set lo up
echo 1 >/proc/sys/net/ipv4/ip_forward
# KubeSpan's policy rule. Any such rule makes the kernel keep its local and main routing tables apart.
for family in -4 -6; do ip $family rule add pref 32500 fwmark 0x40/0x60 lookup 180; done
