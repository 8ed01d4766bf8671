/* A process that starts the servers of one checkout, sends their addresses, and ends them when its parent disconnects. */
import { startKafkaNode, startPostgresNode, startRabbitNode } from '@litebus/integration-tests/services'

const [broker] = process.argv.slice(2)
const disconnected = new Promise((resolve) => process.once('disconnect', resolve))
await using servers = new AsyncDisposableStack()
const addresses: NodeJS.ProcessEnv = { DATABASE_URL: servers.use(await startPostgresNode()).url }
if (broker === 'rabbitmq') addresses['AMQP_URL'] = servers.use(await startRabbitNode()).url
if (broker === 'kafka') addresses['KAFKA_URL'] = servers.use(await startKafkaNode()).url
if (process.connected) process.send?.(addresses)
await disconnected
