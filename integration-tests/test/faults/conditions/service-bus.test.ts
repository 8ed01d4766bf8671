import { azureServiceBusTransport } from '@litebus/transport-azure-service-bus'
import { testConditions, type StartBroker } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startTcpProxy } from '../../../support/services/index.ts'
import type { AccessKeys } from '../../../support/services/servicebus/authorization.ts'
import { startServiceBus } from '../../../support/services/servicebus/start-service-bus.ts'

const rights = ['Send', 'Listen', 'Manage'] as const

/** The stand-in has no TLS. It checks no signature either, so it forgets a key whose password has changed. */
const start: StartBroker = async (resources) => {
  const keys: Record<string, AccessKeys[string]> = {}
  const server = resources.use(await startServiceBus({ keys }))
  const network = resources.use(await startTcpProxy({ port: server.port }))
  return {
    stop() {
      network.refuse()
      network.cut()
      return () => {
        network.accept()
      }
    },
    createAccount(name, first) {
      const grant = () => (keys[name] = rights)
      grant()
      return {
        connect: ({ password, logger }) =>
          azureServiceBusTransport({
            connectionString: `Endpoint=sb://127.0.0.1:${String(network.port)};SharedAccessKeyName=${name};SharedAccessKey=${password};UseDevelopmentEmulator=true`,
            logger,
          }),
        setPassword(password) {
          if (password === first) grant()
          else Reflect.deleteProperty(keys, name)
          network.cut()
        },
        revoke(permission) {
          keys[name] = rights.filter((right) => right !== (permission === 'read' ? 'Listen' : 'Send'))
          // Rights are checked when a link opens.
          network.cut()
          return grant
        },
      }
    },
  }
}

await describeWithServices('on Service Bus,', ['postgres'], ({ postgres }) => {
  testConditions(postgres, start, {
    outage: /there was no connection/u,
    // A wrong key at start is refused like a missing permission to manage, so `start` throws.
    rotation: /key or credential may also be wrong|a wrong key/u,
    read: /consumers need Listen/u,
    write: /UNAUTHORIZED/u,
  })
})
