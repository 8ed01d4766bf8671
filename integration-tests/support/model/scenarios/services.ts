import type { Command, History } from '../history.ts'
import { on, request, wait } from './scenario.ts'

const traffic = request(
  { send: 'placed', key: 'k1' },
  { send: 'paid', key: 'k1' },
  { send: 'command', key: 'k1' },
)
const faults: readonly Command[] = [
  { on, broker: 'loseAck' },
  { on, broker: 'loseConfirm' },
  { on, broker: 'disconnect' },
  { on: 1, crashAfterCalls: 2 },
  { on: 1, freezeMs: 40_000 },
  { on, broker: 'redeliverAll' },
  { on, broker: 'forgetBindings' },
]

/** Two services, of which the subscriber has two readers, through each fault of their transport. */
export const transportFaults: History = {
  broker: 'queues',
  services: [
    { instances: 1, handlers: [] },
    {
      instances: 2,
      handlers: [
        { contract: 'placed', group: 'default', kind: 'transactional' },
        { contract: 'paid', group: 'default', kind: 'transactional' },
      ],
    },
  ],
  commands: faults.flatMap((fault) => [traffic, fault, traffic, wait(1000)]),
}
