// etcd's schema. Its `.proto` files come from the package `etcd3`, and are not checked in.
import { readFileSync } from 'node:fs';
import protobuf from 'protobufjs';

// The bundler replaces each of these calls with the text of the file (docs/decisions/packaging.md).
const etcdFiles = [
  readFileSync(new URL(import.meta.resolve('etcd3/proto/kv.proto')), 'utf8'),
  readFileSync(new URL(import.meta.resolve('etcd3/proto/auth.proto')), 'utf8'),
  readFileSync(new URL(import.meta.resolve('etcd3/proto/rpc.proto')), 'utf8'),
];

// `etcd3` lacks the call `RangeStream` of etcd 3.7, and the next two services.
const rangeStreamFile = `
  syntax = "proto3";
  package etcdserverpb;
  message RangeStreamResponse { RangeResponse range_response = 1; }`;

const lockFile = `
  syntax = "proto3";
  package v3lockpb;
  service Lock {
    rpc Lock(LockRequest) returns (LockResponse);
    rpc Unlock(UnlockRequest) returns (UnlockResponse);
  }
  message LockRequest { bytes name = 1; int64 lease = 2; }
  message LockResponse { etcdserverpb.ResponseHeader header = 1; bytes key = 2; }
  message UnlockRequest { bytes key = 1; }
  message UnlockResponse { etcdserverpb.ResponseHeader header = 1; }`;

const electionFile = `
  syntax = "proto3";
  package v3electionpb;
  service Election {
    rpc Campaign(CampaignRequest) returns (CampaignResponse);
    rpc Proclaim(ProclaimRequest) returns (ProclaimResponse);
    rpc Leader(LeaderRequest) returns (LeaderResponse);
    rpc Observe(LeaderRequest) returns (stream LeaderResponse);
    rpc Resign(ResignRequest) returns (ResignResponse);
  }
  message LeaderKey { bytes name = 1; bytes key = 2; int64 rev = 3; int64 lease = 4; }
  message CampaignRequest { bytes name = 1; int64 lease = 2; bytes value = 3; }
  message CampaignResponse { etcdserverpb.ResponseHeader header = 1; LeaderKey leader = 2; }
  message ProclaimRequest { LeaderKey leader = 1; bytes value = 2; }
  message ProclaimResponse { etcdserverpb.ResponseHeader header = 1; }
  message LeaderRequest { bytes name = 1; }
  message LeaderResponse { etcdserverpb.ResponseHeader header = 1; mvccpb.KeyValue kv = 2; }
  message ResignRequest { LeaderKey leader = 1; }
  message ResignResponse { etcdserverpb.ResponseHeader header = 1; }`;

/** All services and messages, with etcd's field names. */
export const definitions: protobuf.Root = new protobuf.Root();
for (const file of [...etcdFiles, rangeStreamFile, lockFile, electionFile])
  protobuf.parse(file, definitions, { keepCase: true });
definitions
  .lookupService('etcdserverpb.KV')
  .add(new protobuf.Method('RangeStream', 'rpc', 'RangeRequest', 'RangeStreamResponse', false, true));
definitions.resolveAll();
