import pg from 'pg'
import { expect } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { MessageStore } from '@litebus/core'
import type { LeasedEnvelope, LeaseRequest, NewMessage } from '@litebus/core/adapter'
import { eventually } from '../../../integration-tests/support/services/index.ts'
import { postgresStorage, type PostgresStorage } from '../src/index.ts'
import { migratedDatabase, migratedSchema as schema } from './postgres-fixture.ts'

const gate = 4_242_424

/** Where the function `lease` is paused: before the first match in its source. */
interface GatePlace {
  readonly before: RegExp
}

/** A store whose owner `slow` can be held between the steps of a lease, as a process without CPU would be. */
export interface GatedStore extends AsyncDisposable {
  readonly schema: string
  /** Its database. */
  readonly url: string
  readonly storage: PostgresStorage
  readonly operator: pg.Client
  /** Starts a lease call of `slow`, runs other work while it is paused at its gate, and returns what it then leases. */
  readonly during: <T>(
    place: GatePlace,
    slow: () => Promise<T>,
    meanwhile: () => Promise<unknown>,
  ) => Promise<T>
}

/** {@link GatedStore.during} for a lease function. `operator` holds the gate; `installer` must be outside a transaction. */
export function gateIn(
  operator: pg.Client,
  name: string,
  installer: Pick<pg.Pool, 'query'> = operator,
): GatedStore['during'] {
  const putGate = async ({ before }: GatePlace): Promise<void> => {
    const { rows } = await installer.query<{ definition: string }>(
      `select pg_get_functiondef(p.oid) as definition from pg_proc p join pg_namespace n on n.oid = p.pronamespace
      where n.nspname = $1 and p.proname = $2`,
      [schema, name],
    )
    const definition = rows[0]?.definition ?? ''
    expect(definition).toMatch(before)
    const stands = `if p_owner like 'slow%' then perform pg_advisory_xact_lock(${String(gate)}); end if;\n  $&`
    await installer.query(definition.replace(before, stands))
  }
  const untilSlowStands = (): Promise<void> =>
    eventually(
      async () => {
        const { rows } = await operator.query(
          `select 1 from pg_locks where locktype = 'advisory' and objid = ${String(gate)} and not granted
            and database = (select oid from pg_database where datname = current_database())`,
        )
        expect(rows).toHaveLength(1)
      },
      { expectation: 'the slow owner to stand between its steps' },
    )
  return async (place, slow, meanwhile) => {
    await putGate(place)
    await operator.query(`select pg_advisory_lock(${String(gate)})`)
    const leased = slow()
    await untilSlowStands()
    await meanwhile()
    await operator.query(`select pg_advisory_unlock(${String(gate)})`)
    return leased
  }
}

/** Opens a store in a database of its own. */
export async function openGatedStore(): Promise<GatedStore> {
  const database = await migratedDatabase()
  const pool = new pg.Pool({ connectionString: database.url, max: 6 })
  const operator = new pg.Client({ connectionString: database.url })
  await operator.connect()
  const storage = postgresStorage({ pool, schema, listen: false })

  return {
    schema,
    url: database.url,
    storage,
    operator,
    during: gateIn(operator, 'inbox_lease', pool),
    async [Symbol.asyncDispose]() {
      await storage.close()
      await pool.end()
      await operator.end()
      await database[Symbol.asyncDispose]()
    },
  }
}

/** Messages of one key, or without one. */
export function messagesOf(orderingKey: string | undefined, count: number): NewMessage[] {
  return Array.from({ length: count }, () => ({
    id: uuidV7(),
    contractName: 'a',
    contractVersion: 1,
    body: Buffer.from('{}'),
    ...(orderingKey === undefined ? {} : { orderingKey }),
  }))
}

/**
 * Leases again, as a processor does, while the store answers with nothing and `more`. On a slow machine, a call may use up
 * its time before it reaches the key that has work.
 */
export async function leaseNext(
  store: Pick<MessageStore<never>, 'lease'>,
  request: LeaseRequest,
): Promise<readonly LeasedEnvelope[]> {
  for (let calls = 0; calls < 20; calls += 1) {
    const { envelopes, more } = await store.lease(request)
    if (envelopes.length > 0 || !more) return envelopes
  }
  throw new Error('expected messages or the end of the search within 20 lease calls, found neither')
}

/** Ids of leased messages, in order. */
export function idsOf(envelopes: readonly LeasedEnvelope[]): readonly string[] {
  return envelopes.map(({ message }) => message.id)
}
