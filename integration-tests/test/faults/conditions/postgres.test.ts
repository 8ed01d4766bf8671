import { writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { testConditions, type StartBroker } from '../../../support/conditions/table.ts'
import { writeCertificate } from '../../../support/services/certificate.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startPostgresNode } from '../../../support/services/index.ts'
import { postgresAccount } from '../../../support/services/postgres/postgres-account.ts'

const start: StartBroker = async (resources, certificate) => {
  const file = await writeCertificate(resources, certificate, postgresAccount())
  const rules = join(dirname(file), 'pg_hba.conf')
  await writeFile(rules, 'host all postgres all trust\nhostssl all all all scram-sha-256\n')
  const settings = { ssl: 'on', ssl_cert_file: file, ssl_key_file: file, hba_file: rules }
  const node = resources.use(await startPostgresNode({ settings }))
  const server = { host: '127.0.0.1', port: node.port, database: 'postgres' }
  const administer = async (statements: string): Promise<void> => {
    const client = new pg.Client(node.url)
    await client.connect()
    await client.query(statements).finally(() => client.end())
  }
  return {
    async stop() {
      await node.stop()
      return () => node.start()
    },
    async createAccount(name, first) {
      await using owner = postgresTransport({ connection: node.url, schema: name })
      await owner.schema.migrate()
      await administer(`
        create role ${name} login password '${first}';
        grant usage on schema ${name} to ${name};
        grant select, insert, update, delete on all tables in schema ${name} to ${name};
        grant usage, select on all sequences in schema ${name} to ${name};
        grant execute on all functions in schema ${name} to ${name}`)
      return {
        connect: ({ password, ca, logger }) =>
          postgresTransport({
            connection: { ...server, user: name, password, ssl: { ca } },
            schema: name,
            logger,
          }),
        setPassword: (password) =>
          administer(`alter role ${name} password '${password}'; commit;
            select pg_terminate_backend(pid) from pg_stat_activity where usename = '${name}'`),
        async revoke(permission) {
          // A reader leases a message by updating its row.
          const privilege = `${permission === 'read' ? 'update' : 'insert'} on ${name}.transport_outbox_queue`
          await administer(`revoke ${privilege} from ${name}`)
          return () => administer(`grant ${privilege} to ${name}`)
        },
      }
    },
  }
}

await describeWithServices('on PostgreSQL queues,', ['postgres', 'startPostgresNode'], ({ postgres }) => {
  testConditions(postgres, start, {
    outage: /ECONNREFUSED/u,
    credentials: /refused the login/u,
    rotation: /refused the login/u,
    read: /lacks a privilege/u,
    write: /POSTGRES_ACCESS_REFUSED/u,
    certificate: /self.signed.cert/iu,
  })
})
