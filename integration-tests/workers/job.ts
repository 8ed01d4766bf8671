import { defineContract } from '@litebus/core'

/** What a handler of the worker does with a message. */
export interface Job {
  readonly does: 'finish' | 'take a second' | 'hang' | 'kill the process'
}

export const job = defineContract<Job>({ name: 'job', version: 1 })

/** Settings of a worker. */
export interface WorkerSettings {
  readonly url: string
  readonly schema: string
  readonly name: string
  /** Whether it handles messages of the inbox, or dispatches those of the outbox. @defaultValue 'inbox' */
  readonly axis?: 'inbox' | 'outbox'
  readonly waits: boolean
  /** Whether it has a direct connection to listen on. @defaultValue true */
  readonly listens?: boolean
  /** Of the processor; what is absent has its default. */
  readonly tuning: {
    readonly batchSize?: number
    readonly concurrency?: number
    readonly leaseMs?: number
    readonly heartbeatMs?: number
    readonly maxAttempts?: number
    readonly pollMs?: number
  }
}

/** Reads what {@link environmentOf} wrote. */
export function workerSettings(environment: NodeJS.ProcessEnv): WorkerSettings {
  return JSON.parse(environment['WORKER'] ?? '{}') as WorkerSettings
}

/** The environment of a worker. */
export function environmentOf(settings: WorkerSettings): NodeJS.ProcessEnv {
  return { PATH: process.env['PATH'] ?? '', WORKER: JSON.stringify(settings) }
}
