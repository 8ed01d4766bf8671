import { fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { ServiceBusOperations } from './faults.ts'

/** What the process is asked; each request has one answer. */
export interface ServiceBusRequest {
  readonly act: 'create' | 'purge' | 'remove' | 'count'
  readonly queue: string
}

/** What it answers, and says once at its start. */
export interface ServiceBusAnswer {
  readonly connectionString: string
  readonly operations: ServiceBusOperations
}

/** A Service Bus in its own process, so that its work is not measured as that of its clients. */
export interface ServiceBusProcess extends AsyncDisposable {
  readonly connectionString: string
  createQueue(name: string): Promise<void>
  /** Deletes the messages of a queue that are not locked. */
  purge(name: string): Promise<void>
  remove(name: string): Promise<void>
  /** What it has counted so far. */
  operations(): Promise<ServiceBusOperations>
}

export async function startServiceBusProcess(): Promise<ServiceBusProcess> {
  const child = fork(fileURLToPath(new URL('service-bus-main.ts', import.meta.url)), { execArgv: [] })
  const ended = once(child, 'exit')
  const nextAnswer = async (): Promise<ServiceBusAnswer> => {
    const answered = once(child, 'message') as Promise<[ServiceBusAnswer]>
    const gone = ended.then(([code]) => {
      throw new Error(`expected the Service Bus to answer, its process ended with ${String(code)}`)
    })
    const [answer] = await Promise.race([answered, gone])
    return answer
  }
  let last: Promise<unknown> = Promise.resolve()
  /** One request at a time, since answers are told apart by their order only. */
  const ask = (act: ServiceBusRequest['act'], queue = ''): Promise<ServiceBusAnswer> => {
    const asked = last.then(() => {
      const answer = nextAnswer()
      child.send({ act, queue } satisfies ServiceBusRequest)
      return answer
    })
    last = asked.catch(() => undefined)
    return asked
  }
  const { connectionString } = await nextAnswer()
  return {
    connectionString,
    async createQueue(name) {
      await ask('create', name)
    },
    async purge(name) {
      await ask('purge', name)
    },
    async remove(name) {
      await ask('remove', name)
    },
    operations: async () => (await ask('count')).operations,
    async [Symbol.asyncDispose]() {
      child.kill()
      await ended
    },
  }
}
