import { StoreUnavailableError } from '@litebus/core'
import { sqlStateOf } from '../errors/translate-error.ts'
import { mayBePartition, type PartitionWatch } from '../partition/watch.ts'
import { hasCitus } from '../schema/citus.ts'
import { serverStart } from '../schema/current/check-server.ts'
import type { SchemaCheck } from '../schema/schema-check.ts'
import { isSequenceBehind } from '../schema/sequences.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

interface ProbeParts extends SchemaCheck {
  readonly axis: AxisNames
  readonly installation: Names
  readonly watch: PartitionWatch
}

const mayWrite = "has_table_privilege($1::text, 'insert, update')"

/**
 * Creates the health check of a store. One statement reads a fingerprint of all that the full check depends on. That check, which
 * explains a fault, runs only at first, after an error, and when the fingerprint has changed.
 */
export function createProbe(
  run: Run,
  { axis, installation, watch, check, isReady }: ProbeParts,
): () => Promise<void> {
  const { migration, inbox, outbox } = installation
  const text = `select concat_ws(' ', ${serverStart}, (select max(version) from ${migration}),
      current_setting('default_transaction_isolation'), ${hasCitus}, ${mayBePartition(installation)})
    where ${mayWrite} and current_setting('transaction_read_only') = 'off' and not ${isSequenceBehind([inbox, outbox])}`
  let passed: string | undefined

  const readFingerprint = async (): Promise<string | undefined> => {
    // The check of a partition also depends on its layout.
    if (!isReady() || watch.hasSeen() || axis.isMovable) return undefined
    try {
      return (await run(text, [axis.queue]))[0]?.[0] ?? undefined
    } catch (error) {
      passed = undefined
      // A missing object or privilege is explained by the full check. An outage would only time out again.
      if (/^(?:42|3F)/u.test(sqlStateOf((error as Error).cause) ?? '')) return undefined
      throw error
    }
  }
  return async () => {
    const found = await readFingerprint()
    if (found !== undefined && found === passed) return
    passed = undefined
    await check(run)
    await refusePowerless(run, axis)
    passed = found
  }
}

/** A role without table privileges passes the schema check but cannot work, so it is refused here. */
async function refusePowerless(run: Run, { axis, queue }: AxisNames): Promise<void> {
  const [row] = await run(`select ${mayWrite}::text`, [queue])
  if (row?.[0] === 'true') return
  throw new StoreUnavailableError(
    `expected a role that may write to the ${axis}, found one without insert and update on ${queue}: grant them`,
  )
}
