#!/bin/bash
# Usage: debian-root.sh ROOT bootstrap NODE_PREFIX
#        debian-root.sh ROOT extend BASE_ROOT PACKAGE...
# Creates ROOT unless it exists. See debian-root.ts.
set -euo pipefail
root=$1 partial=$1.partial

bootstrap() {
  mkdir -p "$partial/etc/dpkg/dpkg.cfg.d"
  printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/doc/*' 'path-exclude=/usr/share/locale/*' \
    >"$partial/etc/dpkg/dpkg.cfg.d/slim"
  debootstrap --variant=minbase bookworm "$partial"

  # conda-forge's Node.js brings its own OpenSSL and C++ library, which Debian's programs must not find.
  local node=$partial/usr/local/lib/nodejs npm=$partial/usr/local/lib/node_modules/npm
  mkdir -p "$node/bin" "$node/lib" "$(dirname "$npm")"
  cp "$1/bin/node" "$node/bin"
  cp -a "$1"/lib/*.so* "$node/lib"
  # OpenSSL would look for its configuration in NODE_PREFIX, which may be under /root. Slashes keep the path's length.
  LC_ALL=C sed -i "s#$1/ssl#$(printf "%${#1}s" /usr/lib | tr ' ' /)/ssl#g" "$node/lib/libcrypto.so.3"
  cp -a "$1/lib/node_modules/npm" "$npm"
  echo prefix=/usr/local >"$npm/npmrc"
  ln -s ../lib/nodejs/bin/node "$partial/usr/local/bin/node"
  ln -s ../lib/node_modules/npm/bin/npm-cli.js "$partial/usr/local/bin/npm"
  ln -s ../lib/node_modules/npm/bin/npx-cli.js "$partial/usr/local/bin/npx"
}

extend() {
  cp -a "$1" "$partial"
  cp /etc/resolv.conf "$partial/etc/resolv.conf"
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$partial/usr/sbin/policy-rc.d"
  mount -t proc -o ro proc "$partial/proc"
  chroot "$partial" apt-get update -q
  DEBIAN_FRONTEND=noninteractive chroot "$partial" apt-get install -q -y --no-install-recommends "${@:2}"
  umount "$partial/proc"
  rm "$partial/usr/sbin/policy-rc.d"
}

[ ! -e "$root" ] || exit 0
rm -rf "$partial"
"${@:2}"
rm -rf "$partial"/var/cache/apt/{*.bin,archives/*.deb} "$partial"/var/lib/apt/lists/* "$partial"/usr/share/{doc,locale}/*
truncate --size=0 "$partial"/etc/{hostname,resolv.conf}
mv "$partial" "$root"
