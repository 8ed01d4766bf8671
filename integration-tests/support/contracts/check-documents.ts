import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { asyncApiOf, createBus, type AsyncApiDocument, type BusOptions } from '@litebus/bus'
import { defineHandler, silentLogger, type AnyMessageHandler, type MessageContract } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import type { ContractFinding } from '../../../packages/cli/src/contracts/check.ts'
import { litebus, type Ran } from '../../../packages/cli/test/run-litebus.ts'

export function handlerOf(contract: MessageContract<unknown>, group = 'default'): AnyMessageHandler {
  return defineHandler({ contract, group, handle: () => undefined })
}

/** The document of a service on a broker. */
export function documentOf(service: string, options: Partial<BusOptions<unknown>>): AsyncApiDocument {
  const transport = memoryTransport({ broker: memoryBroker() })
  return asyncApiOf(
    createBus<unknown>({ service, storage: memoryStorage(), transport, logger: silentLogger, ...options }),
  )
}

/** Runs `litebus contracts`. Each document or buffer among the arguments becomes a file. */
export async function contracts(...args: readonly (string | object)[]): Promise<Ran> {
  const folder = await mkdtemp(join(tmpdir(), 'litebus-contracts-'))
  try {
    const words = args.map(async (content, index) => {
      if (typeof content === 'string') return content
      const path = join(folder, `file-${String(index)}`)
      await writeFile(path, Buffer.isBuffer(content) ? content : JSON.stringify(content))
      return path
    })
    return await litebus(['contracts', ...(await Promise.all(words))])
  } finally {
    await rm(folder, { recursive: true })
  }
}

export async function findingsOf(...args: readonly (string | object)[]): Promise<ContractFinding[]> {
  const { out, err } = await contracts('--json', ...args)
  if (err !== '') throw new Error(err)
  return (JSON.parse(out) as { findings: ContractFinding[] }).findings
}
