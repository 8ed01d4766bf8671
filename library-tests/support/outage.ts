import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'

const contract = defineContract<number>({ name: 'work', version: 1 })

/** Whether a message succeeds after its handler has thrown this error for half an hour. Ten attempts take less than ten minutes. */
export async function isWaitedOut(error: unknown): Promise<boolean> {
  const state = { isDown: true, isDone: false }
  const handler = defineHandler({
    contract,
    handle() {
      if (state.isDown) throw error
      state.isDone = true
    },
  })
  await using bus = await createTestBus({ logger, handlers: [handler] })
  await bus.send(contract, 1)
  await bus.advance(1_800_000)
  state.isDown = false
  await bus.advance(1_800_000)
  return state.isDone
}
