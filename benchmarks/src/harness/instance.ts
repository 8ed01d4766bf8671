import { fork, type Serializable } from 'node:child_process'
import { on, once } from 'node:events'
import { basename } from 'node:path'

/** A child process that answers one request at a time. */
export interface Instance<Request, Answer> {
  readonly pid: number
  /** Fails if the process ends, or is silent for two minutes more than `workMs`. */
  ask(request: Request, workMs?: number): Promise<Answer>
  /** Sends a request that has no answer. */
  tell(request: Request): void
}

const patienceMs = 120_000

/** Starts a module, and waits for its first message. The process is killed with the scope. */
export async function startInstance<Request extends Serializable, Answer>(
  scope: AsyncDisposableStack,
  module: URL,
  args: readonly string[],
): Promise<Instance<Request, Answer>> {
  const child = fork(module, args)
  const exited = once(child, 'exit')
  scope.defer(async () => {
    child.kill('SIGKILL')
    await exited
  })
  const answers = on(child, 'message', { close: ['exit'] }) as AsyncIterator<[Answer], undefined>
  const nextAnswer = async (workMs = 0): Promise<Answer> => {
    const limit = setTimeout(() => child.kill('SIGKILL'), workMs + patienceMs)
    const { value } = await answers.next().finally(() => {
      clearTimeout(limit)
    })
    if (value !== undefined) return value[0]
    const found = child.killed ? 'none in time' : 'that it has ended: see above'
    throw new Error(`expected an answer from ${basename(module.pathname)}, found ${found}`)
  }
  // A request to a process that has ended is reported by the missing answer.
  const tell = (request: Request): void => void child.send(request, () => undefined)
  await nextAnswer()
  return {
    pid: child.pid ?? Number.NaN,
    tell,
    ask(request, workMs) {
      tell(request)
      return nextAnswer(workMs)
    },
  }
}
