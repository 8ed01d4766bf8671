/* A running service whose workflows wait for a limit, hang, are postponed or write much output, with its console. */
import { once } from 'node:events'
import { defineWorkflow } from '@litebus/bus'
import { defineJob, postpone, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { openConsole } from '../../../packages/console/test/arrange.ts'
import type { DatabaseKind } from '../storages/test-database.ts'
import { openBilling } from './installation.ts'

export const task = defineJob<string>({ name: 'task', version: 1 })

/** Line `index` of the output of a step. */
export const lineOf = (step: string, index: number): string =>
  `${step} ${String(index).padStart(5, '0')} ${'.'.repeat(88)}\n`
export const lineCount = 3000

/** The payload of a task says what it does. The group `provider` allows one start a minute. */
export async function openBusyWorkflows(kind: DatabaseKind) {
  const billing = await openBilling(kind)
  const ending = new AbortController()
  const hang = async (): Promise<void> => {
    if (!ending.signal.aborted) await once(ending.signal, 'abort')
  }
  const calls: string[] = []
  const workflow = defineWorkflow({
    contract: task,
    onCancel: 'stop',
    async handle(fate, { step, messageId }) {
      if (fate === 'is limited')
        await step('call', () => void calls.push(messageId), { limitsOf: 'provider' })
      if (fate === 'holds')
        await step('call', () => postpone({ afterMs: 3_600_000, holdGroup: true }), { limitsOf: 'mailer' })
      if (fate === 'hangs')
        await Promise.all([step('bank', hang), step('quick', () => 1), step('post', hang)])
      if (fate === 'recovers') {
        const charge = ({ attempt }: { attempt: number }) => {
          if (attempt < 3) throw new Error(`the <bank> has refused attempt ${attempt}`)
        }
        await step('charge', charge, { backoff: { initialDelayMs: 1 } })
        await step('ship', hang)
      }
      if (fate !== 'logs') return
      for (const name of ['build', 'test'])
        await step(name, async ({ reportOutput }) => {
          for (let index = 0; index < lineCount; index += 1) await reportOutput(lineOf(name, index))
        })
      await step('deploy', hang)
    },
  })
  const bus = await billing.start({
    handlers: [workflow],
    groups: {
      provider: { stepsOnly: true, rateLimit: { max: 1, perMs: 60_000 } },
      mailer: { stepsOnly: true, globalConcurrency: 5 },
    },
  })
  billing.scope.defer(() => {
    ending.abort()
  })
  const options = { storage: billing.storage, credentials: { application: ['app'] }, logger: silentLogger }
  return {
    ...billing,
    bus,
    calls,
    operations: createOperations(options),
    pages: billing.scope.use(openConsole(options)),
  }
}
