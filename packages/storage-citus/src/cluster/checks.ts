import { OptionsError, StoreUnavailableError } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import type { Run } from '@litebus/storage-postgres/internal'
import type { ResolvedOptions } from '../options.ts'
import { nameOf, withSession, type ClusterNode } from './connections.ts'

/** The fence depends on how Citus locks and commits, so a version is accepted only after moves were tested on it. */
const testedVersion = '13.2'
/** A move shifts leases and due times by the difference of two clocks. */
const maxClockSkewMs = 1000
/** A silent worker must not delay the partitions of the others. Each connection to it is checked again. */
const longestProbeMs = 2000

/** @throws OptionsError, which ends the start of a bus instead of being retried. */
export function refuse(fault: string): never {
  throw new OptionsError('citusStorage', [fault])
}

/** Checks the version of a node, and returns its group. */
async function readGroup(run: Run, subject: string): Promise<string> {
  const [[version] = []] = await run(
    `select extversion from pg_catalog.pg_extension where extname = 'citus'`,
    [],
  )
  if (version?.split('-')[0] !== testedVersion)
    refuse(
      `expected Citus ${testedVersion} on ${subject}, found ${version ?? 'no Citus'}; use that version, or postgresStorage`,
    )
  return String((await run('select groupid::text from pg_catalog.pg_dist_local_group', []))[0]?.[0])
}

/** Refuses any server but a supported coordinator. */
export async function checkCoordinator(run: Run): Promise<void> {
  if ((await readGroup(run, 'the server of connection')) !== '0')
    refuse('expected connection to name the coordinator, found a worker')
}

/** Refuses a session in which a partition would not be safe. */
export async function checkWorker(run: Run, client: object, node: ClusterNode): Promise<void> {
  const subject = `worker ${nameOf(node)}`
  if ((await readGroup(run, subject)) !== node.group)
    refuse(`expected ${subject}, found another node at its address; check workerAddress`)
  const [[pid, disabled] = []] = await run(
    `select pg_backend_pid()::text, string_agg(name, ' and ') from unnest($1::text[]) name where current_setting(name) in ('off', '0')`,
    [['citus.enable_local_execution', 'max_prepared_transactions']],
  )
  if (disabled != null) refuse(`expected ${disabled} to be enabled on ${subject}, found it disabled`)
  if (pid !== String((client as { readonly processID?: unknown }).processID))
    refuse(
      `expected a direct connection to ${subject}, found a pooler; return the worker's own address from workerAddress`,
    )
}

/** Checks all workers through a session on the coordinator. Partitions can move to any of them. */
export async function checkWorkers(
  run: Run,
  options: ResolvedOptions,
  unreachable: 'throw' | 'warn',
): Promise<void> {
  const rows = await run(
    `select nodename, nodeport::text, groupid::text, hasmetadata::text from pg_catalog.pg_dist_node
    where isactive and noderole = 'primary' and groupid <> 0`,
    [],
  )
  if (rows.length === 0)
    refuse('expected a cluster with workers, found none; call citus_add_node, or use postgresStorage')
  const limits = unreachable === 'warn' && {
    connectTimeoutMs: longestProbeMs,
    statementTimeoutMs: longestProbeMs,
  }
  const clocks = [await readClock(run, 'the coordinator')]
  await Promise.all(
    rows.map(async ([host, port, group, hasMetadata]) => {
      const node = { host: String(host), port: Number(port), group: String(group) }
      const subject = `worker ${nameOf(node)}`
      if (hasMetadata !== 'true')
        refuse(
          `expected the metadata of Citus on ${subject}, found none; call start_metadata_sync_to_all_nodes()`,
        )
      try {
        await withSession(
          { ...options, ...limits },
          { doing: `reach ${subject} (see workerAddress)`, node },
          async (onWorker, client) => {
            await checkWorker(onWorker, client, node)
            clocks.push(await readClock(onWorker, subject))
          },
        )
      } catch (error) {
        if (unreachable === 'throw' || !(error instanceof StoreUnavailableError)) throw error
        options.logger.warn('a Citus worker cannot be reached: its partitions are unavailable', {
          worker: nameOf(node),
          ...errorFields(error),
        })
      }
    }),
  )
  refuseSkew(clocks)
}

/** For the time after a move, which may be to a new worker. It only warns, since a refusal would stop a running service. */
export async function recheckWorkers(run: Run, options: ResolvedOptions): Promise<void> {
  await checkWorkers(run, options, 'warn').catch((error: unknown) => {
    const text =
      error instanceof OptionsError
        ? 'the Citus cluster no longer meets the requirements: the next start will be refused'
        : 'the Citus workers could not be checked after a move'
    options.logger.warn(text, errorFields(error))
  })
}

/** The bounds of a node's clock, relative to the monotonic clock of this process. */
interface ClockOffset {
  readonly subject: string
  readonly minMs: number
  readonly maxMs: number
}

async function readClock(run: Run, subject: string): Promise<ClockOffset> {
  const sentAt = performance.now()
  const [row] = await run(`select (date_part('epoch', clock_timestamp()) * 1000)::text`, [])
  return { subject, minMs: Number(row?.[0]) - performance.now(), maxMs: Number(row?.[0]) - sentAt }
}

function refuseSkew(clocks: readonly ClockOffset[]): void {
  for (const ahead of clocks) {
    const behind = clocks.find(({ maxMs }) => ahead.minMs - maxMs > maxClockSkewMs)
    if (behind !== undefined)
      refuse(
        `expected clocks within ${String(maxClockSkewMs)} ms, found ${ahead.subject} ${(ahead.minMs - behind.maxMs).toFixed()} ms ahead of ${behind.subject}; synchronize them`,
      )
  }
}
