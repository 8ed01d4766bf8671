/* Where a history runs: a storage, application rows, and time. */
import { AsyncResource } from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { setImmediate, setTimeout } from 'node:timers/promises'
import type { BusStorage } from '@litebus/bus'
import { silentLogger, systemClock, type Clock } from '@litebus/core'
import { memoryStorage, type MemoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'

export interface World extends AsyncDisposable {
  readonly clock: Clock
  /** Whether work takes no time, so that rules about time can be exact. */
  readonly isVirtual: boolean
  /** Opens the storage of a service, as a new process does. */
  open(service: string): BusStorage<unknown>
  writeRow(service: string, transaction: unknown, row: number): Promise<unknown>
  readRows(): Promise<number[]>
  /** Lets time pass while everything runs. */
  pass(ms: number): Promise<void>
  /** Lets time pass at once. */
  jump(ms: number): Promise<void>
}

/** The memory storage on virtual time. Application rows are outbox messages that are never due. */
export function memoryWorld(): World {
  let now = 0
  const timers = new Set<{ at: number; callback: () => void }>()
  const clock: Clock = {
    now: () => Date.UTC(2026, 0) + now,
    monotonic: () => now,
    schedule(delayMs, callback) {
      // Rounded up to 10 ms, so that one turn serves many timers.
      const timer = {
        at: Math.ceil((now + Math.max(1, delayMs)) / 10) * 10,
        callback: AsyncResource.bind(callback),
      }
      timers.add(timer)
      return { cancel: () => void timers.delete(timer), unref: () => undefined }
    },
  }
  const storages = new Map<string, MemoryStorage>()
  const storageOf = (service: string): MemoryStorage => {
    const storage = storages.get(service) ?? memoryStorage({ clock })
    storages.set(service, storage)
    return storage
  }
  return {
    clock,
    isVirtual: true,
    open: (service) => storageOf(service).another(),
    writeRow: (service, transaction, row) =>
      storageOf(service).outbox.append(
        [
          {
            id: randomUUID(),
            group: 'rows',
            contractName: 'row',
            contractVersion: row,
            body: new Uint8Array(),
            visibility: { at: new Date(Date.UTC(2027, 0)) },
          },
        ],
        { transaction: transaction as MemoryTransaction },
      ),
    async readRows() {
      const rows: number[] = []
      for (const { outbox } of storages.values()) {
        let after: string | undefined
        do {
          const page = await outbox.query({ groups: ['rows'], limit: 1000, ...(after && { after }) })
          rows.push(...page.records.map(({ message }) => message.contractVersion))
          after = page.next
        } while (after !== undefined)
      }
      return rows
    },
    async pass(ms) {
      for (const end = now + ms; ;) {
        for (let turn = 0; turn < 3; turn += 1) await setImmediate()
        if (now >= end) return
        now = Math.max(now, Math.min(end, ...[...timers].map(({ at }) => at)))
        for (const timer of [...timers]) if (timer.at <= now && timers.delete(timer)) timer.callback()
      }
    },
    jump: (ms) => Promise.resolve(void (now += ms)),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  }
}

const speed = 10

/** PostgreSQL, on a fast clock. The database cannot follow that clock, so its stored deadlines are moved back instead. */
export async function postgresWorld(url: string): Promise<World> {
  const prefix = `model_${randomUUID().slice(0, 8)}`
  const schemas = new Set<string>()
  const client = new pg.Client(url)
  await client.connect()
  await client.query(`create schema ${prefix}; create table ${prefix}.row (id integer)`)
  const deadlines = { inbox_queue: 'due_at', outbox_queue: 'due_at', timer: 'due_at', instance: 'expires_at' }
  const jump = async (ms: number): Promise<void> => {
    const { rows } = await client.query<{ name: string }>(
      'select nspname as name from pg_namespace where nspname = any ($1)',
      [[...schemas]],
    )
    for (const { name } of rows)
      for (const [table, column] of Object.entries(deadlines))
        await client.query(
          `update ${name}.${table} set ${column} = greatest(${column} - $1 * interval '1 ms', clock_timestamp())
          where ctid = any (array(select ctid from ${name}.${table} where ${column} > now() for update skip locked))`,
          [ms],
        )
  }
  return {
    clock: {
      now: () => systemClock.now(),
      monotonic: () => systemClock.monotonic() * speed,
      schedule: (delayMs, callback) => systemClock.schedule(delayMs / speed, callback),
    },
    isVirtual: false,
    open(service) {
      const schema = `${prefix}_${service}`
      schemas.add(schema)
      return postgresStorage({ connection: url, schema, logger: silentLogger })
    },
    writeRow: (_, transaction, row) =>
      (transaction as PostgresTransaction).query(`insert into ${prefix}.row values ($1)`, [row]),
    readRows: async () =>
      (await client.query<{ id: number }>(`table ${prefix}.row`)).rows.map(({ id }) => id),
    async pass(ms) {
      for (let left = ms; left > 0; left -= 2000) {
        const stepMs = Math.min(left, 2000)
        await setTimeout(stepMs / speed)
        if (stepMs >= 1000) await jump(stepMs - stepMs / speed)
      }
    },
    jump,
    async [Symbol.asyncDispose]() {
      await client.query(`drop schema if exists ${[prefix, ...schemas].join(', ')} cascade`)
      await client.end()
    },
  }
}
