import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { eventually } from '../services/index.ts'

/** Starts a built application, and waits until it listens. */
export async function startApplication(file: string, env: NodeJS.ProcessEnv) {
  const child = spawn(process.execPath, [file], { env: { PORT: '0', NO_COLOR: '1', ...env } })
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  const prints = (text: string): Promise<void> =>
    eventually(
      () => {
        if (!output.includes(text)) throw new Error(output)
      },
      { expectation: text, timeoutMs: 40_000 },
    )
  const end = async (signal: NodeJS.Signals): Promise<void> => {
    child.kill(signal)
    await closed
  }
  await prints('listening on').catch(async (error: unknown) => {
    await end('SIGKILL')
    throw error
  })
  return {
    url: /listening on (\S+)/.exec(output)?.[1] ?? '',
    output: () => output,
    prints,
    terminate: () => end('SIGTERM'),
    [Symbol.asyncDispose]: () => end('SIGKILL'),
  }
}
