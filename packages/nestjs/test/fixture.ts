import { defineContract } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import type { ModuleMetadata } from '@nestjs/common'
import { Test, type TestingModuleBuilder } from '@nestjs/testing'
import { LiteBusModule, type LiteBusModuleOptions } from '../src/index.ts'
import { getTestBus, withTestBus } from '../src/testing.ts'

export interface Order {
  readonly id: string
}
export const placed = defineContract<Order>({ name: 'placed', version: 1 })
export const invoiced = defineContract<Order>({ name: 'invoiced', version: 1 })

export function builderOf(
  metadata: ModuleMetadata,
  options: Partial<LiteBusModuleOptions> = {},
): TestingModuleBuilder {
  const bus = LiteBusModule.forRoot<unknown>({ storage: memoryStorage(), sends: [invoiced], ...options })
  return Test.createTestingModule({ ...metadata, imports: [bus, ...(metadata.imports ?? [])] })
}

export async function start(builder: TestingModuleBuilder) {
  const app = await (await builder.compile()).init()
  return Object.assign(app, { [Symbol.asyncDispose]: () => app.close() })
}

export async function startWithTestBus(...args: Parameters<typeof builderOf>) {
  const app = await start(withTestBus(builderOf(...args)))
  return Object.assign(app, { bus: getTestBus(app) })
}
