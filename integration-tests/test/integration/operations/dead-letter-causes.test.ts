import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const contracts = ['task', 'mail'].map((name) => defineContract<number>({ name, version: 1 }))

it.each(storageKinds)(
  'in %s, dead letters are selected by causes, and the name of a group warns',
  async (kind) => {
    await using bus = await createTestBus({
      handlers: contracts.map((contract) =>
        defineHandler({ contract, handle: () => reject({ code: 'BAD' }) }),
      ),
      ...(await testStorage(kind)).forTestBus(),
    })
    for (const contract of contracts) await bus.deliver(contract, 1)
    const warnings: string[] = []
    const { deadLetters } = createOperations({
      storage: bus.storage,
      logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
    })
    const causes = (await deadLetters.groups({ contracts: ['mail'] })).groups.map(({ groupId }) => groupId)
    expect([
      await deadLetters.list({ causes }),
      await deadLetters.list({ groups: ['default'] }),
      warnings,
    ]).toMatchObject([[{ contract: 'mail' }], [], [expect.stringContaining('handlerGroups')]])
  },
)
