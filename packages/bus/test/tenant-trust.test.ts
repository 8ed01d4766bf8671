import { expect, it } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
import { memoryTransport } from '@litebus/transport-memory'
import { createBus } from '../src/index.ts'
import { fixture, headersOf } from './fixture.ts'

const invoice = defineContract<number>({ name: 'invoice', version: 1 })
const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
const ofAcme = { headers: { ...headersOf('invoice'), 'tenant-id': 'acme' } }

function arrange() {
  const world = fixture()
  const tenants: unknown[] = []
  const handlers = [invoice, placed].map((contract) =>
    defineHandler({ contract, handle: (_, { tenantId }) => void tenants.push(tenantId) }),
  )
  const billing = (ingress = {}) =>
    world.start([], { service: 'billing', source: 'billing', handlers, ingress })
  return Object.assign(world, { tenants, billing })
}

it('asks at the start whether to trust the tenants of a named source', () => {
  const { storage, broker } = fixture()
  const handlers = [defineHandler({ contract: invoice, handle: () => undefined })]
  const create = (ingress: object) => () =>
    createBus({ storage, transport: memoryTransport({ broker }), source: 'billing', handlers, ingress })
  expect(create({})).toThrow(/expected ingress.trustTenant for the source billing.*true.*false/u)
  expect(create({ trustApplicationHeaders: true })).not.toThrow()
})

it('keeps the tenant of a named source on request', async () => {
  await using world = arrange()
  await world.billing({ trustTenant: true })
  await world.deliver('7', ofAcme)
  expect(world.tenants).toEqual(['acme'])
})

it('drops the tenant of a named source on request, but not that of its own subscriptions', async () => {
  await using world = arrange()
  await world.billing({ trustTenant: false })
  const orders = await world.start([], { service: 'orders', publishes: [placed] })
  await orders.publish(placed, 1, { tenantId: 'globex' })
  await world.clock.advance(5000)
  await world.deliver('7', ofAcme)
  expect(world.tenants).toEqual(['globex', undefined])
})

it('does not ask an instance that only sends', () => {
  const { storage, broker } = fixture()
  const handlers = [defineHandler({ contract: invoice, handle: () => undefined })]
  const transport = memoryTransport({ broker })
  expect(() => createBus({ storage, transport, source: 'billing', handlers, sendOnly: true })).not.toThrow()
})
