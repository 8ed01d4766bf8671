import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '../free-port.ts'
import { mavenJars } from '../maven-jars.ts'
import { createOwnedHome } from '../owned-home.ts'
import { startOwnedServer } from '../owned-server.ts'
import { probeSqs } from './sqs-client.ts'
import type { SqsServer } from './start-fauxqs.ts'

const version = '1.6.14'

/**
 * Starts ElasticMQ, a second SQS emulator. Unlike the default one it returns several messages of a group in one
 * receive, accepts text of any script, and refuses malformed receipt handles.
 */
export async function startElasticMq(): Promise<SqsServer> {
  const { java, classPath } = await mavenJars(`elasticmq-${version}`, [
    ['org.elasticmq', 'elasticmq-server_2.13', version],
  ])
  const home = await createOwnedHome('litebus-elasticmq-')
  try {
    const port = await freePort()
    const url = `http://127.0.0.1:${String(port)}`
    const configuration = join(home.path, 'elasticmq.conf')
    await writeFile(configuration, configurationOf(port))
    const server = await startOwnedServer({
      launch: () =>
        home.spawn({
          name: 'elasticmq',
          command: java,
          args: [
            '-Xmx512m',
            '-XX:+UseSerialGC',
            '-XX:TieredStopAtLevel=1',
            `-Dconfig.file=${configuration}`,
            '-cp',
            classPath,
            'org.elasticmq.server.Main',
          ],
          stopSignal: 'SIGTERM',
        }),
      probe: () => probeSqs(url),
      expectation: 'ElasticMQ to answer',
      signals: { stop: 'SIGTERM', kill: 'SIGKILL' },
    })
    return {
      url,
      async [Symbol.asyncDispose]() {
        await server.kill()
        await home[Symbol.asyncDispose]()
      },
    }
  } catch (error) {
    await home[Symbol.asyncDispose]()
    throw error
  }
}

function configurationOf(port: number): string {
  return `include classpath("application.conf")
node-address { protocol = http, host = "127.0.0.1", port = ${String(port)}, context-path = "" }
rest-sqs { enabled = true, bind-port = ${String(port)}, bind-hostname = "127.0.0.1", sqs-limits = strict }
rest-stats { enabled = false }
`
}
