import type { Transport } from '@litebus/core'
import type { OutboundMessage } from '@litebus/core/adapter'
import type { Scope } from '../../frame/scope.ts'
import type { TestDestination, TransportFixture } from '../fixture.ts'
import { eventually } from './eventually.ts'
import { message } from './messages.ts'
import { accepting, receive } from './receiver.ts'

/**
 * Ensures that the broker had time to deliver, without a fixed sleep: it makes several round trips through another
 * destination.
 */
export interface Barrier {
  /** Resolves after several round trips. */
  pass(): Promise<void>
}

const trips = 5

/** Opens a barrier; create its destination before anything connects. */
export async function openBarrier(
  fixture: TransportFixture,
  scope: Scope,
  target: TestDestination,
): Promise<Barrier> {
  const transport = scope.use(fixture.connect())
  const receiver = await receive(transport, target.source, { handle: accepting })
  let sent = 0
  return {
    async pass() {
      for (let trip = 0; trip < trips; trip += 1) {
        sent += 1
        await timersHadTheirTurn()
        const id = `barrier-${String(sent)}`
        // A connection loss may affect the barrier too: it republishes until confirmed, and accepts duplicates.
        await eventually(
          'a message of the barrier to be confirmed',
          () => send(transport, message(target, id)),
          {
            until: (status) => status === 'confirmed',
          },
        )
        await eventually('a message of the barrier to arrive', () => receiver.ids().includes(id), {
          until: (arrived) => arrived,
        })
      }
    },
  }
}

async function send(transport: Transport, outbound: OutboundMessage): Promise<string | undefined> {
  const [outcome] = await transport.publisher.publish([outbound])
  return outcome?.status
}

/** An in-memory transport delivers without yielding to the event loop, so yield once to let its deferred work run. */
function timersHadTheirTurn(): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, 2)
  })
}
