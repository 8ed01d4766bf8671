import { Job } from '@sidequest/core'
import { Engine, type EngineConfig } from '@sidequest/engine'
import { createPool } from 'mysql2/promise'
import { insertOrder, type Order, type Queue, type Setting } from './side.ts'

let handle: Setting['onStart']

/** Sidequest imports this module again to find the class. */
export class OrderJob extends Job {
  run(order: Order): void {
    handle(order)
  }
}

/**
 * Sidequest cannot enqueue in a transaction of the application, so the job follows the commit. Its options are those that
 * its manual names for less overhead and latency: no child process, no threads, more slots and a short interval.
 */
export async function sidequest({ url, onStart }: Setting): Promise<Queue> {
  handle = onStart
  const slots = 50
  const config: EngineConfig = {
    backend: { driver: import.meta.resolve('@sidequest/mysql-backend'), config: url },
    fork: false,
    runner: 'inline',
    maxConcurrentJobs: slots,
    queueDefaults: { concurrency: slots },
    jobPollingInterval: 10,
    gracefulShutdown: false,
    logger: { level: 'error' },
  }
  const pool = createPool({ uri: url, trace: false })
  const engine = new Engine()
  await engine.configure(config)
  return {
    async send(order) {
      await pool.query(insertOrder(order))
      await engine.build(OrderJob).enqueue(order)
    },
    async work() {
      await engine.start(config)
      // Closing also ends the engine's ability to enqueue.
      return () => engine.close().then(() => engine.configure(config))
    },
  }
}
