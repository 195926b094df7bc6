#!/bin/bash
# Usage: sandbox.sh STATE CGROUP...
# Runs as process 1 of a sandbox's new namespaces, and sets them up. Private files go into STATE. See sandbox.ts.
set -euo pipefail
state=$1

if [ $# -gt 1 ]; then
  for cgroup in "${@:2}"; do echo $$ >"$cgroup/cgroup.procs"; done
  exec unshare --cgroup bash "$0" "$state"
fi

# The old /proc still has the host's view of this process.
read -r host_pid _ </proc/self/stat
mount -t proc proc /proc
for folder in /proc/sys/{kernel,vm,fs}; do mount --bind -o ro "$folder" "$folder"; done

# Mount the cgroups again, so that their root is the sandbox's own.
hierarchies=$(awk '$3 ~ /^cgroup2?$/ && $2 ~ "^/sys/fs/cgroup" { print $2, $3, $4 }' /proc/mounts)
aliases=$(find /sys/fs/cgroup -maxdepth 1 -type l -printf '%l %p\n')
umount --lazy /sys
mount -t sysfs -o ro sysfs /sys
[[ $hierarchies == '/sys/fs/cgroup '* ]] || mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup
while read -r folder type options; do
  mkdir -p "$folder"
  mount -t "$type" -o "$options" "$type" "$folder"
done <<<"$hierarchies"
xargs --no-run-if-empty --max-lines=1 ln -s <<<"$aliases"
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  # In cgroup v2, only a cgroup without processes can pass controllers on to its children.
  mkdir /sys/fs/cgroup/init
  echo $$ >/sys/fs/cgroup/init/cgroup.procs
  sed -E 's/\w+/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
fi

for folder in /etc /opt /usr/libexec /usr/local; do
  mkdir -p "$state"/{upper,work}$folder
  mount -t overlay -o "lowerdir=$folder,upperdir=$state/upper$folder,workdir=$state/work$folder" overlay $folder
done
# Container runtimes need a real file system for their own overlays.
for folder in /var/{cache,lib,log,tmp}; do
  mkdir -p "$state$folder"
  chmod --reference="$folder" "$state$folder"
  mount --bind "$state$folder" "$folder"
done
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs tmpfs /dev/shm
mount --make-rshared /

hostname sandbox
rm -f /etc/resolv.conf /etc/hosts
echo 'nameserver 10.0.2.3' >/etc/resolv.conf
printf '127.0.0.1 localhost\n10.0.2.100 sandbox\n' >/etc/hosts

echo "process 1 is $host_pid"
exec catatonit -P
