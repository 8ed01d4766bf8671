import { expect, it } from '@jest/globals'
import { reject, retry, type HandlerReturn, type HeaderValue } from '@litebus/core'
import { expectTerminals } from '../../../support/consumer/expect-terminals.ts'
import { openConsumer } from '../../../support/consumer/open-consumer.ts'
import { eventually } from '../../../support/services/index.ts'
import { withDeliveries } from '../../../support/transports/altered-transport.ts'
import { describeTransports } from '../../../support/transports/describe-transports.ts'
import { contractHeaders } from '../../../support/transports/message-path.ts'
import { readAll } from '../../../support/transports/read-all.ts'

const hops: readonly [string, 'again' | 'dead', () => HandlerReturn, string][] = [
  ['a retry copy', 'again', () => retry({ code: 'LATER' }), 'acked_retry'],
  ['a dead-letter copy', 'dead', () => reject({ code: 'NO' }), 'acked_dead_letter'],
]

await describeTransports('the copies of a consumer', ({ profile, withPath }) => {
  it.each(hops)(
    '%s is stored at the broker before its original is acknowledged',
    (_name, place, handle, as) =>
      withPath(async (path) => {
        let accepted = 0
        const subject = await openConsumer(path, {
          handle,
          wrap: (transport) =>
            withDeliveries(transport, (delivery) => ({
              ...delivery,
              async accept() {
                // The accept blocks here, so this wait times out if the original is acknowledged before its copy is
                // published.
                await eventually(
                  async () => {
                    expect(await path.fixture.count(subject[place].source)).toBe(1)
                  },
                  { expectation: 'the copy at the broker' },
                )
                accepted += 1
                return delivery.accept()
              },
            })),
        })
        await subject.order('a')
        await subject.consumer.start()
        await expectTerminals(path, subject, { deliveries: 1, [as]: 1 })
        expect(accepted).toBe(1)
      }),
  )

  it('show each attempt the headers that the first one saw, whatever their types', () =>
    withPath(async (path) => {
      const seen: Readonly<Record<string, string>>[] = []
      const again = await path.fixture.createDestination('plain')
      const subject = await openConsumer(path, {
        source: again,
        retry: { retryDestination: again.destination },
        handle(_, { headers }) {
          seen.push(headers)
          return retry({ code: 'LATER' })
        },
      })
      const structured: Readonly<Record<string, HeaderValue>> =
        subject.transport.system === 'kafka' ? {} : { table: { a: { b: 1 } }, list: ['x', 2] }
      const raw = new Uint8Array([0xff, 0xfe])
      await subject.put({ messageId: 'a', headers: { ...contractHeaders, ...structured, raw, note: 'ž' } })
      await subject.consumer.start()
      await expectTerminals(path, subject, { deliveries: 3, acked_retry: 2, acked_dead_letter: 1 })
      expect(Object.keys(seen[0] ?? {}).toSorted()).toEqual(
        [...Object.keys(structured), 'note', 'raw'].toSorted(),
      )
      expect(seen.slice(1)).toEqual([seen[0], seen[0]])
    }))

  it('that were parked restart at attempt one when they are moved back', () =>
    withPath(async (path) => {
      const attempts: number[] = []
      const again = await path.fixture.createDestination('plain')
      const subject = await openConsumer(path, {
        source: again,
        retry: { retryDestination: again.destination, maxAttempts: 2 },
        handle(_, { attempt }) {
          attempts.push(attempt)
          return retry({ code: 'LATER' })
        },
      })
      await subject.order('a')
      await subject.consumer.start()
      await expectTerminals(path, subject, { acked_dead_letter: 1 })
      const [dead] = await readAll(path, subject.dead, 1)
      if (dead === undefined) throw new Error('expected a dead letter')
      await subject.put({
        messageId: 'a',
        body: dead.body,
        headers: dead.headers as Record<string, HeaderValue>,
      })
      await expectTerminals(path, subject, { acked_dead_letter: 2 })
      expect(attempts).toEqual([1, 2, 1, 2])
    }))

  if (profile.kinds.deadLetter?.nativeDeadLetter !== true) return
  it('are not needed where the broker dead-letters natively, which is logged with category and code', () =>
    withPath(async (path) => {
      const subject = await openConsumer(path, {
        source: 'deadLetter',
        handle: () => reject({ code: 'NO_SUCH_CUSTOMER' }),
        retry: { mode: 'none', maxAttempts: 1, deadLetterDestination: undefined as unknown as string },
      })
      await subject.order('a')
      await subject.consumer.start()
      await expectTerminals(path, subject, { deliveries: 1, discarded: 1 })
      await eventually(
        async () => {
          expect(await path.fixture.count(subject.target.deadLetterSource ?? '')).toBe(1)
        },
        { expectation: 'a dead letter at the broker' },
      )
      expect(subject.text()).toMatch(/"messageId":"a".*"category":"REJECTED","code":"NO_SUCH_CUSTOMER"/)
    }))
})
