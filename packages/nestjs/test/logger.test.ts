import { expect, it } from '@jest/globals'
import { defineContract, silentLogger, type Logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { Test } from '@nestjs/testing'
import { LiteBusModule } from '../src/index.ts'

it("offers Nest's logger to the storage", async () => {
  const warnings: unknown[][] = []
  let adopted: Logger = silentLogger
  const storage = { ...memoryStorage(), adoptLogger: (logger: Logger) => void (adopted = logger) }
  const logger = {
    log: () => undefined,
    error: () => undefined,
    warn: (...line: unknown[]) => warnings.push(line),
  }
  const sends = [defineContract({ name: 'ship', version: 1 })]
  const module = LiteBusModule.forRoot({ storage, sends })
  const app = await Test.createTestingModule({ imports: [module] })
    .setLogger(logger)
    .compile()
  await app.init()
  adopted.warn('from the storage')
  await app.close()
  expect(warnings).toContainEqual(['from the storage', 'LiteBus'])
})
