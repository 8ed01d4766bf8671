/** How a service was found; the values are listed in lookup order. */
export type ServiceSource = 'environment' | 'local' | 'own' | 'docker'

/** A server that answers, and what it takes to keep test files apart on it. */
export interface RunningService extends AsyncDisposable {
  readonly url: string
  /** For databases, `schema` names the schema or table prefix that the space has, with all migrations applied. */
  readonly openSpace: (name: string, schema?: string) => Promise<ServiceSpace>
}

/** What one test file has to itself: a database, a vhost, or only names that begin with `prefix`. */
export interface ServiceSpace extends AsyncDisposable {
  readonly url: string
  /** Prefix for the name of everything created on the server. Empty if the space is already isolated. */
  readonly prefix: string
}

/** One entry of the catalogue: all that the resolution has to know about a kind of server. */
export interface ServiceDefinition {
  readonly id: string
  readonly title: string
  /** The variable that names a server to use. */
  readonly variable: string
  /**
   * Where a server listens on a machine that has one, with the account of a fresh installation; absent where there is no
   * such place.
   */
  readonly localUrl?: string
  readonly howToGet: string
  readonly probe: (url: string) => Promise<void>
  readonly attach: (url: string) => Promise<RunningService>
  /** Whether a container is tried before the installed programs. @defaultValue false */
  readonly prefersContainer?: boolean
  /** Absent where its own server is always there. */
  readonly startContainer?: () => Promise<RunningService>
  /** `undefined` where this machine has no programs to start. */
  readonly startOwn: () => Promise<RunningService | undefined>
}
