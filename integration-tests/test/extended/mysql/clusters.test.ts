/* Clusters with several writers. Each is started with one node, which has the settings of any other. */
import { randomUUID } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { createOperations } from '@litebus/operations'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { freePort } from '../../../support/services/free-port.ts'
import { until } from '../../../support/services/eventually.ts'
import { mysqlShop, shipOrder, shopPrefix } from '../../../support/storages/mysql-shop.ts'
import { mysqlStorage } from '@litebus/storage-mysql'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { recordingLogger } from '../../../../packages/storage-mysql/test/recording-logger.ts'

async function galera() {
  const address = `127.0.0.1:${String(await freePort())}`
  return {
    ...{ wsrep_on: 'ON', wsrep_provider: '/usr/lib/galera/libgalera_smm.so', binlog_format: 'ROW' },
    ...{ wsrep_cluster_address: 'gcomm://', wsrep_node_address: address, innodb_autoinc_lock_mode: '2' },
    wsrep_provider_options: `gmcast.listen_addr=tcp://${address};gcache.size=16M`,
  }
}

function group(singlePrimary: 'ON' | 'OFF') {
  return {
    ...{ plugin_load: 'group_replication.so', gtid_mode: 'ON', enforce_gtid_consistency: 'ON' },
    ...{ group_replication_group_name: randomUUID(), group_replication_start_on_boot: 'OFF' },
    group_replication_single_primary_mode: singlePrimary,
  }
}

/** What the start of a shop logs, and what `doctor` finds with nothing but the URL while that shop runs. Its exit code is always 0. */
async function noticesOf(connection: string, options: { singleWriter?: boolean } = {}) {
  const logger = recordingLogger()
  await using shop = mysqlShop({ connection, ...options }, { logger })
  await shop.bus.start()
  await shop.bus.send(shipOrder, { id: '1' })
  await until(() => shop.shipped.length === 1)
  await using storage = mysqlStorage({ connection, tablePrefix: shopPrefix })
  const operations = createOperations({ storage, credentials: { application: ['another'] } })
  await until(async () => (await operations.overview()).instances === 1)
  const problems = (await operations.doctor()).map(({ problem }) => problem)
  const { code, out } = await litebus(['doctor', '--database', connection, '--service', 'shop'])
  expect([code, out.includes('one node')]).toEqual([0, problems.length > 0])
  return [...logger.lines, ...problems].filter((text) => text.includes('one node'))
}

await describeWithServices('a node of a cluster', ['startMysqlNode'], ({ startMysqlNode }) => {
  async function start(flavour: 'MySQL' | 'MariaDB', settings: Record<string, string>) {
    const node = await startMysqlNode({ flavour, settings })
    await node.ctl(['CREATE DATABASE shop'])
    return { ...node, url: node.url.replace(/mysql$/, 'shop') }
  }

  it.each([
    ['Galera', 'MariaDB', galera],
    ['Group Replication in multi-primary mode', 'MySQL', () => group('OFF')],
  ] as const)(
    'is refused by the start and named by doctor, until singleWriter is set: %s',
    async (name, flavour, settings) => {
      await using node = await start(flavour, await settings())
      const notice = expect.stringMatching(
        new RegExp(`${name}.*must reach one node.*out of order.*two instances at once`),
      )
      await using refused = mysqlShop({ connection: node.url })
      await expect(refused.bus.start()).rejects.toMatchObject({ code: 'OPTIONS_INVALID', message: notice })
      const flags = ['--database', node.url, '--service', 'shop']
      expect(await litebus(['migrate', ...flags])).toMatchObject({ code: 0 })
      expect(await litebus(['doctor', ...flags])).toMatchObject({
        code: 0,
        out: expect.stringContaining('one node'),
      })
      expect(await noticesOf(node.url, { singleWriter: true })).toEqual([])
    },
  )

  it('is not named in single-primary mode', async () => {
    await using node = await start('MySQL', group('ON'))
    expect(await noticesOf(node.url)).toEqual([])
  })
})
