import { describe, expect, it } from '@jest/globals'
import { defineHandler, fromEventBridge } from '@litebus/core'
import { bench, contractHeaders, done, orderPlaced } from './arrange.ts'

describe('createConsumer', () => {
  it.each([
    [{ maxAttempts: 1 }, 'retry.maxAttempts'],
    [{ backoff: { initialDelayMs: 5 } }, 'retry.backoff'],
    [{ timeoutMs: 5 }, 'executionBudgetMs'],
  ] as const)('refuses %j on a handler, and names %s', (options, replacement) => {
    const handlers = [defineHandler({ contract: orderPlaced, ...options, handle: done })]
    expect(() => bench().consumer(done, { handlers })).toThrow(`set ${replacement} on the consumer`)
  })

  it('refuses delayed retries on an ordered source, unless they may be overtaken', () => {
    const retry = { mode: 'brokerDelayed', deadLetterDestination: 'orders.dead' } as const
    const { consumer } = bench([{ name: 'orders', ordered: true }])
    expect(() => consumer(done, { retry })).toThrow("retry.ordering to 'allowReorder'")
    expect(consumer(done, { retry: { ...retry, ordering: 'allowReorder' } }).state).toBe('idle')
    expect(bench().consumer(done, { retry }).state).toBe('idle')
  })

  it('refuses a dead-letter destination that may confirm a copy and drop it', () => {
    const { consumer, transport } = bench()
    const capabilitiesOf = (name: string) => ({ ...transport.capabilitiesOf(name), mayDropUnrouted: true })
    expect(() => consumer(done, { transport: { ...transport, capabilitiesOf } })).toThrow(
      "entities: [{ name: 'orders.dead', queue: true }]",
    )
  })

  it('refuses to both keep and drop the tenant', () => {
    expect(() => bench().consumer(done, { trustApplicationHeaders: true, trustTenant: false })).toThrow(
      'contradicts',
    )
  })
})

describe('a message with a tenant', () => {
  const headers = { ...contractHeaders, 'tenant-id': 'acme', region: 'eu' }

  async function consumed(options: object) {
    const parts = bench()
    await using consumer = parts.consumer(done, options)
    parts.put({ messageId: 'a', headers })
    await consumer.start()
    await parts.clock.advance(1)
    return { tenants: parts.seen.map(({ context }) => context.tenantId), dead: parts.waiting('orders.dead') }
  }

  it('becomes a dead letter that names trustTenant, with all its headers', async () => {
    const { tenants, dead } = await consumed({})
    expect([tenants, dead]).toMatchObject([[], [{ headers }]])
    expect(Object.values(dead[0]?.headers ?? {})).toContain('TRUST_TENANT_UNSET')
  })

  it.each([
    [{ trustTenant: true }, 'acme'],
    [{ trustApplicationHeaders: true }, 'acme'],
    [{ trustTenant: false }, undefined],
  ])('is handled with %j for the tenant %s', async (options, tenant) => {
    expect(await consumed(options)).toEqual({ tenants: [tenant], dead: [] })
  })
})

it('dead-letters an envelope that its reader cannot process at once', async () => {
  const { clock, consumer, put, waiting } = bench()
  await using subject = consumer(done, { contractOf: fromEventBridge() })
  const resources = `${'{"0":'.repeat(100_000)}1${'}'.repeat(100_000)}`
  const body = Buffer.from(`{"id":"1","detail-type":"order-placed","detail":{},"resources":${resources}}`)
  put({ messageId: 'a', headers: { region: 'eu' }, body })
  await subject.start()
  await clock.advance(1)
  expect(waiting('orders.dead')).toMatchObject([{ headers: { region: 'eu' } }])
})
