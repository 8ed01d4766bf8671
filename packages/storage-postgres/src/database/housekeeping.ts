import { noTelemetry, type Telemetry } from '@litebus/core'
import { unrecorded, unrecordedWhile } from '@litebus/core/internal'
import type { Database } from './database.ts'

/** The storage's background queries, which `pg` instrumentation should not record. */
export interface Housekeeping {
  /** The telemetry in use. */
  readonly telemetry: Telemetry
  /**
   * Database access for background queries. {@link Database.occupy} runs application work and is still recorded.
   */
  readonly database: Database
  /**
   * Calls `work` with tracing turned off. Meant for long-running work that has its own connection, such as
   * listening for notifications.
   */
  apart<T>(work: () => T): T
  /** Adopts a processor's telemetry if the storage was given none. */
  recordedBy(telemetry: Telemetry): void
}

/** Creates the housekeeping, initially with the storage's own telemetry. */
export function createHousekeeping(database: Database, given: Telemetry): Housekeeping {
  let telemetry = given
  return {
    get telemetry() {
      return telemetry
    },
    database: {
      ...database,
      run: (...statement) => unrecordedWhile(telemetry, () => database.run(...statement)),
      read: (...statement) => unrecordedWhile(telemetry, () => database.read(...statement)),
      poll: (...statement) => unrecordedWhile(telemetry, () => database.poll(...statement)),
      transaction: (doing, work) => unrecordedWhile(telemetry, () => database.transaction(doing, work)),
      contended: (call, work) => unrecordedWhile(telemetry, () => database.contended(call, work)),
    },
    apart: (work) => unrecorded(telemetry, work),
    recordedBy(other) {
      if (telemetry === noTelemetry) telemetry = other
    },
  }
}
