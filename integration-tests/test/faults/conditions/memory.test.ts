import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { testConditions, type StartBroker } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

function withoutUsers(): never {
  throw new Error('expected only an outage: the broker in memory has no users')
}

const start: StartBroker = (resources) => {
  const broker = resources.use(memoryBroker())
  return {
    stop() {
      broker.faults.setReachable(false)
      broker.faults.dropConnections()
      return () => {
        broker.faults.setReachable(true)
      }
    },
    createAccount: () => ({
      connect: ({ logger }) => memoryTransport({ broker, logger }),
      setPassword: withoutUsers,
      revoke: withoutUsers,
    }),
  }
}

await describeWithServices('in memory,', ['postgres'], ({ postgres }) => {
  testConditions(postgres, start, { outage: /reach/u })
})
