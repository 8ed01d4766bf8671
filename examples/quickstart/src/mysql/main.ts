/* The quickstart on the server in `MYSQL_URL`. It uses tables with a random prefix, and drops them at its end. */
import { runDemo } from './run-demo.ts'

const say = (line: string): void => void process.stdout.write(`${line}\n`)

const interrupted = Promise.withResolvers<never>()
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => {
    interrupted.reject(new Error(`ended by ${signal}`))
  })

try {
  await using resources = new AsyncDisposableStack()
  await Promise.race([runDemo(process.env['MYSQL_URL'] ?? '', resources, say), interrupted.promise])
} catch (error) {
  process.stderr.write(`the example failed: ${error instanceof Error ? error.message : String(error)}\n`)
  // What the demonstration has under way must not keep the process alive.
  process.exit(1)
}
