import { describe, it } from '@jest/globals'
import { registerSuite, transportConformance } from '@litebus/conformance'
import { createToyBroker } from './toy-broker.ts'
import { toyTransport } from './toy-transport.ts'

registerSuite(
  transportConformance({
    adapter: 'toy',
    profile: {
      kinds: { plain: toyTransport(createToyBroker()).capabilitiesOf('any') },
      foreignPublisher: false,
    },
    open: () => {
      const broker = createToyBroker()
      let created = 0
      return Promise.resolve({
        createDestination() {
          created += 1
          const name = `queue-${String(created)}`
          broker.declare(name)
          return Promise.resolve({ destination: name, source: name })
        },
        connect: () => toyTransport(broker),
        count: (source) => Promise.resolve(broker.count(source)),
        deleteSource(source) {
          broker.remove(source)
          return Promise.resolve()
        },
        disrupt: {
          cutConnections() {
            broker.cut()
            return Promise.resolve()
          },
          cancelConsumers(source) {
            broker.cancel(source)
            return Promise.resolve()
          },
        },
      })
    },
  }),
  { describe, it },
)
