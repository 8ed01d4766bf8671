import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { run } from '../../../../packages/cli/src/index.ts'
import { openPaidOrders } from '../../../support/operations/paid-orders.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

describe('plans and refusals, which change no order', () => {
  let shop: Awaited<ReturnType<typeof openPaidOrders>>
  beforeAll(async () => {
    shop = await openPaidOrders(databaseKind)
  }, 120_000)
  afterAll(() => shop.disposeAsync())

  test.each(['--key $KEY', '--message $ID', '--correlation-id $ID', '--tenant acme'])(
    'erase %s advises a cancellation first, and names what --cancel-unfinished would leave',
    async (selection) => {
      const advice = await shop.run(`litebus erase ${selection} --dry-run`, 'sleeping')
      expect(advice).toMatch(new RegExp(`^  litebus cancel .*${shop.idOf('sleeping')}.* --dry-run$`, 'mu'))
      expect(advice).not.toMatch(/^  litebus .*--cancel-unfinished/mu)
      expect(await shop.run(`litebus erase ${selection} --cancel-unfinished --dry-run`, 'sleeping')).toMatch(
        /end without their cleanup: .*^Warning: Finished steps that nothing will undo: [^\n]*"charge"/msu,
      )
    },
  )

  test('erase advises to wait for a workflow that already cleans up', async () => {
    const advice = await shop.run('litebus erase --key $KEY --dry-run', 'cleaning-up')
    expect(advice).toContain('Erase again after the cleanup')
    expect(advice).not.toMatch(/^  litebus (cancel|.*--cancel-unfinished)/mu)
  })

  test('an erasure leaves it to a parent to cancel its child, and cancels no workflow twice', async () => {
    const { workflowsToCancel } = await shop.operations.previewErasure({ tenant: 'acme' })
    const unfinished = [
      'running',
      'sleeping',
      'signal',
      'child',
      'retrying',
      'retrying-lost',
      'held',
    ] as const
    expect(workflowsToCancel?.toSorted()).toEqual(unfinished.map(shop.idOf).sort())
    for (const erasure of [{ orderingKey: 'finished' }, { tenant: 'other' }, { encryptionKey: 'unused' }])
      expect(Object.keys(await shop.operations.previewErasure(erasure))).toEqual([
        'erased',
        'remaining',
        'isComplete',
      ])
  })

  test.each(['erase --key $KEY', 'purge $ID', 'dead-letters purge $ID'])(
    '%s warns of the charge of a dead letter, also if its answer was lost',
    async (command) => {
      const plan = `litebus ${command} --dry-run`
      expect(await shop.run(plan, 'failed')).toMatch(
        /^Warning: [Ff]inished steps that nothing will undo: .*"charge"/mu,
      )
      expect(await shop.run(plan, 'compensated-lost')).toContain('which nothing will undo: "charge" (1)')
    },
  )

  test('a held job gets no advice to rerun it, and its rerun leaves it out, also during a pause', async () => {
    for (const command of ['show $ID', 'messages $ID'])
      expect(await shop.run(`litebus ${command}`, 'held')).not.toContain('rerun')
    const plan = 'litebus rerun $ID --from-step charge --dry-run'
    await shop.run('litebus pause --contract checkout --reason repair')
    // A held job is tried again from time to time, and a pause does not end a run that has begun.
    await shop.settle()
    expect(await shop.run(plan, 'held')).toMatch(
      /left out: their workflow has changed.*could act again.*roll the release back/u,
    )
    expect(await shop.run(plan, 'sleeping')).not.toContain('workflow has changed')
    await shop.run('litebus resume --contract checkout --reason repaired')
  })

  test('a rerun warns of a second charge for no transactional step, and for no step that keeps its id', async () => {
    const plan = (flags: string) =>
      shop.run(`litebus rerun $ID --from-step reserve --send-nothing --renew reserve ${flags}`, 'sleeping')
    expect(await plan('--renew charge --dry-run')).toMatch(
      /with a new stepId: "charge" \(1\)\. .*charged again/u,
    )
    const kept = await plan('--dry-run')
    expect(kept).toContain('Transactional steps that write a second time: "reserve" (1).')
    expect(kept).toContain('Steps that run again, with the same stepId: "charge" (1).')
    expect(kept).not.toContain('charged again')
    expect(kept).toMatch(/keep their stepId.*"charge" \(1\).*After a refund, the order would go on unpaid/u)
    expect(await plan('--renew chrage --reason typo')).toMatch(
      /^exit 2\n.*has a repeated step "chrage" to renew/su,
    )
    const { steps = [] } = (await shop.operations.message('inbox', shop.idOf('sleeping'))) ?? {}
    expect(steps.filter(({ attempts }) => attempts !== undefined)).toEqual([])
  })

  test('the placeholder of a step is refused, and another unknown step selects nothing', async () => {
    const rerun = (step: string) =>
      shop.run(`litebus rerun $ID --from-step ${step} --reason TEXT`, 'compensated')
    expect(await rerun('STEP')).toMatch(/^exit 2\n.*found the placeholder STEP/su)
    expect(await rerun('unknown')).toMatch(/^exit 3\n/u)
  })

  test.each(['show $ID', 'messages $ID', 'blocked-keys --key $KEY', 'payload $ID'])(
    '%s offers a redrive after the timeout of a signal, as after a failed step',
    async (command) => {
      const redrive = /litebus .*redrive|then redrive/u
      expect(await shop.run(`litebus ${command}`, 'timed-out')).toMatch(redrive)
      expect(await shop.run(`litebus ${command}`, 'failed')).toMatch(redrive)
    },
  )

  test('correct --redrive warns of its redrive before it asks', async () => {
    expect(
      await shop.run('litebus correct $ID --file $FILE --redrive --reason typo', 'set-aside', 'no'),
    ).toMatch(/^exit 2\n.*Warning: cancelled messages that run again.*Type 1 to confirm/su)
  })

  test.each(['redrive', 'cancel', 'purge'])(
    '%s advises a reader to use the operator role, and no grant',
    async (name) => {
      const { url } = await shop.database.createLogin('read')
      const output = await shop.run(
        `litebus ${name} $ID --database '${url}' --reason try`,
        name === 'cancel' ? 'sleeping' : 'failed',
      )
      expect(output).toMatch(/^exit 1\n.*connect as the operator role/su)
      expect(output).not.toMatch(/grant/iu)
    },
  )
})

