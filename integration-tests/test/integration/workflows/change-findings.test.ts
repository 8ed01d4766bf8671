import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import { silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { eventually } from '../../../support/services/index.ts'
import { hour, parent, type Flow } from '../../../support/storages/workflow-service.ts'

const nothing = () => undefined

/** Runs a job with `first` until it sleeps, and then with `second`. */
async function afterDeployment(first: Flow, second: Flow) {
  const scope = new AsyncDisposableStack()
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const warnings: string[] = []
  let flow = first
  const handlers = [
    defineWorkflow({ contract: parent, onChange: 'warn', handle: (n, context) => flow(context, n) }),
  ]
  const bus = scope.use(
    createBus({ storage, clock, handlers, logger: { ...logger, warn: (text) => void warnings.push(text) } }),
  )
  await bus.start()
  const { id } = await bus.send(parent, 1)
  const until = (assertion: () => unknown) =>
    eventually(
      async () => {
        await clock.advance(1000)
        await assertion()
      },
      { expectation: 'the job to go on' },
    )
  await until(async () => {
    expect(await storage.inbox.steps.read(id)).toContainEqual(expect.objectContaining({ name: 'trial' }))
    expect((await bus.jobOf(parent, id).status()).state).toBe('waiting')
  })
  flow = second
  await until(() => {
    expect(warnings).toContainEqual(expect.stringContaining('has changed'))
  })
  return Object.assign(scope, {
    /** The steps that `doctor` names, after the instance has announced itself again. */
    async blamed() {
      for (let n = 0; n < 6; n++) await clock.advance(10_000)
      const findings = await createOperations({ storage, logger }).doctor()
      return findings.flatMap(({ problem }) => /without the stored step "(\w+)"/u.exec(problem)?.[1] ?? [])
    },
  })
}

const signUp =
  (lookup: Promise<unknown>, { sleepsOn = false } = {}): Flow =>
  ({ step, sleep }) =>
    Promise.all([
      lookup.then(() => step('welcome', nothing)),
      sleep('trial', 20_000)
        .then(() => step('invoice', nothing))
        .then(() => (sleepsOn ? sleep('renewal', hour) : undefined)),
    ])

it('does not blame a job that is still waiting for a lookup before its stored step', async () => {
  const lookup = Promise.withResolvers<void>()
  await using service = await afterDeployment(signUp(Promise.resolve()), signUp(lookup.promise))
  expect(await service.blamed()).toEqual([])
  lookup.resolve()
  expect(await service.blamed()).toEqual([])
})

it('takes the finding back if the function calls the stored step after its run has ended', async () => {
  const lookup = Promise.withResolvers<void>()
  await using service = await afterDeployment(
    signUp(Promise.resolve()),
    signUp(lookup.promise, { sleepsOn: true }),
  )
  expect(await service.blamed()).toEqual(['welcome'])
  lookup.resolve()
  expect(await service.blamed()).toEqual([])
})

it('names a renamed step, although a step that is only inserted comes before it', async () => {
  const checkout =
    (...names: string[]): Flow =>
    async ({ step, sleep }) => {
      for (const name of names) await step(name, nothing)
      await sleep('trial', 20_000)
    }
  await using service = await afterDeployment(
    checkout('charge', 'ship', 'notify'),
    checkout('charge', 'review', 'ship', 'mail'),
  )
  expect(await service.blamed()).toEqual(['notify'])
})
