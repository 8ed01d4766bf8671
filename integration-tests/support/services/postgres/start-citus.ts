import pg from 'pg'
import { Network } from 'testcontainers'
import { startContainer } from '../container-engine.ts'

/** A coordinator that is listed in `pg_dist_node`, with at least one worker. */
export interface CitusCluster extends AsyncDisposable {
  /** Connects a superuser to the coordinator. */
  readonly url: string
}

/** Uses the cluster of `CITUS_URL`, or else starts one in containers. */
export async function startCitus(): Promise<CitusCluster> {
  await using scope = new AsyncDisposableStack()
  const url = process.env.CITUS_URL ?? (await startInContainers(scope))
  const owned = scope.move()
  return { url, [Symbol.asyncDispose]: () => owned.disposeAsync() }
}

async function startInContainers(scope: AsyncDisposableStack): Promise<string> {
  const network = scope.use(await new Network().start())
  const start = async (name: string) =>
    scope.use(
      await startContainer({
        image: 'citusdata/citus:13.0.3',
        port: 5432,
        place: { network, name },
        environment: {
          POSTGRES_HOST_AUTH_METHOD: 'trust',
          POSTGRES_INITDB_ARGS: '--set citus.enable_statistics_collection=off',
        },
        readyLog: /ready to accept connections/,
        readyTimes: 2,
      }),
    )
  await start('worker')
  const coordinator = await start('coordinator')
  const url = `postgres://postgres@${coordinator.getHost()}:${String(coordinator.getMappedPort(5432))}/postgres`
  const admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
  await admin.query(`select citus_set_coordinator_host('coordinator', 5432)`)
  await admin.query(`select citus_add_node('worker', 5432)`)
  return url
}
