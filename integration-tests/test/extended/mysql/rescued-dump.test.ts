import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from '@jest/globals'
import { readPage } from '../../../support/readmes/pages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import { runCommand } from '../../../support/services/run-command.ts'
import { mysqlShop, shipOrder, shopPrefix } from '../../../support/storages/mysql-shop.ts'

const [rescue = 'false'] =
  /^LC_ALL=C awk .*?> rescued\.sql$/ms.exec(readPage('docs/storages/mysql-operations.md')) ?? []

await describeWithServices(
  "a dump of MySQL by MariaDB's program",
  ['startMysqlNode'],
  ({ startMysqlNode }) => {
    it('cannot be loaded, until the command of the manual has rescued it', async () => {
      await using node = await startMysqlNode({ settings: { innodb_file_per_table: 'ON' } })
      await using folder = await mkdtempDisposable(join(tmpdir(), 'litebus-dump-'))
      const sh = (command: string) => runCommand('sh', ['-c', command], { cwd: folder.path })
      const login = `--no-defaults -h 127.0.0.1 -P ${String(node.port)} -u root`
      const urlOf = (name: string) => node.url.replace(/mysql$/, name)
      await node.ctl([
        'CREATE DATABASE shop',
        'CREATE TABLE shop.orders (id INT)',
        'INSERT INTO shop.orders VALUES (7)',
      ])
      {
        await using sender = mysqlShop({ connection: urlOf('shop') }, { sendOnly: true })
        await sender.bus.start()
        for (const id of ['1', "2 \n'ü😀"]) await sender.bus.send(shipOrder, { id }, { orderingKey: 'key' })
      }
      const definitionIn = (name: string) =>
        queryMysql(urlOf(name), `SHOW CREATE TABLE ${shopPrefix}inbox_queue`)

      for (const [name, flags] of Object.entries({ plain: '', hexadecimal: '--hex-blob' })) {
        await node.ctl([`CREATE DATABASE ${name}`])
        await sh(`mariadb-dump ${login} --single-transaction ${flags} shop > shop.sql`)
        await expect(sh(`mariadb ${login} ${name} < shop.sql`)).rejects.toThrow('3105')
        await sh(`${rescue} && mariadb ${login} ${name} < rescued.sql`)

        expect(await queryMysql(urlOf(name), 'SELECT id FROM orders')).toEqual([{ id: 7 }])
        expect(await definitionIn(name)).toEqual(await definitionIn('shop'))
        await using shop = mysqlShop({ connection: urlOf(name) })
        await shop.bus.start()
        await shop.bus.drain()
        expect(shop.shipped).toEqual(['1', "2 \n'ü😀"])
      }
    })
  },
)