test('an erasure that follows the printed advice refunds the order first', async () => {
  await using shop = await openPaidOrders(databaseKind)
  const advice = await shop.run('litebus erase --key $KEY --follow-ups --reason request', 'child')
  const [cancel = '', erase = ''] = advice.match(/litebus .*(?= --dry-run$)/gmu) ?? []
  expect(await shop.run(cancel)).toMatch(/^exit 0\n1 message cancelled/u)
  await shop.reach({ child: 'cancelled' })
  await shop.settle()
  expect(await shop.run(erase)).toMatch(/^exit 0\n/u)
  expect(await shop.booksOf('child')).toEqual({ charges: 1, hasPaid: false, shipments: 0 })
  expect(await shop.operations.payload('inbox', shop.idOf('child'))).toBeUndefined()
}, 120_000)

test('a rerun says to repeat it if a workflow has moved on while the operator read its plan', async () => {
  await using shop = await openPaidOrders(databaseKind)
  const said: string[] = []
  const rerunWhilePurged = async (order: 'sleeping' | 'signal', ...flags: string[]) => {
    const id = shop.idOf(order)
    await run(
      [
        'rerun',
        id,
        '--from-step',
        'charge',
        '--send-nothing',
        '--reason',
        'repair',
        '--application',
        'app',
        ...flags,
        ...shop.database.flags,
      ],
      {
        out: () => undefined,
        err: (text) => said.push(text),
        isInteractive: true,
        env: { USER: 'on-call' },
        async ask() {
          await shop.operations.act(
            { action: 'cancel', ids: [id], cleanup: false },
            { actor: 'other', reason: 'meanwhile' },
          )
          await shop.run('litebus purge $ID --reason meanwhile', order)
          return '1'
        },
      },
    )
    return said.at(-1)
  }
  expect(await rerunWhilePurged('sleeping')).toBe(
    '1 workflow no longer matched. Repeat the command for those that have moved on meanwhile.',
  )
  expect(await rerunWhilePurged('signal', '--again')).toContain('only for those that it has missed')
}, 120_000)
