// Decides whether a cost grows faster than its work.

/** The cost of one run of a case. */
export interface Cost {
  /** CPU time of all three members. */
  readonly membersMs: number;
  /** CPU time of the SDK, the command, the HTTP or etcd client, or the browser. */
  readonly clientMs: number;
  /** Reads and writes that the members have served. */
  readonly requests: number;
  readonly wallMs: number;
}

/** The costs of a case at the usual size and at ten times that. */
export type Costs = readonly [usual: Cost, large: Cost];

/** Wall time is not judged, because it depends on what else the machine does. */
export type Resource = Exclude<keyof Cost, 'wallMs'>;

/** A cost may grow this much more than its work. Two clusters of the same build can differ by 20%. */
const tolerance = 1.5;

const resources: readonly Resource[] = ['membersMs', 'clientMs', 'requests'];

/** A smaller excess is noise. Heartbeats and keepalives go on for as long as a case takes. */
function floorOf(resource: Resource, { wallMs }: Cost): number {
  if (resource === 'requests') return 10;
  return resource === 'clientMs' ? 1 : 1 + wallMs / 20;
}

/** Returns the resources that grew faster than the work in every measurement. The large size does `work` times more. */
export function findSteep(work: number, measurements: readonly Costs[]): Resource[] {
  return resources.filter((resource) =>
    measurements.every(([usual, large]) => {
      const expected = usual[resource] * work;
      return large[resource] > expected * tolerance && large[resource] - expected > floorOf(resource, large);
    }),
  );
}
