import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'

const contract = defineContract({ name: 'job', version: 1 })

it.each(['group', 'maxAttempts', 'backoff', 'timeoutMs', 'batch'])(
  'runs a handler whose class has a method named %s',
  async (name) => {
    const results: unknown[] = []
    class Handler {
      readonly contract = contract;
      [name](): string {
        return 'called'
      }
      handle(): void {
        results.push((Reflect.get(this, name) as () => string)())
      }
    }
    await using bus = createBus({ storage: memoryStorage(), handlers: [new Handler()] })
    await bus.send(contract, {})
    await bus.drain()
    expect(results).toEqual(['called'])
  },
)

it('still refuses a function that is given as an option', () => {
  expect(() => defineHandler({ contract, handle: () => undefined, backoff: (() => 5) as never })).toThrow(
    'handler.backoff',
  )
})
