/* Where a history runs: a storage, application rows, and time. */
import { randomUUID } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import type { BusStorage } from '@litebus/bus'
import type { Clock } from '@litebus/core'
import { memoryStorage, type MemoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import type { Broker } from './brokers.ts'
import type { Packages } from './previous-packages.ts'
import { createTimerQueue } from '../time/timer-queue.ts'
import type { Link } from './wire.ts'

export interface World extends AsyncDisposable {
  readonly clock: Clock
  /** Whether work takes no time, so that rules about time can be exact. */
  readonly isVirtual: boolean
  /** Whether each service has three stores. */
  readonly isPartitioned?: boolean
  /** Opens a store, as a new process does. */
  open(store: string, link?: Link, packages?: Packages): BusStorage<unknown>
  writeRow(service: string, transaction: unknown, row: number): Promise<unknown>
  readRows(): Promise<number[]>
  /** What only a database has. */
  readonly sql?: {
    lockRow(transaction: unknown, row: number): Promise<unknown>
    rollBack(transaction: unknown): Promise<unknown>
  }
  /** What only PostgreSQL has. */
  readonly postgres?: {
    openBroker(): Broker
    /** Nothing of the service may run during the restore. */
    backUp(service: string): Promise<{ restore(): Promise<void> }>
    enqueue(transaction: unknown, service: string, values: readonly unknown[]): Promise<unknown>
    countLocks(transaction: unknown): Promise<number>
    /** The lost wake-ups that the repair pass has found. */
    countRepairs(): number
    /** The rows read from the inbox queues through an index, by connections that have ended. */
    countReads(): Promise<number>
  }
  /** Lets time pass while everything runs, at most until `isDone`. */
  pass(ms: number, isDone?: () => boolean): Promise<void>
  /** Lets time pass at once. */
  jump(ms: number): Promise<void>
}

/** The options of a storage on a database. Without timeouts, a call that is starved stays so, and the model reports it. */
export const timeouts = {
  connectTimeoutMs: 86_400_000,
  statementTimeoutMs: 86_400_000,
  maintenanceTimeoutMs: 86_400_000,
  // A process measures this one in real time, which a loaded machine can use up.
  ownerTimeoutMs: 30_000,
}

/** The memory storage on virtual time. Application rows are outbox messages that are never due. */
export function memoryWorld(): World {
  let now = 0
  const timers = createTimerQueue(() => now)
  const clock: Clock = { now: () => Date.UTC(2026, 0) + now, monotonic: () => now, schedule: timers.schedule }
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
    async pass(ms, isDone) {
      for (const end = now + ms; ;) {
        for (let turn = 0; turn < 3; turn += 1) await setImmediate()
        if (now >= end || isDone?.()) return
        now = Math.max(now, Math.min(end, timers.nextAt()))
        timers.fireDue()
      }
    },
    jump: (ms) => Promise.resolve(void (now += ms)),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  }
}
