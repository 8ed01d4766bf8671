export interface ImportModel {
  readonly specifier: string
  /** Whether the import is erased at compile time. */
  readonly typeOnly: boolean
}

export interface SourceModel {
  /** Relative to the folder of its package, such as `src/index.ts`. */
  readonly path: string
  readonly imports: readonly ImportModel[]
  readonly topLevelAwait: boolean
}

export interface PackageModel {
  readonly name: string
  readonly role: string | undefined
  readonly dependencies: readonly string[]
  readonly optionalDependencies: readonly string[]
  readonly peerDependencies: readonly string[]
  /** The peers that `peerDependenciesMeta` names. Those that only it names may have any version. */
  readonly optionalPeers?: readonly string[]
  readonly devDependencies: readonly string[]
  /** What is published: `src`. */
  readonly sources: readonly SourceModel[]
  readonly tests: readonly SourceModel[]
}
