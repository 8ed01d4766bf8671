import type { NodeAddress } from '@litebus/storage-citus'
import pg from 'pg'
import { Network } from 'testcontainers'
import { startContainer } from '../container-engine.ts'

/** A coordinator that is listed in `pg_dist_node`, with two workers. */
export interface CitusCluster extends AsyncDisposable {
  /** Connects a superuser to the coordinator. */
  readonly url: string
  /** A further node, which is not registered. */
  readonly spare: NodeAddress | undefined
  /** Where this process reaches a node. */
  readonly workerAddress: (listed: NodeAddress) => NodeAddress
}

type Addresses = Omit<CitusCluster, keyof AsyncDisposable>

/** Uses the cluster of `CITUS_URL` and `CITUS_SPARE_NODE`, or else starts one in containers. */
export async function startCitus(): Promise<CitusCluster> {
  await using scope = new AsyncDisposableStack()
  const addresses = fromEnvironment() ?? (await startInContainers(scope))
  const owned = scope.move()
  return { ...addresses, [Symbol.asyncDispose]: () => owned.disposeAsync() }
}

function fromEnvironment(): Addresses | undefined {
  const { CITUS_URL: url, CITUS_SPARE_NODE: node } = process.env
  if (url === undefined) return undefined
  const [host, port] = node?.split(':') ?? []
  return {
    url,
    spare: host === undefined ? undefined : { host, port: Number(port) },
    workerAddress: (listed) => listed,
  }
}

async function startInContainers(scope: AsyncDisposableStack): Promise<Addresses> {
  const network = scope.use(await new Network().start())
  const start = async (name: string) =>
    scope.use(
      await startContainer({
        image: 'citusdata/citus:13.2.0',
        port: 5432,
        place: { network, name },
        environment: {
          POSTGRES_HOST_AUTH_METHOD: 'trust',
          POSTGRES_INITDB_ARGS:
            '--set citus.enable_statistics_collection=off --set wal_level=logical --set max_connections=300',
        },
        readyLog: /ready to accept connections/,
        readyTimes: 2,
      }),
    )
  const mapped = new Map<string, NodeAddress>()
  for (const name of ['worker1', 'worker2', 'spare']) {
    const worker = await start(name)
    mapped.set(name, { host: worker.getHost(), port: worker.getMappedPort(5432) })
  }
  const coordinator = await start('coordinator')
  const url = `postgres://postgres@${coordinator.getHost()}:${String(coordinator.getMappedPort(5432))}/postgres`
  const admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
  await admin.query(`select citus_set_coordinator_host('coordinator', 5432)`)
  for (const name of ['worker1', 'worker2']) await admin.query('select citus_add_node($1, 5432)', [name])
  return {
    url,
    spare: { host: 'spare', port: 5432 },
    workerAddress: (listed) => mapped.get(listed.host) ?? listed,
  }
}
