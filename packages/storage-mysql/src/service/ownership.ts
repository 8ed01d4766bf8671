/* Keeps two services from sharing tables, and a service that gets a name from leaving its messages behind. */
import { OptionsError } from '@litebus/core'
import type { ServiceClaim } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { errors, ifServerSays } from '../errors/server-errors.ts'
import type { Schema } from '../schema/schema-manager.ts'
import { literal } from '../sql/literals.ts'
import type { Names } from '../sql/names.ts'
import { text, type Row } from '../sql/rows.ts'

const doing = 'find the tables of a service'

/** Dependencies of {@link createServiceClaim}. */
export interface ClaimParts {
  readonly database: Database
  readonly schema: Schema
  readonly names: Names
  /** The tables of a bus without a service name. Absent if the application has chosen the prefix. */
  readonly unnamed: Names | undefined
}

/** A table that is missing, or that this user may not read, has no rows. */
function rowsOf(database: Database, sql: string): Promise<readonly Row[]> {
  return database.read(doing, sql).catch(ifServerSays([errors.noSuchTable, errors.tableAccessDenied], []))
}

/** The service that has started on these tables, if any. */
export async function ownerOf(database: Database, { inbox }: Names): Promise<string | undefined> {
  return (await rowsOf(database, `SELECT name FROM ${inbox.service}`)).map(({ name }) => text(name))[0]
}

export function createServiceClaim(
  service: string,
  { database, schema, names, unnamed }: ClaimParts,
): ServiceClaim {
  async function verify(): Promise<void> {
    const owner = await ownerOf(database, names)
    if (owner === undefined || owner === service) return
    throw new OptionsError('bus', [
      `expected the tables ${names.prefix}* to belong to service ${service}, found that they belong to ${owner}; omit tablePrefix, or choose another one. If the service was renamed, delete the row of ${names.inbox.service}`,
    ])
  }

  return {
    async locate() {
      await schema.refuseUnsafe()
      if (unnamed === undefined || (await ownerOf(database, names)) !== undefined) return
      const owner = await ownerOf(database, unnamed)
      if (owner !== undefined && owner !== service) return
      // Even finished messages matter, since their ids keep duplicates from running again.
      const used = await Promise.all(
        [unnamed.inbox, unnamed.outbox].map(({ queue }) =>
          rowsOf(database, `SELECT 1 FROM ${queue} LIMIT 1`),
        ),
      )
      if (used.flat().length === 0) return
      throw new OptionsError('bus', [
        `expected to know whether the messages in the tables ${unnamed.prefix}* belong to service ${service}, found that they may; in mysqlStorage, set tablePrefix: '${unnamed.prefix}' if they do, or tablePrefix: '${names.prefix}' if not`,
      ])
    },
    async record() {
      await schema.ready()
      if ((await ownerOf(database, names)) === undefined)
        await database.write(
          doing,
          `INSERT IGNORE INTO ${names.inbox.service} VALUES (1, ${literal(service)})`,
        )
      await verify()
    },
    verify,
  }
}
