apiVersion: v2
name: conclave
description: Safe locks, unique leaders and live configuration, on a Raft cluster of three or five members
type: application
version: 1.0.0-rc.5
appVersion: 1.0.0-rc.5
kubeVersion: '>=1.30.0-0'
keywords: [lock, leader-election, configuration, raft]
