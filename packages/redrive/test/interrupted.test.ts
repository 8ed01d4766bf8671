import { describe, expect, it } from '@jest/globals'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace, storePlace } from '../src/index.ts'
import { approval, bench, source, type Bench } from './arrange.ts'

useVirtualTime()

const fast = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }

/** Removes the first dead letter, and crashes before the audit records that. */
async function interrupt({ redrive, audit }: Bench): Promise<void> {
  const append: typeof audit.append = (records) =>
    records[0]?.step === 'settled' ? Promise.reject(new Error('killed')) : audit.append(records)
  const tool = redrive({ audit: { ...audit, append } })
  await expect(tool.execute(await tool.plan(), fast)).rejects.toThrow('killed')
}

describe('after a redrive that crashed between a settlement and its audit record', () => {
  const letter = (messageId: string, queue: string, body: string) => ({
    destination: source,
    messageId,
    body: Buffer.from(body),
    headers: { 'x-first-death-queue': queue },
  })

  it.each([
    ['the same id from another queue', letter('a', 'orders', 'x'), letter('a', 'elsewhere', 'x')],
    ['the same id and another body', letter('a', 'orders', 'x'), letter('a', 'orders', 'y')],
    ['no id and the same body', letter('', 'orders', 'x'), letter('', 'orders', 'x')],
  ])('a dead letter with %s is published, not mistaken for the first', async (_, first, second) => {
    const parts = bench()
    const { transport, redrive, ready } = parts
    await transport.publisher.publish([first, second])
    await interrupt(parts)
    await redrive().execute(await redrive().plan(), fast)
    expect([ready(source), ready('orders') + ready('elsewhere')]).toEqual([0, 2])
  })

  it('a row that has failed again is requeued again', async () => {
    const parts = bench()
    const { inbox, redrive, parkRows } = parts
    await parkRows(1, 'A')
    await interrupt(parts)
    const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })
    await inbox.settle(
      envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'A' })),
    )
    await redrive().execute(await redrive().plan(), fast)
    expect(await inbox.statusCounts()).toMatchObject({ parked: 0, awaiting: 1 })
  })
})

it.each([
  ['a queue that shows all its messages', true, ['INFERRED', undefined]],
  ['a queue that may hide messages', false, [undefined]],
])('a resumed redrive of %s audits only the removals that it knows of', async (_, canScan, outcomes) => {
  const parts = bench()
  const { transport, audit } = parts
  await parts.park(2)
  await interrupt(parts)
  const scanning = { ...transport }
  if (canScan) scanning.scanner = transport.consumer
  else delete scanning.scanner
  const tool = parts.redrive({
    places: [brokerPlace({ transport: scanning, source, principal: 'operator', quietMs: 20 })],
  })
  await tool.execute(await tool.plan({ redriveId: audit.records[0]?.redriveId ?? '' }), fast)
  expect(audit.records.filter(({ step }) => step === 'settled').map(({ outcome }) => outcome)).toEqual(
    outcomes,
  )
})

it('a resumed redrive does not claim a dead letter that was purged in the meantime', async () => {
  const { inbox, parkRows, redrive, audit } = bench()
  await parkRows(1, 'A')
  const store = { ...inbox, requeue: () => Promise.reject(new Error('killed')) }
  const failing = redrive({ places: [storePlace({ store, principal: 'operator' })] })
  await expect(failing.execute(await failing.plan({ redriveId: 'r' }), fast)).rejects.toThrow('killed')
  const tool = redrive()
  await tool.purge(await tool.plan(), { approval: approval() })
  const resumed = await tool.plan({ redriveId: 'r', places: ['inbox'] })
  await tool.execute(resumed, fast)
  expect(resumed.notes).toEqual([])
  expect(audit.records.filter(({ redriveId }) => redriveId === 'r')).toMatchObject([{ step: 'intended' }])
})
