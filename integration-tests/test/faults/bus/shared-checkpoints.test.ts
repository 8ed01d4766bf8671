import { expect, test } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { startPostgresNode, until } from '../../../support/services/index.ts'
import { startPostgresCluster } from '../../../support/services/postgres/start-postgres-cluster.ts'

const flow = defineJob<number, number[]>({ name: 'flow', version: 1 })
const child = defineJob<number, number>({ name: 'child', version: 1 })
const patiently = { expectation: 'progress', timeoutMs: 120_000 }

test('a workflow never gets a value that a lost response or a failover undoes', async () => {
  await using scope = new AsyncDisposableStack()
  const cluster = scope.use(await startPostgresCluster(startPostgresNode))
  await cluster.requireStandby()
  /** Each execution of a step returns a new number, so a repeat after its delivery shows. */
  let executions = 0
  const delivered = new Map<string, Set<number>>()
  const seen = { stays: 0 }
  const workflow = defineWorkflow({
    contract: flow,
    async handle(job, { step, run }) {
      const values: number[] = []
      const before = executions
      const note = (name: string, value: number) => {
        const key = `${String(job)} ${name}`
        delivered.set(key, (delivered.get(key) ?? new Set<number>()).add(value))
        values.push(value)
      }
      const next = async (name: string) => {
        note(name, await step(name, () => ++executions))
      }
      await next('first')
      await Promise.all(['left', 'right'].map(next))
      note('child', (await run('child', child, job)).result)
      await next('last')
      // A run that has executed its first step and its last has stayed for its child.
      if (Number(values[0]) > before) seen.stays += 1
      return values.toSorted((a, b) => a - b)
    },
  })
  const storage = postgresStorage({
    connection: cluster.url,
    statementTimeoutMs: 3000,
    connectTimeoutMs: 3000,
    ownerTimeoutMs: 4000,
    logger,
  })
  const handlers = [workflow, defineHandler({ contract: child, handle: () => ++executions })]
  const bus = scope.use(createBus({ storage, handlers, logger, worker: { leaseMs: 9000, concurrency: 16 } }))
  await bus.start()

  const faults = { areOver: false }
  let jobs = 0
  const results = new Map<number, unknown>()
  const call = async () => {
    while (!faults.areOver || seen.stays === 0) {
      const job = jobs++
      const idempotency = { key: String(job) }
      let id = ''
      await until(
        () =>
          bus.send(flow, job, { idempotency }).then(
            (receipt) => (id = receipt.id) !== '',
            () => false,
          ),
        patiently,
      )
      results.set(job, await bus.jobOf(flow, id).wait({ timeoutMs: patiently.timeoutMs }))
    }
  }
  const callers = Promise.all(Array.from({ length: 4 }, call))
  // If this test fails before it awaits the callers, their rejection must not fail the next file.
  callers.catch(() => undefined)
  const moreResults = () => {
    const goal = results.size + 8
    return until(() => results.size >= goal, patiently)
  }
  // A shared statement skips a job whose row is locked, so not every lost response reports a write.
  for (let lostWrites = 0; lostWrites < 3;) {
    await moreResults()
    const response = await cluster.loseAnswerTo(/inbox_checkpoints[^]*save_step/u)
    if (response.includes('applied')) lostWrites += 1
  }
  await moreResults()
  // The primary goes on for a moment, but can confirm nothing.
  cluster.cutOff()
  const isWaiting = "select 1 from pg_stat_activity where wait_event = 'SyncRep'"
  await until(async () => (await cluster.onPrimary(isWaiting)).length > 0, patiently)
  await cluster.promote()
  cluster.failOver()
  await moreResults()
  faults.areOver = true
  await callers

  expect([...delivered].filter(([, values]) => values.size > 1)).toEqual([])
  for (const [job, result] of results) {
    const values = ['first', 'left', 'right', 'child', 'last'].flatMap((name) => [
      ...(delivered.get(`${String(job)} ${name}`) ?? []),
    ])
    expect({ job, result }).toEqual({
      job,
      result: { state: 'succeeded', result: values.toSorted((a, b) => a - b) },
    })
  }
}, 300_000)
