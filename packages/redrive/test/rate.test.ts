import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger, type MessageStore } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { createRedrive, memoryAudit, storePlace } from '../src/index.ts'
import { bench, credentials } from './arrange.ts'

const count = 10_000
const ratePerSecond = 500

it('keeps its rate over 10 000 dead letters, and audits each of them', async () => {
  const clock = manualClock()
  const inbox = memoryStorage({ clock }).inbox as unknown as MessageStore
  const body = Buffer.from('{}')
  let isMended = false
  const lease = async (): Promise<number> => {
    const request = { owner: 'w', limit: 1000, leaseMs: 60_000, maxAttempts: 9 }
    const { envelopes } = await inbox.lease(request)
    await inbox.settle(
      envelopes.map((envelope) =>
        !isMended
          ? { kind: 'deadLettered', lease: envelope.lease, category: 'UNKNOWN', code: 'CLOSED' }
          : { kind: 'succeeded', lease: envelope.lease },
      ),
    )
    return envelopes.length
  }
  for (let stored = 0; stored < count; stored += 1000) {
    const messages = Array.from({ length: 1000 }, () => ({
      id: uuidV7(),
      contractName: 'a',
      contractVersion: 1,
      body,
    }))
    await inbox.append(messages)
    while ((await lease()) > 0);
  }
  expect((await inbox.statusCounts()).parked).toBe(count)

  isMended = true
  const audit = memoryAudit()
  const places = [storePlace({ store: inbox, principal: 'operator' })]
  const tool = createRedrive({ places, audit, credentials, clock, logger: silentLogger })
  const expiresAt = new Date(clock.now() + 3_600_000)
  const approval = { approver: 'a', reason: 'b', scope: ['inbox'], expiresAt }
  const startedMs = clock.monotonic()
  const moved: (readonly [atMs: number, count: number])[] = []
  let report: Awaited<ReturnType<typeof tool.execute>> | undefined
  void tool
    .execute(await tool.plan(), {
      approval,
      ratePerSecond,
      onProgress: (group) => moved.push([clock.monotonic() - startedMs, group.moved]),
    })
    .then((done) => (report = done))
  while (report === undefined) {
    await clock.advance(50)
    await lease()
  }
  expect(report.groups).toMatchObject([{ chosen: count, moved: count, completed: count, failedAgain: 0 }])
  // The first batch may be sent at once; after that the rate is never exceeded.
  expect(moved.filter(([atMs, sent]) => sent > (atMs / 1000) * ratePerSecond + 100)).toEqual([])
  expect(
    new Set(audit.records.filter(({ step }) => step === 'settled').map(({ letterId }) => letterId)).size,
  ).toBe(count)
})

it('does not wait for its rate limit once it is aborted', async () => {
  const { parkRows, redrive } = bench()
  await parkRows(2, 'A')
  const tool = redrive({ clock: manualClock() })
  const stopping = new AbortController()
  const running = tool.execute(await tool.plan({ places: ['inbox'] }), {
    approval: { approver: 'a', reason: 'b', scope: ['inbox'], expiresAt: new Date('2100-01-01') },
    stages: [],
    ratePerSecond: 0.01,
    signal: stopping.signal,
    onProgress: () => {
      stopping.abort(new Error('stopped'))
    },
  })
  await expect(running).rejects.toThrow('stopped')
})
