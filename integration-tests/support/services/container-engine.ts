import {
  GenericContainer,
  getContainerRuntimeClient,
  type StartedNetwork,
  type StartedTestContainer,
  Wait,
} from 'testcontainers'

export interface ContainerRequest {
  readonly image: string
  /** A port of the server; with `host`, that port of this machine leads to it, else any. */
  readonly port: number | { readonly container: number; readonly host: number }
  /** More ports of it. @defaultValue none */
  readonly morePorts?: readonly number[]
  /** Where other containers find it by a name. @defaultValue nowhere */
  readonly place?: { readonly network: StartedNetwork; readonly name: string }
  readonly environment: Readonly<Record<string, string>>
  /** Printed once the server is ready. */
  readonly readyLog: RegExp
  /** How many times that line is printed before the server is really ready. */
  readonly readyTimes: number
  /**
   * How long the server may take to get ready.
   * @defaultValue 120 000, as in the Testcontainers modules for PostgreSQL, MySQL, MariaDB, SQL Server and LocalStack
   */
  readonly startupTimeoutMs?: number
}

/** Whether an engine responds. `LITEBUS_TEST_DOCKER=0` turns containers off without contacting one. */
export async function hasContainerEngine(): Promise<boolean> {
  if (process.env.LITEBUS_TEST_DOCKER === '0') return false
  try {
    await getContainerRuntimeClient()
    return true
  } catch {
    return false
  }
}

export function startContainer({
  image,
  port,
  morePorts = [],
  place,
  environment,
  readyLog,
  readyTimes,
  startupTimeoutMs = 120_000,
}: ContainerRequest): Promise<StartedTestContainer> {
  const container = new GenericContainer(image)
    .withEnvironment({ ...environment })
    .withExposedPorts(port, ...morePorts)
    .withWaitStrategy(Wait.forLogMessage(readyLog, readyTimes))
    .withStartupTimeout(startupTimeoutMs)
  if (place !== undefined) container.withNetwork(place.network).withNetworkAliases(place.name)
  return container.start()
}
