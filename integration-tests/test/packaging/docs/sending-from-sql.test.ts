import { expect, it } from '@jest/globals'
import { openInstallation } from '../../../support/operations/installation.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { examplesOf } from '../../../support/readmes/read-examples.ts'
import { pgDumpPath } from '../../../support/services/postgres/pg-dump-path.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const page = 'docs/guides/sending-from-sql.md'
const env = { PATH: await pgDumpPath() }
const psql = (url: string, command: string) => runCommand('psql', [url, '--command', command], { env })

it('sends from psql and from a row trigger, under a role with only the grants of the guide', async () => {
  await using database = await openInstallation()
  await using project = await createExampleProject()
  const [shop] = await examplesOf([page])
  const code = shop?.code.replace('bus.run()', 'bus.start(); await bus.drain(); await bus.stop()') ?? ''
  await project.add({ name: 'shop', code })
  const runShop = () => project.run('shop', { DATABASE_URL: database.url }, 60_000)
  await runShop()

  const blocks = [...readPage(page).matchAll(/^```sql\n(.*?)^```/gms)]
  const [grants = '', call = '', trigger = ''] = blocks.map(([, text]) => text)
  const role = await database.createRole([])
  await psql(
    database.url,
    `${grants} ${trigger} grant insert on orders to storefront`.replaceAll('storefront', role.name),
  )
  for (const command of [
    call,
    call,
    "insert into orders values ('8', 'c')",
    "begin; insert into orders values ('9', 'c'); rollback",
  ])
    await psql(role.url, command)

  expect((await runShop()).trim().split('\n').sort()).toEqual(['billing order 7', 'billing order 8'])
}, 180_000)
