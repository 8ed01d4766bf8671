import { AsyncResource } from 'node:async_hooks'
import { execFileSync } from 'node:child_process'
import { expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'

const source = new URL('../../../../packages/core/src/util/process/fresh-context.ts', import.meta.url)

const program = `
const scope = new (require('node:async_hooks').AsyncLocalStorage)()
scope.run('request', async () => {
  const { inFreshContext } = await import(${JSON.stringify(source.href)})
  const handle = (id) => inFreshContext(async () => {
    const inherited = scope.getStore() ?? 'none'
    scope.enterWith(id)
    await new Promise(setImmediate)
    return inherited + ' ' + scope.getStore()
  })
  console.log([...(await Promise.all(['a', 'b'].map(handle))), scope.getStore()].join(', '))
})`

it('a fresh async context is empty, even if a request imported the package', () => {
  const output = execFileSync(process.execPath, ['--no-warnings', '--eval', program])
  expect(output.toString().trim()).toBe('none a, none b, request')
})

it('a runtime that hides the context of a resource, as Bun and Deno do, starts without a warning', async () => {
  const logger = { ...silentLogger, warn: jest.fn(), debug: jest.fn() }
  const handler = defineHandler({
    contract: defineContract({ name: 'job', version: 1 }),
    handle: () => undefined,
  })
  const { getOwnPropertySymbols } = Object
  const hidden = jest
    .spyOn(Object, 'getOwnPropertySymbols')
    .mockImplementation((one) => (one instanceof AsyncResource ? [] : getOwnPropertySymbols(one)))
  await using bus = createBus({ storage: memoryStorage(), handlers: [handler], logger })
  hidden.mockRestore()
  await bus.start()

  expect(logger.warn).not.toHaveBeenCalled()
  expect(JSON.stringify(logger.debug.mock.calls)).toContain('import it at startup')
})
