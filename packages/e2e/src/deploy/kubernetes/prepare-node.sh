#!/bin/bash
# Prepares a sandbox to be a node: credentials, the pod network, the pause image and volumes.
set -euo pipefail
readonly node_address=10.0.2.100 volume_count=20

# All components share one certificate and one user.
mkdir -p /etc/kubernetes
openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=kubernetes -addext subjectAltName=IP:127.0.0.1 \
  -keyout /etc/kubernetes/tls.key -out /etc/kubernetes/tls.crt
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >/etc/kubernetes/tokens.csv
install -D -m 600 /dev/stdin ~/.kube/config <<END
clusters:
  - { name: test, cluster: { server: 'https://127.0.0.1:6443', certificate-authority: /etc/kubernetes/tls.crt } }
users: [{ name: admin, user: { token: '$token' } }]
contexts: [{ name: test, context: { cluster: test, user: admin } }]
current-context: test
END
ln -s ~/.kube/config /etc/kubernetes/admin.conf

# The kubelet refuses to start unless these kernel settings have its values. They are the host's, so it gets copies.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  copy=$(mktemp -p /run)
  echo "${setting#*=}" >"$copy"
  mount --bind "$copy" "/proc/sys/${setting%=*}"
done

rm -rf /etc/cni
install -D -m 644 /dev/stdin /etc/cni/net.d/pods.conflist <<END
{
  "cniVersion": "1.0.0",
  "name": "pods",
  "plugins": [
    { "type": "bridge", "isDefaultGateway": true, "ipMasq": true, "hairpinMode": true,
      "ipam": { "type": "host-local", "subnet": "10.244.0.0/24" } }
  ]
}
END
cp /etc/resolv.conf /etc/kubernetes/upstream.conf
printf 'nameserver %s\nsearch cluster.local\noptions ndots:5\n' $node_address >/etc/resolv.conf

# The pause image holds only Debian's static catatonit.
cd "$(mktemp -d -p /run)"
tar -cf layer.tar -C "$(dirname "$(realpath "$(command -v catatonit)")")" catatonit
cat >config.json <<END
{
  "os": "linux",
  "architecture": "$(dpkg --print-architecture)",
  "config": { "Entrypoint": ["/catatonit", "-P"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d ' ' -f 1)"] }
}
END
echo '[{ "Config": "config.json", "RepoTags": ["localhost/pause:test"], "Layers": ["layer.tar"] }]' >manifest.json
tar -cf /run/pause.tar ./*

# No volume is used twice. Each starts like a new ext4 file system: owned by root, with lost+found.
exec >/run/volumes.yaml
cat <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: 'true' } }
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
for i in $(seq $volume_count); do
  install -d -m 700 "/var/lib/volumes/$i/lost+found"
  cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$i }
spec:
  storageClassName: local
  capacity: { storage: 100Gi }
  accessModes: [ReadWriteOnce]
  local: { path: /var/lib/volumes/$i }
  nodeAffinity:
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] }
END
done
