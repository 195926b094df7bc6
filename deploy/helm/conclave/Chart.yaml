apiVersion: v2
name: conclave
description: Safe locks, unique leaders and live configuration, on a Raft cluster of three or five members
type: application
version: 1.0.0-rc.6
appVersion: 1.0.0-rc.6
# Earlier versions ignore minReadySeconds for pods that start in parallel (kubernetes#119234).
kubeVersion: '>=1.34.0-0'
keywords: [lock, leader-election, configuration, raft]
