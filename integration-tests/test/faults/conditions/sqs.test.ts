import { Agent } from 'node:https'
import { sqsTransport } from '@litebus/transport-sqs'
import { testConditions, type StartBroker } from '../../../support/conditions/table.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startTcpProxy } from '../../../support/services/index.ts'
import { sqsSettings } from '../../../support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../support/services/sqs/sqs-proxy.ts'
import { startFauxqs } from '../../../support/services/sqs/start-fauxqs.ts'
import { startTlsProxy } from '../../../support/services/tls-proxy.ts'

const denials = {
  read: { action: 'ReceiveMessage', code: 'AccessDenied' },
  write: { action: 'PublishBatch', code: 'AuthorizationError' },
}

/** The SDK drops the code of an error from another realm, which under Jest is every error of a socket. */
function agentTrusting(ca: string): Agent {
  const agent = new Agent({ ca, keepAlive: true })
  const connect = agent.createConnection.bind(agent)
  agent.createConnection = (...given) =>
    connect(...given)?.on('error', (error) => {
      Object.setPrototypeOf(error, Error.prototype)
    })
  return agent
}

/** The stand-in has no IAM: its proxy answers with the errors of AWS. */
const start: StartBroker = async (resources, certificate) => {
  const server = resources.use(await startFauxqs())
  const proxy = resources.use(await startSqsProxy(server.url))
  const tls = resources.use(await startTlsProxy({ port: Number(new URL(proxy.url).port) }, { certificate }))
  const network = resources.use(await startTcpProxy({ port: tls.port }))
  return {
    stop() {
      network.refuse()
      network.cut()
      return () => {
        network.accept()
      }
    },
    createAccount(accessKeyId, first) {
      proxy.requireToken(first)
      return {
        connect: ({ password, ca, logger }) =>
          sqsTransport({
            clientOptions: {
              ...sqsSettings(`https://127.0.0.1:${String(network.port)}`),
              credentials: { accessKeyId, secretAccessKey: password, sessionToken: password },
              requestHandler: { httpsAgent: agentTrusting(ca) },
            },
            logger,
          }),
        setPassword(password) {
          proxy.requireToken(password)
        },
        revoke(permission) {
          const { action, code } = denials[permission]
          proxy.always(action, { kind: 'refuse', status: 403, code })
          return () => {
            proxy.always(action)
          }
        },
      }
    },
  }
}

await describeWithServices('on SNS with SQS,', ['postgres'], ({ postgres }) => {
  testConditions(postgres, start, {
    outage: /ECONNRESET/u,
    credentials: /credentials are not valid/u,
    rotation: /credentials are not valid/u,
    read: /AccessDenied/u,
    write: /SQS_ACCESS_REFUSED/u,
    certificate: /self.signed.cert/iu,
  })
})
