import type { Transport } from '@litebus/core'
import kafkajs, { type AclEntry } from 'kafkajs'
import { writeCertificate } from '../services/certificate.ts'
import { freePort } from '../services/free-port.ts'
import { withKafkaAdmin } from '../services/kafka/kafka-client.ts'
import { startKafkaNode } from '../services/kafka/start-kafka-cluster.ts'
import { createTokenIssuer, tokenListener, type TokenIssuer } from '../services/kafka/token-issuer.ts'
import type { Login, Repair } from './secured-broker.ts'
import type { StartBroker } from './table.ts'

const { AclOperationTypes: operations, AclResourceTypes: resourceTypes } = kafkajs

interface KafkaLogin extends Omit<Login, 'password'> {
  readonly brokers: string[]
  readonly sasl:
    | { readonly mechanism: 'scram-sha-256'; readonly username: string; readonly password: string }
    | TokenIssuer['sasl']
}

const scramListener = {
  'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
  'listener.name.proxied.scram-sha-256.sasl.jaas.config':
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
}

const tokenLifetimeMs = 15_000

/** Kafka with SCRAM or OAUTHBEARER over TLS, and ACLs. The test administers it through its plain listener. */
export function securedKafka(
  connect: (login: KafkaLogin) => Transport,
  secret: 'password' | 'token' = 'password',
): StartBroker {
  return async (resources, certificate) => {
    const port = await freePort()
    const settings = {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PROXIED:SASL_SSL,CONTROLLER:PLAINTEXT',
      ...(secret === 'token' ? tokenListener : scramListener),
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': await writeCertificate(resources, certificate),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    }
    const node = resources.use(await startKafkaNode({ settings, proxied: { port, advertised: port } }))
    const grant = (...acl: AclEntry[]) => withKafkaAdmin(node.url, (admin) => admin.createAcls({ acl }))
    const revoke = async (...filters: AclEntry[]): Promise<Repair> => {
      await withKafkaAdmin(node.url, (admin) => admin.deleteAcls({ filters }))
      return () => grant(...filters)
    }
    return {
      async stop() {
        await node.kill()
        return () => node.start()
      },
      async createAccount(username, first) {
        const setPassword = (password: string) =>
          node.ctl([
            ...['kafka.admin.ConfigCommand', '--bootstrap-server', `127.0.0.1:${String(node.port)}`],
            ...['--alter', '--user', username, '--add-config', `SCRAM-SHA-256=[password=${password}]`],
          ])
        const allow = (operation: AclEntry['operation'], resourceType = resourceTypes.TOPIC): AclEntry => ({
          operation,
          resourceType,
          resourceName: username,
          resourcePatternType: kafkajs.ResourcePatternTypes.PREFIXED,
          permissionType: kafkajs.AclPermissionTypes.ALLOW,
          principal: `User:${username}`,
          host: '*',
        })
        const acls = { read: allow(operations.READ), write: allow(operations.WRITE) }
        const all = [
          acls.read,
          acls.write,
          allow(operations.CREATE),
          allow(operations.READ, resourceTypes.GROUP),
        ]
        await grant(...all)
        const issuer = secret === 'token' ? createTokenIssuer(username, tokenLifetimeMs) : undefined
        if (issuer === undefined) await setPassword(first)
        return {
          ...(issuer && { issuer }),
          async setPassword(password) {
            await setPassword(password)
            // Kafka has no command that ends a connection.
            await node.restart()
          },
          connect: ({ password, ...login }) =>
            connect({
              ...login,
              brokers: [`127.0.0.1:${String(port)}`],
              sasl: issuer?.sasl ?? { mechanism: 'scram-sha-256', username, password },
            }),
          revoke: (permission) => revoke(acls[permission]),
          revokeAll: () => revoke(...all),
        }
      },
    }
  }
}
