/* eslint-disable @typescript-eslint/no-extraneous-class -- Nest identifies modules and providers by their class */
import { expect, it } from '@jest/globals'
import { defineContract } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { applyDecorators, UseGuards } from '@nestjs/common'
import { REQUEST } from '@nestjs/core'
import { Test } from '@nestjs/testing'
import {
  HandlerGroup,
  LiteBusModule,
  LiteBusService,
  OnBatch,
  OnMessage,
  OnSchedule,
  type LiteBusModuleOptions,
} from '../src/index.ts'
import { builderOf, invoiced, placed, start } from './fixture.ts'

const onOrm = { storage: { ...memoryStorage(), lendsTransactions: false } }
const ship = defineContract({ name: 'ship', version: 1, receiver: 'shipping' })

@HandlerGroup('mail', { concurrency: 1 })
class Mail {
  @OnMessage(placed)
  send() {
    return undefined
  }
}

it.each<[string, unknown[], Partial<LiteBusModuleOptions>, string]>([
  ['a missing contract', [OnMessage(undefined as never)], {}, 'move the contract to a file of its own'],
  ['a name instead of a contract', [OnMessage('placed' as never)], {}, 'contract'],
  ['a misspelt option', [OnMessage(placed, { maxAtempts: 1 } as never)], {}, 'maxAttempts'],
  ['an option out of range', [OnMessage(placed, { maxAttempts: 0 })], {}, 'maxAttempts'],
  ['a bad group name', [OnMessage(placed, { group: 'Big Mail' })], {}, 'such as order-history'],
  ['a bad cron expression', [OnSchedule(placed, { cron: 'daily', missed: 'once' })], {}, 'such as "0 3'],
  ['a second handler', [OnMessage(placed, { group: 'mail' })], {}, 'Mail.send .* give each its own group'],
  ['a guard', [OnMessage(placed), UseGuards({ canActivate: () => false })], {}, 'use the option middleware'],
  [
    'a transaction that nobody opens',
    [OnMessage(placed, { transactional: true })],
    onOrm,
    'pass transactionHost',
  ],
  ['a batch on such a storage', [OnBatch(placed)], onOrm, 'use @OnMessage'],
  ['a batch in middleware', [OnBatch(placed)], { middleware: [(_, next) => next()] }, 'set skipMiddleware'],
  [
    'a command of another service',
    [OnMessage(ship)],
    { service: 'billing', transport: memoryTransport({ broker: memoryBroker() }) },
    'to be billing',
  ],
])('names class, method and remedy for %s', async (_, decorators, options, remedy) => {
  class Billing {
    @applyDecorators(...(decorators as MethodDecorator[]))
    issue() {
      return undefined
    }
  }
  await expect(start(builderOf({ providers: [Mail, Billing] }, options))).rejects.toThrow(
    new RegExp(`^LiteBusModule: Billing.issue in RootTestModule: .*${remedy}`),
  )
})

it('refuses a static handler', async () => {
  class Billing {
    @OnMessage(placed)
    static issue() {
      return undefined
    }
  }
  await expect(start(builderOf({ providers: [Billing] }))).rejects.toThrow(
    /Billing.issue.*make it an instance method/,
  )
})

it('refuses different options for one group', async () => {
  @HandlerGroup('mail', { concurrency: 2 })
  class Billing {
    @OnMessage(invoiced)
    issue() {
      return undefined
    }
  }
  await expect(start(builderOf({ providers: [Mail, Billing] }))).rejects.toThrow(
    /Billing.issue.*Mail.send.*one @HandlerGroup/,
  )
})

it.each([
  [{ service: 'Not Valid' }, /^bus: expected service/],
  [{ groups: { typo: {} } }, /^bus: .*typo/],
  [{ groups: { mail: { concurrency: -1 } } }, /^(?!.*Mail.send).*concurrency/],
  [{ storage: undefined as never }, /expected options with a storage/],
  [{ transactionHost: {} as never }, /transactionHost/],
])('blames no method for the options %j', async (options, message) => {
  await expect(start(builderOf({ providers: [Mail] }, options))).rejects.toThrow(message)
})

it('refuses a second bus', async () => {
  const imports = [LiteBusModule.forRoot({ storage: memoryStorage() })]
  await expect(start(builderOf({ imports }))).rejects.toThrow('keep one')
})

it('refuses options that depend on a request', async () => {
  const imports = [
    LiteBusModule.forRootAsync({ inject: [REQUEST], useFactory: () => ({ storage: memoryStorage() }) }),
  ]
  await expect(start(Test.createTestingModule({ imports }))).rejects.toThrow('only singletons')
})

it('refuses a send from a factory', async () => {
  const useFactory = (bus: LiteBusService) => bus.send(invoiced, { id: '7' })
  const providers = [{ provide: 'early', inject: [LiteBusService], useFactory }]
  await expect(start(builderOf({ providers }))).rejects.toThrow('use it in onModuleInit or later')
})
