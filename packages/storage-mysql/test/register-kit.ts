import { afterAll, beforeAll, describe, it } from '@jest/globals'
import {
  busStorageConformance,
  dedupConformance,
  operationsConformance,
  registerSuite,
  storeConformance,
  type BusStorageCapabilities,
  type Scope,
  type StoreCapabilities,
} from '@litebus/conformance'
import type { MysqlService, TestDatabase } from '../../../integration-tests/support/services/services.ts'
import { openFixture } from './mysql-fixture.ts'

const ofStore: StoreCapabilities = {
  callersTransactions: true,
  separateClock: true,
  earlyTakeover: true,
  unblockedAge: true,
  byteLimit: true,
  oldestFirst: true,
}

const ofBus: BusStorageCapabilities = {
  callersTransactions: true,
  transaction: true,
  advanceTime: true,
  redriveAudit: true,
}

/** Registers the suites of the conformance kit for one server. */
export function registerKit(
  server: Pick<MysqlService, 'migratedDatabase'>,
  { leaseOnWrite = false } = {},
): void {
  let database: TestDatabase
  beforeAll(async () => {
    database = await server.migratedDatabase()
  })
  afterAll(async () => {
    await database[Symbol.asyncDispose]()
  })
  const open = (scope: Scope) => openFixture(database.url, scope, leaseOnWrite)
  const openDedup = async (scope: Scope) => {
    const fixture = await open(scope)
    const another = async () => (await fixture.another()).dedup
    return { ...fixture, store: fixture.storage.dedup, another, skewed: another }
  }
  const openOperations = async (scope: Scope) => {
    const { storage, pass } = await open(scope)
    return { ...storage, pass }
  }
  const options = process.env.LITEBUS_LONG === '1' ? { checkerMs: 600_000, raceRows: 20_000 } : {}
  for (const suite of [
    storeConformance({ adapter: 'mysql', capabilities: ofStore, open }, options),
    busStorageConformance({ adapter: 'mysql', capabilities: ofBus, open }),
    operationsConformance({ adapter: 'mysql', capabilities: {}, open: openOperations }),
    dedupConformance({ adapter: 'mysql', capabilities: ofStore, open: openDedup }),
  ])
    registerSuite(suite, { describe, it })
}
