import { expect, it } from '@jest/globals'
import { openInstallation, readGrants, writeGrants } from '../../../support/operations/installation.ts'
import { until } from '../../../support/services/index.ts'

type Site = Awaited<ReturnType<typeof openInstallation>>

const findingsOf = async ({ storage }: Site) =>
  (await storage.operations.diagnose?.([]))?.filter(({ check }) => check === 'permissions') ?? []

it('leaves PUBLIC no function that runs as its owner, and a role with only table grants still asks for notifications', async () => {
  await using site = await openInstallation()
  expect(
    (
      await site.sql(
        `select proname from pg_proc where prosecdef and has_function_privilege('public', oid, 'execute')`,
      )
    ).rows,
  ).toEqual([])
  const isSought = async () =>
    (await site.sql('select from inbox_sought where last_value > 0')).rowCount === 1
  const bus = await site.start({}, (await site.createRole(writeGrants)).url)
  await until(isSought)
  await bus.stop()
  await until(async () => !(await isSought()))
  const reader = await site.createRole(readGrants)
  await expect(
    site.sql(`set local role ${reader.name}; select inbox_sleep('a', 1000, null, null)`),
  ).rejects.toThrow('permission denied')
})

it('doctor names the roles that can call enqueue, without calling a grant a problem', async () => {
  await using site = await openInstallation()
  const [sender, member, reader] = [
    await site.createRole(['usage on']),
    await site.createRole([]),
    await site.createRole(readGrants),
  ]
  await site.sql(
    `grant execute on function enqueue to ${sender.name}; grant ${sender.name} to ${member.name}`,
  )
  const enqueueCallers = [sender.name, member.name].sort()
  expect(JSON.parse((await site.cli('doctor', '--json')).out)).toMatchObject({ enqueueCallers })
  expect((await site.cliAs(reader.url)('doctor')).err).toContain(
    `can call enqueue: ${enqueueCallers.join(', ')}.`,
  )
  expect(await findingsOf(site)).toEqual([])
})

it('doctor reports PUBLIC, and its remedy works', async () => {
  await using site = await openInstallation()
  await site.sql('grant execute on all functions in schema litebus_billing to public')
  const [finding] = await findingsOf(site)
  expect(finding?.problem).toMatch(/PUBLIC.*enqueue.*saga_report/u)
  await site.sql(String(finding?.remedy.replace(/.*/u, '')))
  expect(await findingsOf(site)).toEqual([])
})

it.each(['revoke', 'alter default'])(
  'doctor reports a reader with default privileges, until the printed %s',
  async (command) => {
    await using site = await openInstallation()
    await site.sql('drop schema litebus_billing cascade; create schema litebus_billing')
    const [reader, writer] = [await site.createRole(['usage on']), await site.createRole(['usage on'])]
    await site.sql(`alter default privileges in schema litebus_billing grant execute on functions to ${reader.name}, ${writer.name};
    alter default privileges grant insert on tables to ${writer.name}`)
    await site.storage.schema.migrate()
    const findings = await findingsOf(site)
    expect(findings).toMatchObject([{ problem: expect.stringContaining(reader.name) }])
    await site.sql(String(findings[0]?.remedy.split('\n').find((line) => line.startsWith(command))))
    expect(await findingsOf(site)).toEqual([])
  },
)
