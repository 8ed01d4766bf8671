import { amqpTransport } from '@litebus/transport-amqp'
import { testConditions, type StartBroker } from '../../../support/conditions/table.ts'
import { writeCertificate } from '../../../support/services/certificate.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { freePort } from '../../../support/services/free-port.ts'
import { startRabbitNode } from '../../../support/services/rabbitmq/start-rabbit-node.ts'

const start: StartBroker = async (resources, certificate) => {
  const address = `127.0.0.1:${String(await freePort())}`
  const file = await writeCertificate(resources, certificate)
  const settings = { 'listeners.ssl.1': address, 'ssl_options.certfile': file, 'ssl_options.keyfile': file }
  const node = resources.use(await startRabbitNode({ settings }))
  return {
    async stop() {
      await node.stop()
      return () => node.start()
    },
    async createAccount(name, first) {
      const own = `^${name}-`
      const grant = ({ write = `${own}|^amq\\.default$`, read = own } = {}) =>
        node.ctl(['set_permissions', name, own, write, read])
      const disconnect = () => node.ctl(['close_all_user_connections', name, 'closed by the test'])
      await node.ctl(['add_user', name, first])
      await grant()
      return {
        connect: ({ password, ca, logger }) =>
          amqpTransport({ url: `amqps://${name}:${password}@${address}`, socketOptions: { ca }, logger }),
        setPassword: (password) => node.ctl(['change_password', name, password]).then(disconnect),
        async revoke(permission) {
          await grant({ [permission]: '^$' })
          // Channels cache permissions, and a consumer is checked only when it subscribes.
          await disconnect()
          return grant
        },
      }
    },
  }
}

await describeWithServices('on RabbitMQ,', ['postgres', 'startRabbitNode'], ({ postgres }) => {
  testConditions(postgres, start, {
    outage: /ECONNREFUSED/u,
    credentials: /Login was refused/u,
    rotation: /Login was refused/u,
    read: /ACCESS.REFUSED/u,
    write: /ACCESS.REFUSED/u,
    certificate: /self-signed certificate/u,
  })
})
