import { expect, it } from '@jest/globals'
import { onSources } from '../../../support/processes/on-sources.ts'
import { runCommand } from '../../../support/services/run-command.ts'

it('a write that is rolled back before it is awaited does not crash the process, but other faults do', async () => {
  const program = (contracts: string): string => `
    import { createBus } from '@litebus/bus'
    import { createOutbox } from '@litebus/outbox'
    import { memoryStorage } from '@litebus/storage-memory'
    const validate = async (value) => (value.isInvalid ? { issues: [{ message: 'invalid' }] } : { value })
    const contract = { name: 'a', version: 1, schema: { '~standard': { version: 1, vendor: 'test', validate } } }
    const storage = memoryStorage()
    const outbox = createOutbox({ store: storage.outbox, contracts: ${contracts} })
    const transaction = storage.begin()
    outbox.enqueue(contract, {}, { transaction })
    outbox.enqueueBatch([{ contract, message: {} }], { transaction })
    createBus({ storage, handlers: [{ name: 'a', contract, handle() {} }] }).send(contract, {}, { transaction })
    transaction.rollback()
    await outbox.enqueue(contract, { isInvalid: true }, { transaction }).catch(() => undefined)
    setTimeout(() => console.log('still there'), 50)`
  const run = (text: string): Promise<string> =>
    runCommand(process.execPath, [...onSources, '--input-type=module', '--eval', text], {
      cwd: import.meta.dirname,
    })
  expect(await run(program('[contract]'))).toBe('still there\n')
  await expect(run(program('[]'))).rejects.toThrow('expected a registered contract')
})
