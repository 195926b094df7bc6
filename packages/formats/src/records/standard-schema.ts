// The types of Standard Schema v1 (https://standardschema.dev), copied as the specification suggests.

/** One validation problem, with the path to the offending field. */
export interface SchemaIssue {
  readonly message: string;
  /** The keys that lead to the offending field. */
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

export type SchemaResult<Output> =
  { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly SchemaIssue[] };

/** A schema from any library that implements Standard Schema v1, such as Zod, Valibot or ArkType. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The part of a Standard Schema that the client uses. */
export interface Validates<Output> {
  readonly '~standard': { readonly validate: StandardSchema<unknown, Output>['~standard']['validate'] };
}
