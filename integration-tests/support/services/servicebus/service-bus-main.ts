/* A Service Bus for tests in a process of its own; `service-bus-process.ts` starts it and tells it what to do. */
import type { ServiceBusAnswer, ServiceBusRequest } from './service-bus-process.ts'
import { startServiceBus } from './start-service-bus.ts'

const server = await startServiceBus({ maxMessageBytes: 1024 * 1024 })

const act = ({ act: what, queue }: ServiceBusRequest): void => {
  if (what === 'create') server.createQueue(queue)
  if (what === 'purge') server.purge(queue)
  if (what === 'remove') server.remove(queue)
}
const answer = (): void => {
  const { operations } = server
  const said: ServiceBusAnswer = { connectionString: server.connectionString(), operations }
  process.send?.(said)
}
process.on('message', (request: ServiceBusRequest) => {
  act(request)
  answer()
})
// Exit when the parent process is gone.
process.on('disconnect', () => process.exit())
answer()
