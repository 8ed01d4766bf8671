import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import {
  by,
  child as euros,
  hour,
  parent,
  succeeded,
  workflow,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

/** Both versions have the same shape, so only the recorded version tells their results apart. */
const cents = {
  ...euros,
  version: 2,
  upcast: { 1: (old: unknown) => old },
  upcastResult: { 1: (old: unknown) => Number(old) * 100 },
}

it.each(storageKinds)(
  'in %s, a parent upcasts the result of each child from the version that has returned it',
  async (kind) => {
    await using data = await testStorage(kind)
    const release = (contract: typeof euros, result: number) =>
      createBus({
        storage: data.open(),
        handlers: [
          defineHandler({ contract, handle: () => result }),
          workflow(
            async ({ run, sleep }) => {
              const early = await run('early', contract, 0)
              // The second release drops the sleep, which lets the job go on.
              if (contract === euros) await sleep('until the next release', hour)
              return [early, await run('late', contract, 0)]
            },
            { onChange: 'warn' },
          ),
        ],
        logger,
      })
    await using first = release(euros, 5)
    await using second = release(cents, 700)
    const { id } = await first.send(parent, 0)
    await first.drain()
    await first.stop()
    await createOperations({ storage: second.storage }).act({ action: 'runNow', ids: [id] }, by)
    await second.drain()
    expect(await second.jobOf(parent, id).status()).toMatchObject(succeeded([succeeded(500), succeeded(700)]))
  },
)
