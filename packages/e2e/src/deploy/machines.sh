#!/bin/bash
# Usage: machines.sh DEBIAN_ROOT REGISTRY_URL ADDRESS...
# Boots one machine per address with systemd-nspawn, in a sandbox. Root on each can log in to all others with SSH.
set -euo pipefail
debian=$1 registry=$2
machines=/var/lib/machines npm_cache=/var/cache/npm

# What all machines have in common, as a layer above Debian.
create_template() {
  local template=$machines/template
  mkdir -p $template/{etc,root/.ssh} $npm_cache
  echo '127.0.0.1 localhost' >$template/etc/hosts
  ssh-keygen -q -t ed25519 -N '' -f $template/root/.ssh/id_ed25519
  cp $template/root/.ssh/{id_ed25519.pub,authorized_keys}
  printf '%s\n' 'StrictHostKeyChecking no' 'LogLevel error' 'KexAlgorithms curve25519-sha256' \
    >$template/root/.ssh/config
  printf '%s\n' "registry=$(npm config get registry)" "@conclave:registry=$registry" \
    {audit,fund,update-notifier}=false prefer-offline=true >$template/root/.npmrc
  if [ -n "${NODE_EXTRA_CA_CERTS:-}" ]; then
    cp "$NODE_EXTRA_CA_CERTS" $template/root/registry.crt
    echo cafile=/root/registry.crt >>$template/root/.npmrc
  fi
}

create_network() {
  ip link add lan up type bridge
  ip address add 10.0.0.254/24 dev lan
  echo 1 >/proc/sys/net/ipv4/ip_forward
  iptables --table nat --append POSTROUTING --out-interface tap0 --jump MASQUERADE
}

boot() {
  local address=$1 name=host-${1##*.}
  ip netns add "$name"
  ip link add "$name" up master lan type veth peer name eth0 netns "$name"
  ip -netns "$name" -batch - <<<"address add $address/24 dev eth0
    link set lo up
    link set eth0 up
    route add default via 10.0.0.254"

  local folder=$machines/$address
  mkdir -p "$folder"/{root,upper,work}
  mount -t overlay -o "lowerdir=$machines/template:$debian,upperdir=$folder/upper,workdir=$folder/work" \
    overlay "$folder/root"
  tr -d - </proc/sys/kernel/random/uuid >"$folder/root/etc/machine-id"

  # Each systemd needs a cgroup of its own, in the hierarchies that it manages.
  for hierarchy in /sys/fs/cgroup{,/systemd,/unified}; do
    [ -e "$hierarchy/cgroup.procs" ] || continue
    mkdir "$hierarchy/$name"
    echo $BASHPID >"$hierarchy/$name/cgroup.procs"
  done
  # Exit code 133 asks for a reboot.
  until systemd-nspawn --boot --quiet --directory "$folder/root" --machine "$name" --register no --keep-unit \
    --network-namespace-path "/run/netns/$name" --resolv-conf copy-host --link-journal no --console pipe \
    --bind $npm_cache:/root/.npm; do
    [ $? = 133 ]
  done
}

create_template
create_network
echo 'the network is up'
for address in "${@:3}"; do boot "$address" </dev/null & done
wait
