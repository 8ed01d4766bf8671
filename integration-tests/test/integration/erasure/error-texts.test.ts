import { expect, it } from '@jest/globals'
import { createConsole, type Permission } from '@litebus/console'
import { defineHandler, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { job, openInstallation } from '../../../support/operations/installation.ts'
import { secret } from '../../../support/payloads/keys.ts'

it('only a caller with the permission for payloads reads or searches error texts', async () => {
  await using service = await openInstallation()
  const { storage } = service
  const bus = await service.start({
    handlers: [
      defineHandler({ contract: job, handle: (text) => reject({ code: 'BAD', reason: `params: ${text}` }) }),
    ],
  })
  const { id } = await bus.send(job, secret, { orderingKey: 'k' })
  const behind = await bus.send(job, 'behind', { orderingKey: 'k' })
  await bus.drain()
  await storage.inbox.requeue({ ids: [id] })
  await bus.drain()
  await service.sql(`insert into schedule (name, expression, next_at, outcome)
    values ('daily', '0 0 * * *', now(), '{"error":{"at":1,"text":"${secret}"}}')`)

  const quoting = [
    'messages&state=parked',
    'history',
    'search&q=k',
    'dead-letters',
    'redrive',
    'blocked-keys',
    'schedules',
    'redrive',
    ...[id, behind.id].map((one) => `message&axis=inbox&id=${one}`),
  ]
  async function pagesWithSecret(permissions: Permission[]) {
    await using web = createConsole({
      storage,
      service: 'billing',
      credentials: { application: ['app'] },
      authorize: () => ({
        actor: 'on-call',
        permissions: ['view', 'payloads'],
        permissionsByService: { billing: permissions },
      }),
    })
    const found = []
    for (const page of [
      ...quoting,
      'overview',
      'services',
      'stalls',
      'messages',
      'groups',
      'workers',
      `skip&id=${id}`,
    ]) {
      const response = await web.fetch(new Request(`http://127.0.0.1/?page=${page}`))
      expect([page, response.status]).toEqual([page, 200])
      if ((await response.text()).includes(secret)) found.push(page)
    }
    return found
  }
  expect(await pagesWithSecret(['view', 'act', 'payloads'])).toEqual(expect.arrayContaining(quoting))
  expect(await pagesWithSecret(['view', 'act'])).toEqual([])

  const operations = createOperations({ storage, hideErrorTexts: true })
  const { deadLetters } = operations
  const answers = await Promise.all([
    operations.doctor(),
    operations.stalls(),
    operations.heldKeys(),
    deadLetters.groups(),
    deadLetters.list(),
  ])
  expect(JSON.stringify(answers)).toContain('BAD')
  expect(JSON.stringify(answers)).not.toContain(secret)
  expect(await deadLetters.groups({ errors: [secret] }).then(JSON.stringify, String)).toContain(
    'permission for payloads',
  )
})
