import { fork } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { wireHeaders } from '@litebus/core'
import { postgresTransport } from '@litebus/transport-postgres'
import type { Benchmark, BenchmarkContext } from '../harness/benchmark.ts'

const handled = 20_000
const batchSize = 1000

/** The peak memory of a service while it handles the first messages of its queue, with and without a backlog behind them. */
export const backlogBenchmark: Benchmark = {
  summary: 'peak RSS of a service on the PostgreSQL transport / the same beside a million waiting messages',
  bar: 0.9,
  async run(context) {
    const messages = Number(context.options['messages'] ?? 1_000_000)
    const floor = await peakMiB(handled, context)
    const product = await peakMiB(handled + messages, context)
    return {
      ratio: floor / product,
      product,
      floor,
      unit: 'MiB peak RSS',
      runs: 1,
      details: { messages, handled },
    }
  },
}

async function peakMiB(messages: number, context: BenchmarkContext): Promise<number> {
  const connection = await context.createDatabase()
  const destination = 'billing.commands'
  await using transport = postgresTransport({ connection })
  await transport.queues.create(destination)
  context.say(`filling ${String(messages)} messages`)
  for (let from = 0; from < messages; from += batchSize) {
    const batch = Array.from({ length: batchSize }, (_, index) => ({
      destination,
      messageId: randomUUID(),
      orderingKey: String(index),
      body: Buffer.from(JSON.stringify({ n: from + index })),
      headers: { [wireHeaders.contractName]: 'charge', [wireHeaders.contractVersion]: '1' },
    }))
    const failed = (await transport.publisher.publish(batch)).find(({ status }) => status !== 'confirmed')
    if (failed !== undefined) throw new Error(`expected a confirmed publish, found ${failed.status}`)
  }
  const child = fork(new URL('backlog-service.ts', import.meta.url), [String(handled)], {
    env: { ...process.env, DATABASE_URL: connection },
    // As in the benchmark `memory`.
    execArgv: ['--conditions=@litebus/source', '--max-semi-space-size=8'],
    timeout: 600_000,
  })
  let kilobytes: number | undefined
  child.on('message', (peak: number) => (kilobytes = peak))
  await once(child, 'close')
  if (kilobytes === undefined) throw new Error('expected the peak of the service, found that it ended early')
  return kilobytes / 1024
}
