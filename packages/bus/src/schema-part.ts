import type { Clock, Logger } from '@litebus/core'
import { absenceOf, errorFields } from '@litebus/core/adapter'

/** Migrates a schema, even if the database becomes available only after the service has started. */
export interface SchemaPart {
  /**
   * Resolves when the migration is done, or if the database is unavailable; it then keeps retrying in the background.
   */
  start(): Promise<void>
  /** Stops retrying. */
  stop(): Promise<void>
}

/** Creates the part; the migration begins with `start`. */
export function createSchemaPart(
  schema: { migrate(): Promise<unknown> },
  { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
): SchemaPart {
  const stopping = new AbortController()
  let retrying: Promise<void> | undefined

  return {
    async start() {
      const missing = Promise.withResolvers<undefined>()
      let isLate = false
      const migrated = absenceOf(schema, { logger, clock }).retry(() => schema.migrate(), {
        message: 'the schema cannot be brought up to date yet: trying again',
        signal: stopping.signal,
        onMissing() {
          isLate = true
          missing.resolve(undefined)
        },
      })
      const ended = migrated.then(
        () => {
          if (isLate) logger.info('the schema is up to date')
        },
        (error: unknown) => {
          if (isLate && !stopping.signal.aborted)
            logger.error('the schema cannot be brought up to date', errorFields(error))
        },
      )
      await Promise.race([migrated, missing.promise])
      retrying = ended
    },
    async stop() {
      stopping.abort()
      await retrying
    },
  }
}
