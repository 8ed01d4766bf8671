import { expect, it } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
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

it('keeps a message with a tenant from a named source as a dead letter, until trustTenant is set', async () => {
  await using world = arrange()
  const undecided = await world.billing()
  await world.deliver('7', ofAcme)
  const { records } = await undecided.storage.inbox.query({ states: ['parked'] })
  expect([world.tenants, records[0]?.failures.at(-1)?.text]).toEqual([
    [],
    expect.stringContaining('trustTenant: true'),
  ])
  await world.stop(undecided)
  const { storage } = await world.billing({ trustTenant: true })
  await storage.inbox.requeue({ ids: records.map(({ message }) => message.id) })
  await world.clock.advance(5000)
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
