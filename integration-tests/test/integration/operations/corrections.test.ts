import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { by } from '../../../support/operations/in-memory.ts'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const contract = defineContract<string>({ name: 'task', version: 1 })

it.each(storageKinds)(
  'in %s, a corrected message absorbs its original after its handler was split',
  async (kind) => {
    await using data = await testStorage(kind)
    const refusing = defineHandler({ contract, handle: () => reject({ code: 'BAD' }) })
    await using before = createBus({ storage: data.open(), logger, handlers: [refusing] })
    await before.start()
    const { id } = await before.send(contract, 'wrong')
    await before.drain()
    const access = { principal: 'on-call', credentials: { application: ['app'] } }
    await createOperations({ ...access, storage: before.storage, logger }).act(
      { action: 'correct', id, body: '"right"' },
      by,
    )
    await before.stop()

    const seen: string[] = []
    await using after = createBus({
      storage: data.open(),
      logger,
      handlers: ['a', 'b'].map((group) =>
        defineHandler({ contract, group, handle: (text) => void seen.push(text) }),
      ),
      groups: { a: { movedFrom: 'default' }, b: { movedFrom: 'default' } },
    })
    await after.storage.inbox.requeue({ ids: [id] })
    await after.start()
    await eventually(
      () => {
        expect(seen).toEqual(['right', 'right'])
      },
      { expectation: 'both groups handle the correction' },
    )
    expect(await after.send(contract, 'wrong', { messageId: id })).toMatchObject({ outcome: 'alreadySent' })
  },
)
