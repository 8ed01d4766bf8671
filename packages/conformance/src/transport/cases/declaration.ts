import type { DestinationKind } from '../fixture.ts'
import { concern, needsKind, type TransportCase } from '../support/define.ts'
import { expectEqual, expectThat } from '../support/expect.ts'
import { receive } from '../support/receiver.ts'

/** The transport's capabilities match those that the suite was bound with, so that no case is skipped by mistake. */
export function declarationCases(
  kinds: Readonly<Partial<Record<DestinationKind, unknown>>>,
): readonly TransportCase[] {
  return concern('declaration', [
    {
      title: 'every kind of destination declares what the suite was bound with',
      async run(fixture, scope) {
        for (const kind of Object.keys(kinds) as DestinationKind[]) {
          const target = await fixture.createDestination(kind)
          const transport = scope.use(fixture.connect())
          expectEqual(
            transport.capabilitiesOf(target.source),
            kinds[kind],
            `capabilities of a ${kind} source`,
          )
        }
      },
    },
    {
      title: 'declared limits agree with the declared abilities',
      async run(fixture, scope) {
        const target = await fixture.createDestination('plain')
        const transport = scope.use(fixture.connect())
        const declared = transport.capabilitiesOf(target.source)
        expectEqual(
          declared.maxDelayMs > 0,
          declared.delayedDelivery,
          'maxDelayMs > 0 compared with delayedDelivery',
        )
        expectEqual(
          declared.maxBatchMessages > 1,
          declared.batchPublish,
          'maxBatchMessages > 1 compared with batchPublish',
        )
        expectThat(declared.maxMessageBytes > 0, 'expected a size limit above zero')
        expectThat(
          declared.maxBatchBytes >= declared.maxMessageBytes,
          'expected a batch to have room for the largest message',
        )
        expectThat(transport.system !== '', 'expected the name of a messaging system')
      },
    },
    {
      title: 'a source with a missing dead-letter queue does not rely on it, or is not consumed',
      needs: needsKind('deadLetter'),
      async run(fixture, scope) {
        const target = await fixture.createDestination('deadLetter')
        await fixture.deleteSource(target.deadLetterSource ?? '')
        const transport = scope.use(fixture.connect())
        const mayDiscard = await receive(transport, target.source).then(
          () => transport.capabilitiesOf(target.source).nativeDeadLetter,
          () => false,
        )
        expectEqual(mayDiscard, false, 'nativeDeadLetter of a source that can be consumed from')
      },
    },
  ])
}
