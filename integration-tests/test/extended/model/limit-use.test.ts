import { describe, expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { silentLogger as logger } from '@litebus/core'
import {
  furtherLimitUses,
  judgeLimitUse,
  limitUses,
  storeWaitingKeys,
} from '../../../support/model/limit-use.ts'
import { mysqlWorld, prepareMysql } from '../../../support/model/mysql-world.ts'
import { postgresWorld, prepareDatabase } from '../../../support/model/postgres-world.ts'
import { timeoutMs } from '../../../support/model/suites.ts'
import { memoryWorld, type World } from '../../../support/model/worlds.ts'
import { mariadb, mysql, postgres } from '../../../support/services/services.ts'
import { storageKinds, type StorageKind } from '../../../support/storages/tested-storages.ts'
import { hourly, paging } from '../../../support/workflows/paging.ts'

async function worldOf(scope: AsyncDisposableStack, kind: StorageKind): Promise<World> {
  if (kind === 'memory') return memoryWorld()
  const { url } = scope.use(
    await (await { PostgreSQL: postgres, MySQL: mysql, MariaDB: mariadb }[kind]()).createDatabase(),
  )
  await (kind === 'PostgreSQL' ? prepareDatabase : prepareMysql)(url, ['a'])
  const terms = { held: true }
  return scope.use(await (kind === 'PostgreSQL' ? postgresWorld(url, terms) : mysqlWorld(url, false, terms)))
}

describe.each(storageKinds)('waiting steps in %s', (kind) => {
  it.each(kind === 'memory' ? [...limitUses, ...furtherLimitUses] : limitUses)(
    'use and keep %s',
    async (_, use) => {
      await using scope = new AsyncDisposableStack()
      const { broken } = await judgeLimitUse(await worldOf(scope, kind), use)
      expect(broken).toEqual([])
    },
    timeoutMs,
  )
})

it.each([
  [0, 0],
  [1000, 20],
])(
  'with %i keys that cannot run, a limiter reads its tickets at most %i times in 20 seconds',
  async (keys, most) => {
    const world = memoryWorld()
    const storage = world.open('a')
    await storeWaitingKeys(storage, keys)
    const groups = { ai: { stepsOnly: true, tenantLimits: { rateLimit: hourly } } }
    const bus = createBus({ storage, clock: world.clock, logger, groups, handlers: [paging(() => 1)] })
    using read = jest.spyOn(bus.storage.inbox.limits, 'read')
    await Promise.all([bus.start(), world.pass(5500)])
    const before = read.mock.calls.length
    await world.pass(20_000)
    expect(read.mock.calls.length - before).toBeLessThanOrEqual(most)
    expect(before > 0).toBe(keys > 0)
    await Promise.all([bus.stop(), world.pass(1000)])
  },
)
