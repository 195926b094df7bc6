apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDomain: cluster.local
clusterDNS: [10.0.2.100]
resolvConf: /etc/kubernetes/upstream.conf
# Only the sandbox can reach the kubelet.
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
# Take the host as it is.
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: 4096
# The host's disk may be nearly full, and no image can be pulled again.
evictionHard: { memory.available: 100Mi }
imageGCHighThresholdPercent: 100
