import type { Clock, Logger } from '@litebus/core'
import { absenceOf, errorFields } from '@litebus/core/adapter'

/** Brings a schema up to date, also when the database comes later than the service. */
export interface SchemaPart {
  /** Resolves when it was done, or the database cannot be used yet: then it goes on trying. */
  start(): Promise<void>
  /** Ends the attempts. */
  stop(): Promise<void>
}

/** Starts nothing yet. */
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
