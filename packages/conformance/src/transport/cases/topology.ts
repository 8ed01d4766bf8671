import { isLiteBusError } from '@litebus/core'
import type { ServiceTopology } from '@litebus/core/adapter'
import { isMissingResource } from '@litebus/core/internal'
import type { TransportFixture } from '../fixture.ts'
import { concern, type TransportCase } from '../support/define.ts'
import { eventually } from '../support/eventually.ts'
import { expectEqual, expectThat, publishAll } from '../support/expect.ts'
import { accepting, receive } from '../support/receiver.ts'
import {
  contractName,
  remove,
  routed,
  subscriberOf,
  testServices,
  type TestService,
} from '../support/services.ts'

const common: Pick<TransportCase, 'needs' | 'timeoutMs'> = {
  needs: { capability: 'topology', met: ({ topology }) => topology === true },
  timeoutMs: 90_000,
}

/** `topologyOf` connects services without losing a message, and lets the bus notice a queue that has been deleted. */
export const topologyCases: readonly TransportCase[] = concern('topology', [
  {
    ...common,
    title: 'verify reports missing objects without creating them, and passes after apply',
    async run(fixture, scope) {
      const { named, open } = testServices(fixture, scope)
      const needs = { ...subscriberOf(named('orders')), receivesCommands: true }
      const { topology } = open('billing', needs)
      await expectMissing(topology, 'before apply')
      await expectMissing(topology, 'after an earlier verify')
      await Promise.all([topology.apply(), open('billing', needs).topology.apply()])
      await topology.verify()
      // The bus looks for a deleted queue with these descriptions, which have one queue each.
      await open('billing', { subscribes: [{ stream: named('orders'), contracts: [] }] }).topology.verify()
      await open('billing', { sendsTo: [named('billing')] }).topology.verify()
    },
  },
  {
    ...common,
    title:
      'each subscriber gets the events of its streams in the order of their key, also after another apply',
    async run(fixture, scope) {
      const { named, start } = testServices(fixture, scope)
      const [orders, refunds] = [named('orders'), named('refunds')]
      const shop = await start('shop', { publishes: [orders, refunds] })
      await start('billing', subscriberOf(refunds, orders))
      const mail = await start('mail', subscriberOf(orders))
      await publishAll(shop.transport, routed(shop.topology.eventRoute(refunds, contractName), 'refund'))
      await publishAll(shop.transport, routed(shop.topology.eventRoute(orders, contractName), 'a', 'b', 'c'))

      await shop.topology.apply()
      const billing = await start('billing', subscriberOf(refunds, orders))
      await expectDelivered(billing, billing.topology.eventSources[0], ['refund'])
      await expectDelivered(billing, billing.topology.eventSources[1], ['a', 'b', 'c'])
      await expectDelivered(mail, mail.topology.eventSources[0], ['a', 'b', 'c'])
    },
  },
  {
    ...common,
    title: 'an event without a subscriber is confirmed',
    async run(fixture, scope) {
      const { named, start } = testServices(fixture, scope)
      const { transport, topology } = await start('shop', { publishes: [named('orders')] })
      await publishAll(transport, routed(topology.eventRoute(named('orders'), contractName), 'a'))
    },
  },
  {
    ...common,
    title: 'commands wait in order for a receiver that has never started',
    async run(fixture, scope) {
      const { named, start } = testServices(fixture, scope)
      const shop = await start('shop', { sendsTo: [named('billing')] })
      await publishAll(shop.transport, routed(shop.topology.commandRoute(named('billing')), 'a', 'b', 'c'))
      const billing = await start('billing', { receivesCommands: true })
      await expectDelivered(billing, billing.topology.commandSource, ['a', 'b', 'c'])
    },
  },
  {
    ...common,
    title: 'verify reports a deleted subscription, unless its events are kept, and apply restores it',
    async run(fixture, scope) {
      const { named, open, start } = testServices(fixture, scope)
      const needs = subscriberOf(named('orders'))
      const shop = await start('shop', { publishes: [named('orders')] })
      const publish = (id: string): Promise<void> =>
        publishAll(shop.transport, routed(shop.topology.eventRoute(named('orders'), contractName), id))
      const { topology } = await start('billing', needs)
      await publish('before')
      await deleteQueue(fixture, topology, topology.eventSources[0], named('billing'))

      const billing = open('billing', needs)
      const isReported = await reportsMissing(billing.topology)
      await billing.topology.apply()
      await billing.topology.verify()
      await publish('after')
      const ids = await deliveredUntil(billing, billing.topology.eventSources[0], 'after')
      // A log keeps its events when a consumer group is deleted, so there is no loss to report.
      expectThat(
        isReported || ids.includes('before'),
        'expected verify to throw missingResource for a subscription that was deleted with an event, found success',
      )
    },
  },
  {
    ...common,
    title: 'verify reports a deleted command queue to its receiver and to its senders',
    async run(fixture, scope) {
      const { named, open, start } = testServices(fixture, scope)
      const { topology } = await start('billing', { receivesCommands: true })
      await topology.verify()
      await deleteQueue(fixture, topology, topology.commandSource, named('billing'))
      await eventually(
        'verify to throw missingResource for a deleted queue',
        () => reportsMissing(topology),
        {
          until: (isReported) => isReported,
        },
      )
      await expectMissing(
        open('shop', { sendsTo: [named('billing')] }).topology,
        'for a sender to a deleted queue',
      )
    },
  },
])

/** Whether `verify` fails with the mark that a bus needs to report a loss. Any other error fails the case. */
async function reportsMissing(topology: ServiceTopology): Promise<boolean> {
  try {
    await topology.verify()
    return false
  } catch (error) {
    if (isLiteBusError(error, 'TOPOLOGY_MISMATCH') && isMissingResource(error)) return true
    throw new Error(
      'expected verify to throw missingResource of @litebus/core/adapter, found another error, for which a bus reports no loss',
      { cause: error },
    )
  }
}

async function expectMissing(topology: ServiceTopology, when: string): Promise<void> {
  expectThat(
    await reportsMissing(topology),
    `expected verify to throw missingResource ${when}, found success`,
  )
}

/** Removes the objects of a queue. Without `remove`, or if no object has the name of its service, the fixture deletes it. */
async function deleteQueue(
  fixture: TransportFixture,
  topology: ServiceTopology,
  source: string | undefined,
  service: string,
): Promise<void> {
  const own = topology.resources.filter(({ name }) => name.includes(service))
  if (topology.remove === undefined || own.length === 0) return fixture.deleteSource(required(source))
  for (const resource of own.toReversed()) await remove(topology, resource)
}

/** Accepts the deliveries of a source up to the one with the last id, and returns their ids. */
async function deliveredUntil(
  { transport }: TestService,
  source: string | undefined,
  last: string | undefined,
): Promise<readonly string[]> {
  const receiver = await receive(transport, required(source), { handle: accepting })
  let count = 1
  while ((await receiver.nth(count)).message.messageId !== last) count += 1
  await receiver.subscription.stop({ budgetMs: 10_000 })
  return receiver.ids()
}

async function expectDelivered(
  service: TestService,
  source: string | undefined,
  ids: readonly string[],
): Promise<void> {
  expectEqual(await deliveredUntil(service, source, ids.at(-1)), ids, `deliveries from ${String(source)}`)
}

function required(source: string | undefined): string {
  if (source !== undefined) return source
  throw new Error('expected an event source for each stream, and a commandSource for a receiver, found none')
}
