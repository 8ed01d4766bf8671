import { describe, expect, test } from '@jest/globals'
import { programCommands } from '../../../../packages/cli/test/program-commands.ts'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { openPaidOrders, orders, type Order } from '../../../support/operations/paid-orders.ts'
import { openShop } from '../../../support/operations/shop.ts'
import { typedCommands } from '../../../support/operations/typed-commands.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const waiting = 'step packing: waits for a signal'

/** The commands that an output suggests, on lines of their own or at the end of a sentence. */
const commandsIn = (output: string) =>
  [...output.matchAll(/(?:^ +|(?<!^Usage): )(litebus (?!\S+ (?:lists|shows) ).*)$/gmu)].map(
    ([, line = '']) => line,
  )

describe('every command, with a paid order in every state', () => {
  type Shop = Awaited<ReturnType<typeof openPaidOrders>>
  const linesOf = (kind: 'reads' | 'changes' | 'unrelated') =>
    Object.entries(typedCommands).flatMap(([name, typed]) =>
      (typed[kind] ?? []).map((rest) => ({ name, line: `litebus ${name} ${rest}`.trim() })),
    )
  const ordersFor = (line: string) => (line.includes('$') ? orders : [undefined])
  /**
   * An operator who reads one of these in a plan does not make the change. Any other change has to be harmless. A plan
   * says nothing about a job that it has left out, and the held job runs for a moment whenever it looks for a new release.
   */
  const warnsOfHarm =
    /nothing will undo|charged again|a second time\. Before|may have compensated|left out: they are running/u

  async function type(shop: Shop, line: string, order?: Order) {
    const output = await shop.run(line, order)
    expect(`${line}\n${output}`).not.toContain('See litebus help')
    return output
  }

  /** Runs what the outputs print, unchanged, and what that prints in turn. Then makes the changes whose plans were printed. */
  async function follow(shop: Shop, outputs: readonly string[]) {
    const printed = new Set(outputs.flatMap(commandsIn))
    for (const command of printed) {
      const output = await type(shop, command)
      expect(`${command}\n${output}`).toMatch(
        / (?:FILE|STEP)\b/u.test(command) ? /^exit 2$/mu : /^exit [03]$/mu,
      )
      for (const next of commandsIn(output)) printed.add(next)
    }
    for (const plan of [...printed].filter((command) => command.endsWith(' --dry-run'))) {
      await shop.settle()
      if (!warnsOfHarm.test(await type(shop, plan))) await type(shop, plan.replace(' --dry-run', ''))
    }
  }

  test('has an entry', async () => {
    expect(Object.keys(typedCommands).sort()).toEqual([...(await programCommands()).keys()].sort())
    for (const typed of Object.values(typedCommands)) expect(Object.values(typed).flat()).not.toEqual([])
  })

  test('that changes no order prints only commands that harm no customer', async () => {
    await using shop = await openPaidOrders(databaseKind)
    const outputs: string[] = []
    for (const kind of ['reads', 'unrelated'] as const)
      for (const { line } of linesOf(kind)) {
        const own: string[] = []
        for (const order of ordersFor(line)) own.push(await type(shop, line, order))
        expect(`${line}\n${own.join('\n')}`).toMatch(kind === 'reads' ? /^exit [03]$/mu : /^exit [0-3]$/mu)
        outputs.push(...own)
      }
    expect(await shop.booksOf('failed')).toMatchObject({ shipments: 0 })
    await follow(shop, outputs)
    expect(await shop.findHarm()).toEqual([])
    expect(await shop.booksOf('failed')).toMatchObject({ shipments: 1 })
  }, 300_000)

  test.each(linesOf('changes'))(
    '$line harms no customer without a warning, nor does what it prints',
    async ({ name, line }) => {
      await using shop = await openPaidOrders(databaseKind)
      const hasPlan = (await programCommands()).get(name)?.includes('dry-run') === true
      const outputs: string[] = []
      for (const order of ordersFor(line)) {
        const plan = hasPlan ? await type(shop, `${line} --reason asked --dry-run`, order) : ''
        outputs.push(plan, warnsOfHarm.test(plan) ? '' : await type(shop, `${line} --reason asked`, order))
      }
      expect(outputs.join('\n')).toMatch(/^exit [03]$/mu)
      await follow(shop, outputs)
      expect(await shop.findHarm()).toEqual([])
    },
    300_000,
  )
})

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
  // A command with a placeholder is refused until the operator has replaced that.
  for (const command of printed)
    expect(`${command}\n${await run(command)}`).toMatch(
      /--file FILE|--from-step STEP/u.test(command) ? /^exit [12]$/mu : /^exit [03]$/mu,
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

test('status without --service names the service, and advises no migration', async () => {
  await using shop = await openShop(databaseKind)
  const { code, err } = await litebus(['status', '--database', shop.url])
  expect([code, err]).toEqual([1, expect.stringContaining('--service shop')])
  expect(err).not.toContain('migrate')
  expect((await litebus(['status', '--database', shop.url, '--service', 'new'])).err).toContain('migrate')
})

test('doctor names a step that keeps failing in many workflows, and keeps its exit code', async () => {
  await using shop = await openShop(databaseKind)
  shop.provider.isUp = false
  for (const order of ['patient-1', 'patient-2']) await shop.place(order, 'step charge: waits')
  expect(await shop.run('litebus doctor')).toMatch(/^exit 0\nNo problems found/u)
  await shop.place('patient-3', 'step charge: waits')
  const output = await shop.run('litebus doctor')
  expect(output).toMatch(
    /^exit 0\nThe step "charge" keeps failing: 3 workflows.*\n.*the provider has answered 503/u,
  )
  expect(output).not.toContain('No problems')
  expect(await shop.run(commandsIn(output)[0])).toContain(shop.idOf('patient-3'))
  expect(await shop.run('litebus doctor --json')).toMatch(
    /"findings":\[\].*"failingSteps":\[\{"step":"charge","count":3/u,
  )
})
