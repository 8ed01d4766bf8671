import { expect, test } from '@jest/globals'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { openShop } from '../../../support/operations/shop.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const waiting = 'step packing: waits for a signal'

/** The commands that an output suggests, on lines of their own or at the end of a sentence. */
const commandsIn = (output: string) =>
  [...output.matchAll(/(?:^ +|: )(litebus .*)$/gmu)].map(([, line = '']) => line)

test('each command that is printed for failed, compensated and cancelled workflows can be run unchanged', async () => {
  await using shop = await openShop(databaseKind)
  const { provider, place, reach, run, idOf } = shop
  const cancel = (order: string, flags = '') =>
    run(`litebus cancel ${idOf(order)} ${flags} --reason withdrawn`)
  await place('healthy', waiting)
  await place('delayed', 'delayed', { afterMs: 3_600_000 })
  await place('unstarted', 'delayed', { afterMs: 3_600_000 })
  await cancel('unstarted')
  provider.isUp = false
  await place('compensated', 'step charge: dead letter', { orderingKey: 'a' })
  await place('behind-compensated', 'behind a dead letter', { orderingKey: 'a' })
  await place('compensated-lost', 'step charge: dead letter')
  await place('plain', 'step charge: dead letter')
  await place('plain-lost', 'step charge: dead letter')
  await place('patient-set-aside', 'step charge: waits')
  await cancel('patient-set-aside', '--no-cleanup')
  // These fail after their cancellation. A redrive of the plain one would charge it.
  for (const order of ['patient-withdrawn', 'patient-plain-withdrawn']) {
    await place(order, 'step charge: waits', { orderingKey: order })
    await shop.withdraw(order)
    await reach(order, 'step charge: waits')
    await run(`litebus run-now ${idOf(order)} --reason 'time passes'`)
    await reach(order, 'step charge: failed after cancel')
  }
  await place('behind-withdrawn', 'behind a dead letter', { orderingKey: 'patient-plain-withdrawn' })
  provider.isUp = true
  const before = {
    healthy: 'reserve 100',
    delayed: '',
    unstarted: '',
    compensated: 'reserve release',
    'behind-compensated': '',
    'compensated-lost': 'reserve release 100',
    plain: 'reserve',
    'plain-lost': 'reserve 100',
    'patient-set-aside': 'reserve',
    'patient-withdrawn': 'reserve release',
    'patient-plain-withdrawn': 'reserve',
    'behind-withdrawn': '',
  }
  await shop.hasBooks(before)

  const printed = new Set<string>()
  for (const line of [
    ...Object.keys(before).flatMap((order) => ['show', 'trace'].map((name) => `${name} ${idOf(order)}`)),
    ...['failed', 'cancelled', 'failed-after-cancel'].map((outcome) => `messages --outcome ${outcome}`),
    ...[
      'messages',
      'held-keys',
      'blocked-keys',
      'blocked-keys --key patient-plain-withdrawn',
      'status',
      'doctor',
    ],
  ])
    for (const command of commandsIn(await run(`litebus ${line}`))) printed.add(command)
  // The command that sends a signal is refused until its placeholder names a file.
  for (const command of printed)
    expect(`${command}\n${await run(command)}`).toMatch(
      command.includes('--file FILE') ? /^exit [12]$/mu : /^exit [03]$/mu,
    )

  await shop.hasBooks({ ...before, plain: 'reserve 100' })
  for (const order of ['healthy', 'plain', 'plain-lost']) await reach(order, waiting)
  for (const order of ['compensated', 'compensated-lost']) await reach(order, 'step charge: dead letter')
  const shown = await run(`litebus show ${idOf('compensated')}`)
  expect(shown).toContain(`rerun ${idOf('compensated')} --from-step STEP`)
  expect(shown).toContain('the runbook "A provider is down"')
  for (const order of ['unstarted', 'patient-set-aside', 'patient-withdrawn', 'patient-plain-withdrawn'])
    expect(await run(`litebus show ${idOf(order)}`)).not.toMatch(/^(?:why| +litebus) .*(?:redrive|rerun)/imu)
  expect(await run(`litebus redrive ${idOf('unstarted')} --dry-run`)).toMatch(
    /^Warning: cancelled messages that run again/mu,
  )
  expect(await run(`litebus redrive ${idOf('patient-plain-withdrawn')} --dry-run`)).toMatch(
    /^Warning: workflows that have failed after their cancellation/mu,
  )
})

test('payload suggests no redrive of a cancelled job', async () => {
  await using shop = await openShop(databaseKind)
  await shop.place('cancelled', 'delayed', { afterMs: 3_600_000 })
  await shop.run(`litebus cancel ${shop.idOf('cancelled')} --reason withdrawn`)
  const printed = await shop.run(`litebus payload ${shop.idOf('cancelled')}`)
  expect(printed).toContain('litebus correct')
  expect(printed).not.toContain('--redrive')
})

test('doctor counts recent dead letters without failing, and a list of a step has the key that the provider got', async () => {
  await using shop = await openShop(databaseKind)
  await shop.place('cancelled', 'delayed', { afterMs: 3_600_000 })
  await shop.run(`litebus cancel ${shop.idOf('cancelled')} --reason withdrawn`)
  await shop.place('waiting', waiting)
  expect(await shop.run('litebus doctor')).not.toContain('Dead letters')
  shop.provider.isUp = false
  const orders = ['lost-1', 'lost-2']
  for (const order of orders) await shop.place(order, 'step charge: dead letter')
  expect(await shop.run('litebus doctor')).toMatch(/^exit 0\n.*Dead letters from the last 24 hours: 2\./su)
  expect(await shop.run('litebus doctor --json')).toContain('"recentDeadLetters":2')
  const list = await shop.run('litebus messages --state dead-letter --step charge')
  for (const order of orders)
    expect(list).toMatch(
      new RegExp(`^${shop.idOf(order)} .* ${String(shop.provider.ledgerOf(order)[0]?.key)}$`, 'mu'),
    )
  expect(await shop.run('litebus messages --step packing')).not.toContain('stepId')
})

test('doctor without --service names the service, before and after a migration of the default schema', async () => {
  await using shop = await openShop(databaseKind)
  const withoutService = async (name: string) => {
    const { code, out, err } = await litebus([name, '--database', shop.url])
    return `exit ${String(code)}\n${out}\n${err}`
  }
  const first = await withoutService('doctor')
  expect(first).toMatch(/^exit 3\n.*--service shop/su)
  expect(first).not.toContain('migrate')
  await withoutService('migrate')
  expect(await withoutService('doctor')).toMatch(/^exit 0\n.*--service shop/su)
})
