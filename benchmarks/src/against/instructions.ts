import { postgres } from '@litebus/integration-tests/services/services'
import { startKeeper } from '@litebus/integration-tests/services/start-keeper'
import type { BenchmarkContext } from '../harness/benchmark.ts'
import { countPath, pathsOf } from '../instructions/count-path.ts'
import { tableOf } from '../instructions/report.ts'

/** Runs `instructions` of this checkout on the packages of both, so that the other one need not have the benchmark. */
export async function compareInstructions(
  checkout: string,
  { options, say }: Pick<BenchmarkContext, 'options' | 'say'>,
): Promise<void> {
  await using scope = new AsyncDisposableStack()
  scope.use(await startKeeper())
  const server = await postgres()
  const newUrl = async (): Promise<string> => scope.use(await server.createDatabase()).url
  for (const path of pathsOf(options)) {
    const [there, here] = await Promise.all([
      countPath({ path, databaseUrl: await newUrl(), checkout }),
      countPath({ path, databaseUrl: await newUrl() }),
    ])
    const rows = [
      { label: `${path}, there`, ...there },
      { label: `${path}, here`, ...here, baseline: there.own },
    ]
    say(tableOf(rows))
  }
}
