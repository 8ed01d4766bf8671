import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, reject, systemClock, wireHeaders } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { hopHeaders } from '@litebus/core/adapter'
import { brokerPlace, createRedrive, memoryAudit } from '@litebus/redrive'
import { eventually } from '../../../support/services/index.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'

const contract = defineContract<{ readonly cause: string }>({ name: 'order-placed', version: 1 })
const causes = ['MENDED_A', 'MENDED_B', 'BROKEN_A', 'BROKEN_B']
const isLong = process.env.LITEBUS_LONG === '1'
const each = isLong ? 250 : 15
/** How long each stage watches for dead letters that fail again; it waits the full time if none does. */
const pace = isLong ? { watchMs: 2000 } : { watchMs: 1000, stages: [1] }

await describeTransports('the dead letters of a broker', ({ withPath }) => {
  it(
    'are listed by cause, and redriven where their cause is fixed',
    () =>
      withPath(async (path) => {
        const [orders, dead] = [
          await path.fixture.createDestination('plain'),
          await path.fixture.createDestination('plain'),
        ]
        const [transport, looking] = [path.fixture.connect(), path.fixture.connect()]
        const letters = causes.flatMap((cause) =>
          Array.from({ length: each }, () => ({ cause, messageId: uuidV7() })),
        )
        const outcomes = await transport.publisher.publish(
          letters.map(({ cause, messageId }) => ({
            destination: dead.destination,
            messageId,
            body: Buffer.from(JSON.stringify({ cause })),
            headers: {
              [wireHeaders.messageId]: messageId,
              [wireHeaders.contractName]: contract.name,
              [wireHeaders.contractVersion]: '1',
              [hopHeaders.originDestination]: orders.destination,
              [hopHeaders.failureCategory]: 'REJECTED',
              [hopHeaders.failureCode]: cause,
              [hopHeaders.lastFailureAt]: '2026-01-02T03:04:05.000Z',
              [hopHeaders.deadLetter]: 'true',
            },
          })),
        )
        expect(new Set(outcomes.map(({ status }) => status))).toEqual(new Set(['confirmed']))
        const handled: string[] = []
        const consumer = createConsumer({
          transport,
          source: orders.source,
          concurrency: 10,
          retry: { deadLetterDestination: dead.destination },
          handlers: [
            defineHandler({
              contract,
              handle({ cause }, { messageId }) {
                if (cause.startsWith('BROKEN')) return reject({ code: cause })
                handled.push(messageId)
                return undefined
              },
            }),
          ],
        })
        await consumer.start()
        const place = brokerPlace({
          transport: looking,
          source: dead.source,
          principal: 'operator',
          keepsReturned: true,
        })
        // Freeze the clock while watching a dead letter that will fail again, so that it returns in time on a busy
        // machine.
        let standsAtMs: number | undefined
        const redrive = createRedrive({
          clock: { ...systemClock, monotonic: () => standsAtMs ?? systemClock.monotonic() },
          places: [place],
          audit: memoryAudit(),
          credentials: { application: ['orders'] },
        })
        const { groups } = await redrive.groups()
        expect(groups.map(({ failure, count }) => [failure.code, count]).toSorted()).toEqual(
          causes.map((cause) => [cause, each]).toSorted(),
        )
        const plan = await redrive.plan()
        await eventually(
          async () => {
            expect(await path.fixture.count(dead.source)).toBe(causes.length * each)
          },
          { expectation: 'a dry run to have changed no count at the broker' },
        )
        const approval = {
          approver: 'a',
          reason: 'b',
          scope: [dead.source],
          expiresAt: new Date(Date.now() + 600_000),
        }
        const report = await redrive.execute(plan, {
          approval,
          ...pace,
          ratePerSecond: 1000,
          onProgress({ groupId }) {
            const code = plan.groups.find((group) => group.groupId === groupId)?.failure.code
            standsAtMs = code?.startsWith('BROKEN') === true ? systemClock.monotonic() : undefined
          },
        })
        await eventually(
          () => {
            expect(new Set(handled).size).toBe(2 * each)
          },
          { expectation: 'the fixed dead letters to be handled' },
        )
        await consumer.stop()
        const stopped = report.groups.filter(({ stoppedBecause }) => stoppedBecause !== undefined)
        expect(stopped.map(({ moved, failedAgain }) => [moved, failedAgain])).toEqual([
          [1, 1],
          [1, 1],
        ])
        const mended = letters
          .filter(({ cause }) => cause.startsWith('MENDED'))
          .map(({ messageId }) => messageId)
        expect(new Set(handled)).toEqual(new Set(mended))
        const left = await redrive.groups()
        expect(left.groups.map(({ count }) => count)).toEqual([each, each])
        await Promise.all([transport.close(), looking.close()])
      }),
    90_000,
  )
})
