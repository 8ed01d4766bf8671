import { fork, type ChildProcess } from 'node:child_process'
import { on, once } from 'node:events'
import type { Benchmark } from '../harness/benchmark.ts'
import { processTree, type ProcessTree } from './process-tree.ts'
import type { Answer, Request } from './remote-measure.ts'

/** The benchmark of one checkout, in a process and on servers of its own. */
export interface Contender extends ProcessTree, AsyncDisposable {
  /** Sends a request, if any, and waits for the answer; undefined when the benchmark has ended. */
  ask(request?: Request): Promise<Answer | undefined>
}

const fromSource = '--conditions=@litebus/source'

/** The servers are those of this checkout for both contenders, so that versions and settings are the same. */
export async function startContender(
  main: string,
  args: readonly string[],
  broker: Benchmark['broker'],
): Promise<Contender> {
  const servers = fork(new URL('own-servers.ts', import.meta.url), [broker ?? ''], { execArgv: [fromSource] })
  const serversEnded = once(servers, 'exit')
  const addresses = await messagesOf<NodeJS.ProcessEnv>(servers)()
  if (addresses === undefined) throw new Error('expected the servers to start, found them ended: see above')
  const benchmark = fork(main, args, {
    env: { ...process.env, ...addresses },
    execArgv: [fromSource, '--import', import.meta.resolve('./remote-measure.ts')],
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
  benchmark.once('exit', (code) => {
    if (code !== 0 && !benchmark.killed) process.exitCode = 1
  })
  const nextAnswer = messagesOf<Answer>(benchmark)
  return {
    ...processTree([benchmark, servers].flatMap(({ pid }) => pid ?? [])),
    ask(request) {
      if (request !== undefined && benchmark.connected) benchmark.send(request)
      return nextAnswer()
    },
    async [Symbol.asyncDispose]() {
      benchmark.kill()
      if (servers.connected) servers.disconnect()
      await serversEnded
    },
  }
}

/** Each call answers the next message, or undefined once the process has ended. */
function messagesOf<T>(child: ChildProcess): () => Promise<T | undefined> {
  const messages = on(child, 'message', { close: ['exit'] }) as AsyncIterator<[T], undefined>
  return async () => (await messages.next()).value?.[0]
}
